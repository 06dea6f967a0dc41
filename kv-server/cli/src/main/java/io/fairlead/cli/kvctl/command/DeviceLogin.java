package io.fairlead.cli.kvctl.command;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.cli.kvctl.client.HttpApiClient;
import io.fairlead.cli.kvctl.common.CommandException;
import io.fairlead.cli.kvctl.common.Sleeps;
import io.fairlead.cli.kvctl.output.Terminal;
import io.fairlead.server.common.Json;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.TimeUnit;

/** Signs in at the identity provider with the device flow (RFC 8628), which the members relay. */
final class DeviceLogin {
    private static final String DEVICE = "/auth/v1/oidc/device";
    private static final int SLOW_DOWN_SECONDS = 5;

    private DeviceLogin() {}

    /** Waits until the person has approved the sign-in in a browser, and returns the session. */
    static JsonNode signIn(HttpApiClient http, Terminal terminal) {
        JsonNode prompt = http.send("POST", DEVICE, null);
        terminal.warn("To sign in, open " + prompt.path("url").asText() + " and confirm the code "
                + prompt.path("userCode").asText().replaceAll("\\p{C}", ""));
        JsonNode poll = Json.MAPPER.createObjectNode().set("deviceCode", prompt.path("deviceCode"));
        long deadline = System.nanoTime()
                + TimeUnit.SECONDS.toNanos(prompt.path("expiresSeconds").asLong());
        long seconds = Math.max(1, prompt.path("intervalSeconds").asLong());
        while (deadline - System.nanoTime() > 0) {
            Sleeps.sleepMillis(TimeUnit.SECONDS.toMillis(seconds));
            // With the longer timeout of postBytes, because a retry would find the code used.
            JsonNode result = http.postBytes(DEVICE + "/poll", poll.toString().getBytes(StandardCharsets.UTF_8));
            if (result.has("token")) {
                return result;
            }
            if (result.path("state").asText().equals("slow_down")) {
                seconds += SLOW_DOWN_SECONDS;
            }
        }
        throw new CommandException(CommandException.FAILED, "the code has expired; run kvctl login again");
    }
}
