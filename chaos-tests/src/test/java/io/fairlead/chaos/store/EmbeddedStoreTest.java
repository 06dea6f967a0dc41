package io.fairlead.chaos.store;

import io.fairlead.server.embedded.SecureServers;
import io.fairlead.store.FairleadStore;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** The contract on three members. */
class EmbeddedStoreTest extends StoreContract {
    private final List<Runnable> closeActions = new ArrayList<>();
    private final List<FairleadStore> running = new ArrayList<>();
    private List<String> addresses;
    private Path directory;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        directory = temporary;
        addresses = SecureServers.reserveAddresses(closeActions);
        startMembers();
    }

    @AfterAll
    void stop() {
        running.forEach(FairleadStore::close);
        closeActions.forEach(Runnable::run);
    }

    private FairleadStore open(int member) {
        return FairleadStore.builder(directory.resolve("m" + member))
                .address(addresses.get(member))
                .peers(addresses)
                .instanceName(List.of("first", "second", "third").get(member))
                .requestTimeout(HANG_GUARD)
                .open();
    }

    @Override
    void reopenSecond() {
        second.close();
        running.set(1, open(1));
        startMembers();
    }

    @Override
    void stopMember() {
        running.remove(running.size() - 1).close();
    }

    @Override
    void startMembers() {
        while (running.size() < 3) {
            running.add(open(running.size()));
        }
        running.forEach(store -> store.awaitReady(HANG_GUARD));
        first = running.get(0);
        second = running.get(1);
    }
}
