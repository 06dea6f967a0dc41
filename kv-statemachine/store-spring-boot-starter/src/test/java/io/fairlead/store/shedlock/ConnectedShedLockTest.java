package io.fairlead.store.shedlock;

import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.store.FairleadStore;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

class ConnectedShedLockTest extends ShedLockSuite {
    private static EmbeddedKv server;
    private static FairleadStore store;

    ConnectedShedLockTest() {
        super(store);
    }

    @BeforeAll
    static void open() {
        server = EmbeddedKv.start();
        store = FairleadStore.connect(server.endpoints().get(0).toString())
                .requestTimeout(Duration.ofSeconds(60))
                .open();
    }

    @AfterAll
    static void close() {
        store.close();
        server.close();
    }
}
