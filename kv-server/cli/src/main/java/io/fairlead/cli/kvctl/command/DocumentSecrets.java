package io.fairlead.cli.kvctl.command;

import com.fasterxml.jackson.databind.node.ArrayNode;
import io.fairlead.cli.kvctl.client.CallException;
import io.fairlead.cli.kvctl.client.HttpApiClient;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.output.PasswordPrompt;
import io.fairlead.server.common.Json;
import io.fairlead.server.service.configcenter.ConfigException;
import io.fairlead.server.service.configcenter.DecodedText;
import io.fairlead.server.service.configcenter.SecretMask;
import io.fairlead.server.service.secrets.CipherText;
import java.io.IOException;
import java.util.List;
import java.util.Map;

/** Implements {@code kvctl config encrypt} and {@code kvctl config secrets}. */
record DocumentSecrets(CommandContext context, DocumentRef document) {
    void encrypt() {
        String value = readValue();
        if (value.isEmpty() || value.startsWith(CipherText.MARKER)) {
            throw CommandException.badArguments(
                    "the value on standard input is " + (value.isEmpty() ? "empty" : "already encrypted"));
        }
        String path = "/spring/encrypt" + document.location.toQueryString()
                + ConfigApi.queryParameter("document", document.name);
        try {
            // Without {plain}, a value that starts like one of Spring's prefixes would stay partly unencrypted.
            String encrypted = CipherText.MARKER
                    + new HttpApiClient(context.options().clientConfig(context.terminal()))
                            .postText(path, "{plain}" + value);
            new ConfigApi(context)
                    .printer()
                    .printSingleResult(Json.MAPPER.createObjectNode().put("value", encrypted), encrypted);
        } catch (CallException e) {
            throw e.isUnsupported()
                    ? new CommandException(
                            CommandException.FAILED,
                            "the member has no encryption key for " + document + ": see --encrypt-key-file")
                    : e;
        }
    }

    private String readValue() {
        if (context.terminal().isStderrTty()
                && Subprocess.run(List.of("sh", "-c", "test -t 0"), Map.of(), ProcessBuilder.Redirect.INHERIT) == 0) {
            return PasswordPrompt.read(context.terminal(), "Value: ");
        }
        try {
            return DecodedText.read(context.terminal().in().readAllBytes(), "")
                    .text()
                    .replaceFirst("\\r?\\n\\z", "");
        } catch (IOException | ConfigException e) {
            throw new CommandException(CommandException.FAILED, "cannot read standard input: " + e.getMessage());
        }
    }

    void list() {
        ConfigApi api = new ConfigApi(context);
        List<String> lines = SecretMask.apply(
                        document.fetchCurrent(api).path("content").asText())
                .lines()
                .toList();
        ArrayNode rows = Json.MAPPER.createArrayNode();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (SecretMask.isMasked(line)) {
                rows.addObject()
                        .put("line", i + 1)
                        .put("state", line.contains(SecretMask.CLEAR) ? "clear text" : "encrypted")
                        .put("text", ConfigApi.replaceControlCharacters(line.strip()));
            }
        }
        api.printer()
                .printRows(
                        Json.MAPPER.createObjectNode().set("secrets", rows),
                        rows.valueStream().toList(),
                        "line",
                        "state",
                        "text");
    }
}
