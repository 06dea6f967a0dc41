package io.fairlead.server.adapter.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fairlead.server.adapter.shared.JsonStream;
import io.fairlead.server.api.http.FormFields;
import io.fairlead.server.api.http.HttpBody;
import io.fairlead.server.api.http.RequestFields;
import io.fairlead.server.api.http.WebException;
import io.fairlead.server.common.Json;
import io.fairlead.server.limits.RequestJson;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.service.configcenter.DocumentId;
import java.io.IOException;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/**
 * A Nacos HTTP request. Parameters may be in the query string or a form body, for any method.
 *
 * @param path the path of the route, without {@code /nacos}
 * @param json the body, if it is JSON; otherwise empty
 */
record NacosHttpRequest(String path, FormFields form, RequestFields headers, Caller caller, HttpBody json) {
    NacosHttpRequest withCaller(Caller other) {
        return new NacosHttpRequest(path, form, headers, other, json);
    }

    /** The version of the API: 1, 2 or 3. */
    int version() {
        return path.startsWith("/v3/") ? 3 : path.startsWith("/v2/") ? 2 : 1;
    }

    /** Whether this is the console API of version 3, which differs from its admin API in a few names. */
    boolean isConsole() {
        return path.startsWith("/v3/console/");
    }

    /** The first of these parameters that is present, or an empty string. Names differ between API versions. */
    String param(String... names) {
        return NacosLimits.checkField(longParam(names));
    }

    /** Like {@link #param}, but of any length. */
    String longParam(String... names) {
        return Arrays.stream(names)
                .flatMap(name -> form.find(name).stream())
                .findFirst()
                .orElse("");
    }

    String requiredParam(String name) {
        return form.find(name).map(NacosLimits::checkField).orElseThrow(() -> missing(name));
    }

    /** Like {@link #requiredParam}, but the value may be empty. */
    String presentParam(String name) {
        if (form.get(name) == null) {
            throw missing(name);
        }
        return param(name);
    }

    RuntimeException missing(String name) {
        return NacosError.PARAMETER_MISSING.failure(
                version() == 1
                        ? "Param '" + name + "' is required."
                        : "Required parameter '" + name + "' type String is not present");
    }

    String header(String name) {
        return NacosLimits.checkField(longHeader(name));
    }

    /** Like {@link #header}, but of any length. */
    String longHeader(String name) {
        return headers.find(name).orElseGet(() -> longParam(name));
    }

    boolean booleanParam(String name) {
        return Boolean.parseBoolean(param(name));
    }

    double doubleParam(String name) {
        try {
            return Double.parseDouble(requiredParam(name));
        } catch (NumberFormatException e) {
            throw new WebException(400, "Param '" + name + "' is not a valid number: " + param(name));
        }
    }

    /** Parses a parameter that is a JSON object or has the form {@code a=1,b=2}. */
    ObjectNode objectParam(String name) {
        String text = longParam(name);
        NacosLimits.METADATA.check(text.length());
        if (text.startsWith("{")) {
            try {
                return (ObjectNode) RequestJson.parse(text.getBytes(UTF_8));
            } catch (IOException e) {
                throw new WebException(
                        400,
                        "Param '" + name + "' is not valid JSON: "
                                + (e instanceof JsonProcessingException syntax
                                        ? syntax.getOriginalMessage()
                                        : e.getMessage()));
            }
        }
        ObjectNode json = Json.MAPPER.createObjectNode();
        for (String pair : text.isEmpty() || text.equals("null") ? new String[0] : text.split(",", -1)) {
            String[] parts = pair.split("=", 2);
            if (parts.length != 2) {
                throw new WebException(400, "Param '" + name + "' must be JSON or a list such as a=1,b=2: " + text);
            }
            json.put(parts[0], parts[1]);
        }
        return json;
    }

    String namespace() {
        return NacosServiceName.namespace(param("namespaceId", "tenant", "namespace"));
    }

    NacosServiceName service() {
        return NacosServiceName.of(namespace(), param("groupName"), requiredParam("serviceName"));
    }

    DocumentId documentId() {
        String group = version() == 3 && !path.startsWith("/v3/client/")
                ? requiredParam("groupName")
                : param("group", "groupName");
        return new DataId(namespace(), group, requiredParam("dataId")).id();
    }

    NacosConfigClient reader() {
        return new NacosConfigClient(caller, "", form.find("tag").orElseGet(() -> header("Vipserver-Tag")));
    }

    long pageNumber() {
        return Math.max(1, form.number("pageNo", 1, 0, Integer.MAX_VALUE));
    }

    long pageSize() {
        return form.number("pageSize", 100, 1, Integer.MAX_VALUE);
    }

    /** The fields of a page of {@code count} items in all, except {@code pageItems}. */
    ObjectNode pageHead(int count) {
        return NacosHttpApi.object()
                .put("totalCount", count)
                .put("pageNumber", pageNumber())
                .put("pagesAvailable", (count + pageSize() - 1) / pageSize());
    }

    /** The requested page of a list, as Nacos' {@code Page}. */
    <T> ObjectNode pageJson(Collection<T> all, Function<T, Object> view) {
        return pageHead(all.size()).putPOJO("pageItems", JsonStream.lazy(page(all), view));
    }

    <T> List<T> page(Collection<T> all) {
        return all.stream()
                .skip((pageNumber() - 1) * pageSize())
                .limit(pageSize())
                .toList();
    }
}
