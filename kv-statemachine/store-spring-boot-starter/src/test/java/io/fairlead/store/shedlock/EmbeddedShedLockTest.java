package io.fairlead.store.shedlock;

import io.fairlead.store.FairleadStore;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

class EmbeddedShedLockTest extends ShedLockSuite {

    private static FairleadStore store;

    EmbeddedShedLockTest() {
        super(store);
    }

    @BeforeAll
    static void open(@TempDir Path directory) {
        store = FairleadStore.builder(directory)
                .requestTimeout(Duration.ofSeconds(60))
                .open();
    }

    @AfterAll
    static void close() {
        store.close();
    }
}
