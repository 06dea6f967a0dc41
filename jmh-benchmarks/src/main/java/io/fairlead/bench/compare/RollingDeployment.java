package io.fairlead.bench.compare;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.regex.Pattern;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Replaces every instance of some services while subscribers follow them through event streams. */
final class RollingDeployment {
    private static final int INSTANCES = 5_000;
    private static final int SUBSCRIBERS = 1_000;
    private static final int CLIENTS = 10;
    private static final int TIMEOUT_SECONDS = 120;
    private static final Fleet FLEET = new Fleet("deployed", 100);
    private static final Pattern EVENT_TIME = Pattern.compile("data: ?\\{\"revision\":\\d+,\"atMillis\":(\\d+)");

    private final List<Member> members;
    private final Histogram delayMicros = new ConcurrentHistogram(2);
    private final CountDownLatch subscribed = new CountDownLatch(SUBSCRIBERS);
    private final CountDownLatch missing = new CountDownLatch(SUBSCRIBERS * 2 * FLEET.perService());

    RollingDeployment(List<Member> members) {
        this.members = members;
    }

    /**
     * Runs the deployment and returns its metrics. The percentiles describe the delay from a change until a subscriber
     * receives the event.
     */
    Map<String, Object> run() throws IOException, InterruptedException {
        var unused = RequestBurst.sendAndMeasure(
                members, members, CLIENTS, 0, INSTANCES, number -> FLEET.buildRegisterRequest(number, 0));
        List<BlockingHttp> streams = new ArrayList<>();
        try {
            for (int i = 0; i < SUBSCRIBERS; i++) {
                BlockingHttp stream =
                        new BlockingHttp(members.get(i % members.size()).clientAddress());
                streams.add(stream);
                String service = FLEET.serviceName(i * FLEET.perService() % INSTANCES);
                new Thread(() -> consumeEvents(stream, service)).start();
            }
            if (!subscribed.await(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw new IOException(subscribed.getCount() + " event streams have not started");
            }
            int services = INSTANCES / FLEET.perService();
            // All services are deployed concurrently: a new instance registers, then an old one deregisters.
            Map<String, Object> figures =
                    RequestBurst.sendAndMeasure(members, members, CLIENTS, 0, 2 * INSTANCES, step -> {
                        int number = step / 2 % services * FLEET.perService() + step / 2 / services;
                        return step % 2 == 0
                                ? FLEET.buildRegisterRequest(number, 1)
                                : FLEET.buildDeregisterRequest(number);
                    });
            figures.put("missing_events", missing.await(TIMEOUT_SECONDS, TimeUnit.SECONDS) ? 0 : missing.getCount());
            RequestBurst.putPercentiles(delayMicros, figures);
            return figures;
        } finally {
            for (BlockingHttp stream : streams) {
                stream.close();
            }
        }
    }

    private void consumeEvents(BlockingHttp stream, String service) {
        AtomicBoolean hasStarted = new AtomicBoolean();
        String path = "/registry/v1/events?service=" + service;
        try {
            stream.send(new BlockingHttp.Request("GET", path, "", "Accept: text/event-stream\r\n"), part -> {
                if (!hasStarted.getAndSet(true)) {
                    subscribed.countDown();
                }
                EVENT_TIME
                        .matcher(new String(part, StandardCharsets.ISO_8859_1))
                        .results()
                        .forEach(event -> {
                            delayMicros.recordValue(
                                    1000 * Math.max(0, System.currentTimeMillis() - Long.parseLong(event.group(1))));
                            missing.countDown();
                        });
            });
        } catch (IOException e) {
            // Expected when the run closes the stream. An earlier failure shows up as missing events.
        }
    }
}
