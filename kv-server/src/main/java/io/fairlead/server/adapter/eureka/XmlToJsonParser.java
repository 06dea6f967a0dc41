package io.fairlead.server.adapter.eureka;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/** Parses XML into the tree that the same client would have sent as JSON; see {@link XmlDocumentWriter}. */
final class XmlToJsonParser {

    private static final XMLInputFactory FACTORY = factory();

    private int nodes;

    private XmlToJsonParser() {}

    /** Disables DTDs and external entities, which could read files or expand without bound. */
    private static XMLInputFactory factory() {
        XMLInputFactory factory = XMLInputFactory.newFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        factory.setProperty(XMLInputFactory.IS_SUPPORTING_EXTERNAL_ENTITIES, false);
        factory.setProperty(XMLInputFactory.IS_COALESCING, true);
        return factory;
    }

    /** Returns an object whose only field is the root element. */
    static ObjectNode parse(byte[] bytes) throws XMLStreamException {
        // Decode first: on invalid bytes, the parser would write to standard error.
        XMLStreamReader xml =
                FACTORY.createXMLStreamReader(new StringReader(new String(bytes, StandardCharsets.UTF_8)));
        xml.nextTag();
        ObjectNode document = JsonNodeFactory.instance.objectNode();
        document.set(xml.getLocalName(), new XmlToJsonParser().parseElement(xml, 1));
        return document;
    }

    private JsonNode parseElement(XMLStreamReader xml, int depth) throws XMLStreamException {
        if (EurekaLimits.XML_DEPTH.isExceededBy(depth)) {
            throw new XMLStreamException(
                    "elements are nested more than " + EurekaLimits.XML_DEPTH.max() + " levels deep (limit "
                            + EurekaLimits.XML_DEPTH.name() + ")",
                    xml.getLocation());
        }
        nodes += 1 + xml.getAttributeCount() + xml.getNamespaceCount();
        EurekaLimits.XML_NODES.check(nodes);
        ObjectNode fields = JsonNodeFactory.instance.objectNode();
        for (int i = 0; i < xml.getAttributeCount(); i++) {
            fields.put("@" + xml.getAttributeLocalName(i), xml.getAttributeValue(i));
        }
        StringBuilder text = new StringBuilder();
        boolean hasElements = false;
        for (int event = xml.next(); event != XMLStreamConstants.END_ELEMENT; event = xml.next()) {
            if (event == XMLStreamConstants.START_ELEMENT) {
                hasElements = true;
                String name = XmlNameEscaper.unescape(xml.getLocalName());
                fields.set(name, parseElement(xml, depth + 1));
            } else if (event == XMLStreamConstants.CHARACTERS || event == XMLStreamConstants.CDATA) {
                text.append(xml.getText());
            }
        }
        if (fields.isEmpty()) {
            return TextNode.valueOf(text.toString());
        }
        return hasElements || text.toString().isBlank() ? fields : fields.put("$", text.toString());
    }
}
