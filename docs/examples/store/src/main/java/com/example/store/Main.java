package com.example.store;

import io.fairlead.store.Change;
import io.fairlead.store.ClientBuilder;
import io.fairlead.store.Codec;
import io.fairlead.store.FairleadStore;
import io.fairlead.store.FencedLock;
import io.fairlead.store.Listing;
import io.fairlead.store.MapListener;
import io.fairlead.store.StoreException;
import io.fairlead.store.StoreMap;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Scanner;

/** One instance, which reads commands from its input. It embeds a member, or connects to servers. */
public final class Main {
    private final FairleadStore store;
    private final StoreMap<String> owners;
    private Optional<FencedLock> billing = Optional.empty();

    private Main(FairleadStore store) {
        this.store = store;
        this.owners = store.map("owners", Codec.STRING);
    }

    public static void main(String[] arguments) throws IOException {
        if (arguments.length != 2 && arguments.length != 3) {
            System.err.println("embedded:  DIRECTORY HOST:PORT HOST:PORT,HOST:PORT,...");
            System.err.println("connected: URL,URL,... NAME");
            System.exit(2);
        }
        String name = arguments[1];
        try (FairleadStore store =
                        arguments.length == 3 ? embed(arguments[0], name, arguments[2]) : connect(arguments[0], name);
                Probes probes = new Probes(store, variable("PROBE_ADDRESS"))) {
            // On SIGTERM, the locks pass on at once.
            Runtime.getRuntime().addShutdownHook(new Thread(store::close));
            System.out.println("waiting for a majority");
            store.awaitReady(Duration.ofMinutes(10));
            new Main(store).run(name);
        }
    }

    private static FairleadStore embed(String directory, String address, String peers) {
        return FairleadStore.builder(Path.of(directory))
                .address(address)
                .listenAddress(variable("LISTEN_ADDRESS").orElse(address))
                .peers(peers)
                .leaseTtl(Duration.ofSeconds(5))
                .requestTimeout(Duration.ofSeconds(30))
                .open();
    }

    private static FairleadStore connect(String endpoints, String name) {
        ClientBuilder builder = FairleadStore.connect(endpoints)
                .instanceName(name)
                .leaseTtl(Duration.ofSeconds(5))
                .requestTimeout(Duration.ofSeconds(30));
        variable("STORE_TOKEN").ifPresent(builder::token);
        variable("STORE_CA_FILE").map(Path::of).ifPresent(builder::tls);
        return builder.open();
    }

    private static Optional<String> variable(String name) {
        return Optional.ofNullable(System.getenv(name));
    }

    private void run(String address) {
        owners.watch("", new MapListener<>() {
            @Override
            public void onSnapshot(Listing<String> snapshot) {
                snapshot.entries().forEach(entry -> show(entry.key(), entry.value()));
            }

            @Override
            public void onChange(Change<String> change) {
                show(change.key(), change.value().orElse("(removed)"));
            }
        });

        store.runSingleton("scheduler", lock -> {
            store.transaction().ifHeld(lock).put(owners, "scheduler", address).commit();
            while (lock.isHeld()) {
                store.transaction().ifHeld(lock).add(store.counter("ticks"), 1).commit();
                Thread.sleep(1000);
            }
        });

        System.out.println("ready");
        Scanner input = new Scanner(System.in);
        while (input.hasNextLine()) {
            try {
                System.out.println("> " + execute(input.nextLine().strip().split(" +")));
            } catch (StoreException e) {
                System.out.println((e.isOutcomeUnknown() ? "> outcome unknown: " : "> failed: ") + e.getMessage());
            }
        }
    }

    private Object execute(String[] words) {
        return switch (words[0] + "/" + (words.length - 1)) {
            case "claim/2" -> owners.putIfAbsent(words[1], words[2]);
            case "get/1" -> owners.get(words[1]).orElse("(absent)");
            case "remove/1" -> owners.remove(words[1]);
            case "count/1" -> store.counter(words[1]).incrementAndGet();
            case "lock/0" -> lock();
            case "unlock/0" -> unlock();
            default -> "commands: claim KEY OWNER, get KEY, remove KEY, count NAME, lock, unlock";
        };
    }

    private String lock() {
        unlock(); // The lock is not reentrant.
        billing = store.tryLock("billing", Duration.ofSeconds(1));
        return billing.map(lock -> "token " + lock.token()).orElse("busy");
    }

    private String unlock() {
        billing.ifPresent(FencedLock::close);
        billing = Optional.empty();
        return "unlocked";
    }

    private static void show(String key, String owner) {
        System.out.println("watch: " + key + " = " + owner);
    }
}
