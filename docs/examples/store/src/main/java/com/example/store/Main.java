package com.example.store;

import io.fairlead.store.Change;
import io.fairlead.store.Codec;
import io.fairlead.store.FairleadStore;
import io.fairlead.store.FencedLock;
import io.fairlead.store.Listing;
import io.fairlead.store.MapListener;
import io.fairlead.store.StoreException;
import io.fairlead.store.StoreMap;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.Scanner;

/** One member, which reads commands from its input. Arguments: its directory, its address, and the peers. */
public final class Main {
    private final FairleadStore store;
    private final StoreMap<String> owners;
    private Optional<FencedLock> billing = Optional.empty();

    private Main(FairleadStore store) {
        this.store = store;
        this.owners = store.map("owners", Codec.STRING);
    }

    public static void main(String[] arguments) {
        if (arguments.length != 3) {
            System.err.println("usage: DIRECTORY HOST:PORT HOST:PORT,HOST:PORT,...");
            System.exit(2);
        }
        try (FairleadStore store = FairleadStore.builder(Path.of(arguments[0]))
                .address(arguments[1])
                .peers(arguments[2].split(","))
                .leaseTtl(Duration.ofSeconds(5))
                .requestTimeout(Duration.ofSeconds(30))
                .open()) {
            System.out.println("waiting for the other members");
            store.awaitReady(Duration.ofMinutes(10));
            new Main(store).run(arguments[1]);
        }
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
                store.counter("ticks").incrementAndGet();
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
