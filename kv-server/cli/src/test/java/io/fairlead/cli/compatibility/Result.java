package io.fairlead.cli.compatibility;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.StringReader;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.NamedNodeMap;
import org.w3c.dom.Node;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;

/** What a step has returned, as fields with paths such as {@code body/instances/0/port}. */
final class Result {
    static final ObjectMapper JSON = new ObjectMapper().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

    final Map<String, String> fields = new LinkedHashMap<>();
    boolean isFailure;
    private final boolean isUnordered;

    Result(Step step) {
        isUnordered = step.value("unordered").isPresent();
    }

    void put(String path, Object value) {
        fields.put(path, value.toString());
    }

    /** Returns the value of the first field whose path matches a pattern; empty if there is none. */
    String find(String pattern) {
        return fields.entrySet().stream()
                .filter(field -> field.getKey().matches(pattern))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse("");
    }

    /** Adds JSON and XML by field, because they may gain fields, and any other text as a whole. */
    void putText(String path, String text) {
        try {
            if (text.startsWith("{") || text.startsWith("[")) {
                putJson(path, JSON.readTree(text));
            } else if (text.matches("(?s)<[?a-z].*")) {
                putXml(
                        path,
                        DocumentBuilderFactory.newInstance()
                                .newDocumentBuilder()
                                .parse(new InputSource(new StringReader(text))));
            } else {
                put(path, text);
            }
        } catch (IOException | SAXException | ParserConfigurationException notStructured) {
            put(path, text);
        }
    }

    void putJson(String path, JsonNode json) {
        if (json.isObject()) {
            put(path, "object");
            json.forEachEntry((name, value) -> putJson(path + "/" + name, value));
        } else if (!json.isArray()) {
            put(path, json);
        } else if (isUnordered) {
            json.forEach(item -> putJson(path + "/" + (item.has("name") ? item.path("name") : item), item));
        } else {
            put(path, "array of " + json.size());
            for (int i = 0; i < json.size(); i++) {
                putJson(path + "/" + i, json.path(i));
            }
        }
    }

    private void putXml(String path, Node node) {
        put(path, "");
        NamedNodeMap attributes = node.getAttributes();
        for (int i = 0; attributes != null && i < attributes.getLength(); i++) {
            put(
                    path + "/@" + attributes.item(i).getNodeName(),
                    attributes.item(i).getNodeValue());
        }
        Map<String, Integer> counts = new HashMap<>();
        for (Node child = node.getFirstChild(); child != null; child = child.getNextSibling()) {
            if (child.getNodeType() == Node.ELEMENT_NODE) {
                int count = counts.merge(child.getNodeName(), 1, Integer::sum);
                putXml(path + "/" + child.getNodeName() + (count == 1 ? "" : "#" + count), child);
            } else {
                put(path, child.getTextContent().strip());
            }
        }
    }
}
