package io.fairlead.client;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Has the cluster decrypt {@code {cipher}} values, and remembers the results for outages.
 *
 * <p><b>Threads:</b> any.
 */
final class Secrets {
    private final Members members;
    /** The clear text of each value; empty if the cluster had no key. */
    private final Map<String, Optional<String>> known;

    Secrets(Members members, Map<String, Optional<String>> cached) {
        this.members = members;
        this.known = new ConcurrentHashMap<>(cached);
    }

    /** Calls {@code onLearned} if the result is new. */
    Optional<String> decrypt(String cipherText, Runnable onLearned) {
        Optional<String> before = known.getOrDefault(cipherText, Optional.empty());
        if (before.isPresent()) {
            return before;
        }
        try {
            Optional<String> clearText = members.call(
                    new Members.Request("decrypt", "POST", "/spring/decrypt", "text/plain; charset=utf-8", cipherText),
                    (response, member) -> {
                        if (response.status() == 404) {
                            Json.string(Json.parse(response.text()), "description");
                            return Optional.empty();
                        }
                        return Optional.of(response.expect(200, "text/plain").text());
                    });
            known.put(cipherText, clearText);
            onLearned.run();
            return clearText;
        } catch (FairleadException e) {
            if (members.isOutage(e) && known.containsKey(cipherText)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Forgets the values that are in no document any more, and returns the others. */
    Map<String, Optional<String>> retainThoseOf(Snapshot snapshot) {
        known.keySet()
                .removeIf(cipherText -> snapshot.documents.entrySet().stream()
                        .filter(entry -> !snapshot.refusals.containsKey(entry.getKey()))
                        .flatMap(entry -> entry.getValue().stream())
                        .noneMatch(document -> document.content().contains(cipherText)));
        return Map.copyOf(known);
    }
}
