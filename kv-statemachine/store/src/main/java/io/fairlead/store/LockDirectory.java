package io.fairlead.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.TextFormat;
import io.fairlead.kv.local.KeyLayout;
import io.fairlead.kv.local.KeyMap;
import io.fairlead.kv.local.LockKeys;
import io.fairlead.kv.local.LockOwner;
import io.fairlead.kv.local.MapWrite;
import io.fairlead.kv.proto.KeyValue;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shows and releases the locks of all processes. <b>Threads:</b> any; nothing blocks. */
record LockDirectory(StoreBackend backend) {
    private static final Logger LOG = LoggerFactory.getLogger(LockDirectory.class);

    CompletionStage<List<LockInfo>> list() {
        return requests(backend.layout.prefixOf(KeyLayout.Kind.LOCK)).thenApply(keys -> {
            Map<String, List<KeyValue>> queues = new TreeMap<>();
            for (KeyValue key : keys) {
                backend.layout
                        .parse(key.getKey())
                        .ifPresent(parsed -> queues.computeIfAbsent(parsed.name(), name -> new ArrayList<>())
                                .add(key));
            }
            return queues.entrySet().stream()
                    .map(queue -> describe(queue.getKey(), queue.getValue()))
                    .toList();
        });
    }

    CompletionStage<Optional<LockInfo>> find(String name) {
        return queueOf(name)
                .thenApply(queue -> queue.isEmpty() ? Optional.empty() : Optional.of(describe(name, queue)));
    }

    /** Removes the holder if its revision is the expected one. The holders of earlier releases would not notice. */
    CompletionStage<Boolean> release(String name, LongPredicate isExpected) {
        return queueOf(name).thenCompose(queue -> {
            if (queue.isEmpty() || !isExpected.test(queue.get(0).getCreateRevision())) {
                return CompletableFuture.completedFuture(false);
            }
            KeyValue holder = queue.get(0);
            MapWrite removal = new MapWrite(backend)
                    .require(LockKeys.createRevisionEquals(holder.getKey(), holder.getCreateRevision()))
                    .remove(holder.getKey());
            return backend.whenUpgraded()
                    .thenCompose(upgraded -> removal.commit())
                    .thenApplyAsync(
                            outcome -> {
                                if (outcome.succeeded()) {
                                    LOG.warn(
                                            "a lock was released by force: name={} holder={}",
                                            escape(name),
                                            escape(LockOwner.parse(holder.getValue())
                                                    .instance()));
                                }
                                return outcome.succeeded();
                            },
                            backend.callbacks());
        });
    }

    private static String escape(String text) {
        return TextFormat.escapeBytes(ByteString.copyFromUtf8(text));
    }

    private CompletionStage<List<KeyValue>> queueOf(String name) {
        return requests(backend.layout.prefixOf(KeyLayout.Kind.LOCK, name));
    }

    private CompletionStage<List<KeyValue>> requests(ByteString prefix) {
        KeyMap keys = new KeyMap(backend, prefix, 0, true);
        return keys.list(keys.range(""))
                .thenApply(scan -> scan.entries().stream()
                        .sorted(Comparator.comparingLong(KeyValue::getCreateRevision))
                        .toList());
    }

    private static LockInfo describe(String name, List<KeyValue> queue) {
        List<LockInfo.Request> requests = queue.stream()
                .map(key -> {
                    LockOwner owner = LockOwner.parse(key.getValue());
                    return new LockInfo.Request(
                            owner.instance(),
                            Optional.of(owner.requestedMillis())
                                    .filter(millis -> millis != 0)
                                    .map(Instant::ofEpochMilli),
                            key.getCreateRevision());
                })
                .toList();
        return new LockInfo(name, requests.get(0), requests.subList(1, requests.size()));
    }
}
