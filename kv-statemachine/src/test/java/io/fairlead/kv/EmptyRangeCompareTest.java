package io.fairlead.kv;

import static io.fairlead.kv.TestStore.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fairlead.kv.local.LockKeys;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.kv.proto.TxnResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EmptyRangeCompareTest {
    /** The store caches the sizes of such ranges. They nest here, and change within and between batches. */
    @Test
    void comparison_agrees_with_the_keys(@TempDir Path directory) {
        Random random = new Random(7);
        Set<String> live = new HashSet<>();
        try (TestStore store = new TestStore(directory)) {
            for (int batch = 0; batch < 500; batch++) {
                List<Boolean> expected = new ArrayList<>();
                var commands = Stream.generate(() -> {
                            String prefix = random.nextInt(20) == 0 ? "q" : "q/" + random.nextInt(3);
                            expected.add(live.stream().noneMatch(key -> key.startsWith(prefix + "/")));
                            String key = "q/" + random.nextInt(3) + "/" + random.nextInt(2);
                            RequestOp change = LockKeys.delete(bytes(key));
                            live.remove(key);
                            if (random.nextInt(3) == 0) {
                                live.add(key);
                                change = LockKeys.put(bytes(key), ByteString.EMPTY, 0);
                            }
                            return store.nextCommand(
                                    KvCommand.Kind.TXN,
                                    TxnRequest.newBuilder()
                                            .addCompare(
                                                    LockKeys.createRevisionEquals(bytes(prefix + "/"), 0).toBuilder()
                                                            .setRangeEnd(bytes(prefix + "0")))
                                            .addSuccess(change)
                                            .addFailure(change)
                                            .build());
                        })
                        .limit(1 + random.nextInt(5))
                        .toList();

                assertThat(store.applyAll(commands))
                        .map(result -> result.toMessage(TestStore.HEADER, TxnResponse.parser())
                                .getSucceeded())
                        .isEqualTo(expected);
            }
        }
    }
}
