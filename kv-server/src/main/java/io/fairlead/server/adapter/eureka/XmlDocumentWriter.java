package io.fairlead.server.adapter.eureka;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import javax.xml.stream.XMLOutputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamWriter;

/** Writes a document as XML. Fields that begin with an at sign become attributes, and {@code $} becomes the text. */
final class XmlDocumentWriter implements DocumentWriter {
    private static final XMLOutputFactory FACTORY = XMLOutputFactory.newFactory();

    private final XMLStreamWriter xml;

    private interface XmlAction {
        void write() throws XMLStreamException;
    }

    XmlDocumentWriter(OutputStream out) throws IOException {
        try {
            xml = FACTORY.createXMLStreamWriter(out, "UTF-8");
        } catch (XMLStreamException e) {
            throw new IOException(e);
        }
    }

    private static void write(XmlAction step) throws IOException {
        try {
            step.write();
        } catch (XMLStreamException e) {
            throw new IOException(e);
        }
    }

    @Override
    public void beginObject(String name) throws IOException {
        write(() -> xml.writeStartElement(name));
    }

    @Override
    public void endObject() throws IOException {
        write(xml::writeEndElement);
    }

    @Override
    public void beginList(String name) {
        // XML has no list element: the entries are siblings.
    }

    @Override
    public void endList() {}

    @Override
    public void write(String name, JsonNode value) throws IOException {
        write(() -> writeElement(name, value));
    }

    @Override
    public void write(String name, String text) throws IOException {
        write(() -> writeElement(name, text));
    }

    private void writeElement(String name, String text) throws XMLStreamException {
        xml.writeStartElement(name);
        xml.writeCharacters(sanitize(text));
        xml.writeEndElement();
    }

    private void writeElement(String name, JsonNode value) throws XMLStreamException {
        if (!value.isObject()) {
            writeElement(name.equals("overriddenStatus") ? "overriddenstatus" : name, value.asText());
            return;
        }
        xml.writeStartElement(name);
        if (name.equals("metadata")) {
            writeMetadata(value);
        } else {
            writeFields(value);
        }
        xml.writeEndElement();
    }

    private void writeFields(JsonNode value) throws XMLStreamException {
        for (Map.Entry<String, JsonNode> field : value.properties()) {
            if (isAttribute(field.getKey())) {
                xml.writeAttribute(
                        field.getKey().substring(1), sanitize(field.getValue().asText()));
            }
        }
        for (Map.Entry<String, JsonNode> field : value.properties()) {
            if (field.getKey().equals("$")) {
                xml.writeCharacters(field.getValue().asText());
            } else if (!isAttribute(field.getKey())) {
                writeElement(field.getKey(), field.getValue());
            }
        }
    }

    /** Metadata keys are chosen by clients, so they must be escaped. */
    private void writeMetadata(JsonNode metadata) throws XMLStreamException {
        for (Map.Entry<String, JsonNode> entry : metadata.properties()) {
            if (entry.getKey().equals(InstanceInfoJson.CLASS_FIELD)) {
                xml.writeAttribute("class", entry.getValue().asText());
                continue;
            }
            String name = XmlNameEscaper.escape(entry.getKey());
            if (!name.isEmpty() && !EurekaLimits.XML_KEY.isExceededBy(name.length())) {
                writeElement(name, entry.getValue().asText());
            }
        }
    }

    private static boolean isAttribute(String field) {
        return field.startsWith("@");
    }

    /** Replaces control characters and unpaired surrogates, which XML cannot represent. */
    private static String sanitize(String text) {
        return text.codePoints().allMatch(XmlDocumentWriter::isAllowed)
                ? text
                : text.codePoints()
                        .map(c -> isAllowed(c) ? c : 0xFFFD)
                        .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                        .toString();
    }

    private static boolean isAllowed(int c) {
        return c >= 0x20
                ? c < 0xD800 || (c > 0xDFFF && c != 0xFFFE && c != 0xFFFF)
                : c == '\t' || c == '\n' || c == '\r';
    }

    @Override
    public void close() throws IOException {
        write(() -> {
            xml.writeEndDocument();
            xml.close();
        });
    }
}
