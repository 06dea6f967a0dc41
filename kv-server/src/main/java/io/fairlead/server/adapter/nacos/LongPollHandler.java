package io.fairlead.server.adapter.nacos;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.fairlead.server.adapter.shared.WaitGuard;
import io.fairlead.server.api.http.WebResponse;
import io.fairlead.server.replica.Caller;
import io.fairlead.server.replica.LongPoll;
import io.fairlead.server.replica.Replica;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringTokenizer;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;

/**
 * Handles Nacos 1 long polling: a client sends document digests and gets a response when one differs. No thread is
 * blocked.
 */
record LongPollHandler(Replica replica, ConfigListenerRegistry listeners) {
    private static final String WORD_SEPARATOR = "\2";
    private static final String LINE_SEPARATOR = "\1";

    /** The response is sent this much early, so that it arrives before the client times out. */
    private static final long RESPONSE_MARGIN_MILLIS = 500;

    private static final long MAX_WAIT_MILLIS = 600_000;

    void addTo(NacosHttpApi api) {
        api.add("POST", "/v1/cs/configs/listener", this::listen);
    }

    private CompletionStage<WebResponse> listen(NacosHttpRequest request) {
        Map<DataId, String> digests = parseDigests(request.longParam("Listening-Configs"));
        long timeout = request.headers().number("Long-Pulling-Timeout", -1, 0, Long.MAX_VALUE);
        long waitMillis = request.headers().isEnabled("Long-Pulling-Timeout-No-Hangup")
                ? 0
                : Math.min(timeout - RESPONSE_MARGIN_MILLIS, MAX_WAIT_MILLIS);
        NacosConfigClient reader = request.withCaller(WaitGuard.withOwner(replica, request.caller()))
                .reader();
        if (waitMillis > 0) {
            reader.caller()
                    .reserveForWait(digests.keySet().stream()
                            .mapToLong(DataId::listenerBytes)
                            .sum());
        }
        return LongPoll.start(replica.staleReads().quorum(), reader.caller(), Duration.ofMillis(waitMillis))
                .readUntil(
                        () -> listeners.compare(reader, digests),
                        comparison -> !comparison.changed().isEmpty(),
                        comparison -> changesAfter(reader, digests, comparison.readable(), comparison.revision()))
                .thenApply(ConfigListenerRegistry.Comparison::changed)
                .thenApply(changed -> {
                    if (timeout >= 0) {
                        return WebResponse.text(200, changed.isEmpty() ? "" : encode(changed) + "\n");
                    }
                    String old = changed.stream()
                            .map(one -> URLEncoder.encode(one.name(), UTF_8) + ":"
                                    + URLEncoder.encode(one.group(), UTF_8) + ";")
                            .collect(Collectors.joining());
                    return WebResponse.empty(200)
                            .withHeader("Probe-Modify-Response", old)
                            .withHeader("Probe-Modify-Response-New", encode(changed));
                });
    }

    static Map<DataId, String> parseDigests(String input) {
        String text = input.contains(WORD_SEPARATOR) ? input : URLDecoder.decode(input, UTF_8); // Some encode it twice.
        Map<DataId, String> digests = new LinkedHashMap<>();
        for (StringTokenizer lines = new StringTokenizer(text, LINE_SEPARATOR); lines.hasMoreTokens(); ) {
            String[] words = lines.nextToken().split(WORD_SEPARATOR, 5);
            if (words.length < 3 || words.length > 4) {
                throw new IllegalArgumentException("invalid probeModify");
            }
            digests.put(
                    new DataId(words.length == 4 ? words[3] : "", words[1], words[0]),
                    words[2].equals("null") ? "" : words[2]);
            ConfigListenerRegistry.checkCount(digests.size());
        }
        if (text.isEmpty()) {
            throw new IllegalArgumentException("invalid probeModify");
        }
        return digests;
    }

    private static String encode(List<DataId> changed) {
        return URLEncoder.encode(
                changed.stream()
                        .map(one -> one.name()
                                + WORD_SEPARATOR
                                + one.group()
                                + (one.tenant().isEmpty() ? "" : WORD_SEPARATOR + one.tenant())
                                + LINE_SEPARATOR)
                        .collect(Collectors.joining()),
                UTF_8);
    }

    private LongPoll.ChangeSource<DataId> changesAfter(
            NacosConfigClient reader, Map<DataId, String> digests, List<DataId> documents, long revision) {
        Caller caller = reader.caller();
        String address = reader.client().address();
        return waiter -> {
            List<Runnable> removals = new ArrayList<>();
            try {
                for (DataId document : documents) {
                    removals.add(replica.countWatch(caller, document.range()));
                    removals.add(listeners.add(
                            ConfigListenerRegistry.Listening.of(document, address, digests), revision, () -> {
                                // Even a refusal would reveal when the document changed.
                                if (replica.rights(caller).mayRead(document.range())) {
                                    waiter.wake(document);
                                }
                            }));
                }
            } catch (RuntimeException e) {
                waiter.fail(e);
            }
            return () -> removals.forEach(Runnable::run);
        };
    }
}
