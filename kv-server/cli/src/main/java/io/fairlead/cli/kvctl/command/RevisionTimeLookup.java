package io.fairlead.cli.kvctl.command;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.cli.kvctl.client.HttpApiClient;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Looks up when revisions were created, as far as the cluster has recorded it. */
final class RevisionTimeLookup {
    private static final int BATCH_SIZE = 100;
    private static final DateTimeFormatter FORMAT =
            DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm:ss").withZone(ZoneId.systemDefault());

    private RevisionTimeLookup() {}

    /** Returns the formatted creation time of each revision, or an empty string if the time is unknown. */
    static List<String> lookUp(HttpApiClient http, List<Long> revisions) {
        List<String> times = new ArrayList<>();
        for (int from = 0; from < revisions.size(); from += BATCH_SIZE) {
            List<Long> batch = revisions.subList(from, Math.min(revisions.size(), from + BATCH_SIZE));
            String numbers = batch.stream().map(String::valueOf).collect(Collectors.joining(","));
            Optional<JsonNode> found = http.getJsonIfSupported("/cluster/v1/times?revisions=" + numbers);
            if (found.isEmpty()) {
                return revisions.stream().map(revision -> "").toList();
            }
            found.get().path("millis").forEach(millis -> times.add(formatTime(millis.asLong())));
        }
        return times;
    }

    private static String formatTime(long millis) {
        return millis == 0 ? "" : FORMAT.format(Instant.ofEpochMilli(millis));
    }
}
