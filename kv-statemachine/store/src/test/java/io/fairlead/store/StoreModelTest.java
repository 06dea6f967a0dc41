package io.fairlead.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.kv.maintenance.DurableFiles;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;

/** Compares random operations, with restarts and compactions between them, with a model in memory. */
class StoreModelTest {
    private static final int STEPS = Integer.getInteger("fairlead.model.steps", 300);

    /** Names and keys that would collide if they were simply joined. */
    private static final List<String> NAMES = List.of("", "a", "a/");

    /** In the order of a listing, which differs from that of {@link String#compareTo} for the last two. */
    private static final List<String> KEYS = List.of("", "\0", "/", "a", "a\0", "a/", "\uFFFF", "\uD83D\uDE00");

    private static final List<String> VALUES = List.of("", "x");

    @Property(seed = "1", tries = 4, edgeCases = EdgeCasesMode.NONE, shrinking = ShrinkingMode.OFF)
    void store_behaves_like_the_model(@ForAll long seed) throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("store-model");
        try (Run run = new Run(directory, new Random(seed))) {
            for (int i = 0; i < STEPS; i++) {
                run.step();
            }
        } finally {
            DurableFiles.deleteTree(directory);
        }
    }

    private record Slot(String name, String key) {}

    private record Logged(String name, Change<String> change) {}

    private static final class Run implements AutoCloseable {
        private final Path directory;
        private final Random random;
        private final Map<Slot, Entry<String>> entries = new HashMap<>();
        private final Set<Slot> expiring = new HashSet<>();
        private final Map<String, Long> counters = new HashMap<>();
        private final List<Logged> history = new ArrayList<>();
        private FairleadStore store;
        private long revision = 1;
        private long compacted;

        Run(Path directory, Random random) {
            this.directory = directory;
            this.random = random;
            store = open(directory);
        }

        private static FairleadStore open(Path directory) {
            return FairleadStore.builder(directory)
                    .requestTimeout(StoreCluster.HANG_GUARD)
                    .open();
        }

        void step() throws InterruptedException {
            int choice = random.nextInt(100);
            if (choice == 0) {
                store.close();
                store = open(directory);
            } else if (choice < 4) {
                StoreMapTest.compact(store);
                compacted = revision;
            } else if (choice < 15) {
                add(pick(NAMES), pick(List.of(0L, 1L, -1L, Long.MAX_VALUE, Long.MIN_VALUE)));
            } else if (choice < 30) {
                watch(randomSlot());
            } else if (choice < 50) {
                transact();
            } else {
                write(randomSlot());
            }
            checkReads(randomSlot());
            assertThat(StoreMapTest.countEntryLeases(store)).isEqualTo(expiring.size());
        }

        private void write(Slot slot) {
            boolean expires = random.nextBoolean();
            StoreMap<String> map = map(slot, expires);
            String key = slot.key();
            String value = pick(VALUES);
            Entry<String> guess = guess(slot);
            boolean staysExpiring = expires || expiring.contains(slot);
            Runnable put = () -> set(slot, value, expires);
            Runnable update = () -> set(slot, value, staysExpiring);
            Runnable remove = () -> delete(slot);
            switch (random.nextInt(8)) {
                case 0 -> expect(map.putIfAbsent(key, value), !entries.containsKey(slot), put);
                case 1 -> expect(map.compareAndSet(key, guess.value(), value), hasValue(slot, guess), update);
                case 2 -> expect(map.replace(guess, value), guess.equals(entries.get(slot)), update);
                case 3 -> expect(map.remove(key), entries.containsKey(slot), remove);
                case 4 -> expect(map.remove(key, guess.value()), hasValue(slot, guess), remove);
                case 5 -> expect(map.remove(guess), guess.equals(entries.get(slot)), remove);
                default -> expect(map.putAsync(key, value).join() == revision + 1, true, put);
            }
        }

        private void transact() {
            Transaction transaction = store.transaction();
            boolean holds = true;
            while (random.nextInt(3) == 0) {
                holds &= addCondition(transaction, randomSlot());
            }
            List<String> keys = new ArrayList<>(KEYS);
            Collections.shuffle(keys, random);
            List<Runnable> effects = new ArrayList<>();
            for (String key : keys.subList(0, random.nextInt(5))) {
                Slot slot = new Slot(pick(NAMES), key);
                boolean expires = random.nextBoolean();
                if (random.nextInt(3) == 0) {
                    transaction.remove(map(slot, expires), key);
                    effects.add(() -> delete(slot));
                } else {
                    transaction.put(map(slot, expires), key, "x");
                    effects.add(() -> set(slot, "x", expires));
                }
            }
            expect(transaction.commit(), holds, () -> effects.forEach(Runnable::run));
        }

        private boolean addCondition(Transaction transaction, Slot slot) {
            Entry<String> guess = guess(slot);
            return switch (random.nextInt(3)) {
                case 0 -> {
                    transaction.ifAbsent(map(slot, false), slot.key());
                    yield !entries.containsKey(slot);
                }
                case 1 -> {
                    transaction.ifValue(map(slot, false), slot.key(), guess.value());
                    yield hasValue(slot, guess);
                }
                default -> {
                    transaction.ifUnchanged(map(slot, false), guess);
                    yield guess.equals(entries.get(slot));
                }
            };
        }

        private void add(String name, long delta) {
            BigInteger sum = BigInteger.valueOf(counters.getOrDefault(name, 0L)).add(BigInteger.valueOf(delta));
            if (sum.bitLength() < Long.SIZE) {
                assertThat(store.counter(name).addAndGet(delta)).isEqualTo(sum.longValue());
                counters.put(name, sum.longValue());
                revision++;
            } else {
                assertThatThrownBy(() -> store.counter(name).addAndGet(delta)).isInstanceOf(ArithmeticException.class);
            }
        }

        private void watch(Slot prefix) throws InterruptedException {
            StoreMap<String> map = map(prefix, false);
            long after = Math.max(0, revision - random.nextInt(30));
            boolean listsFirst = random.nextInt(4) == 0;
            boolean hasGap = after + 1 < compacted
                    && changes(prefix, after).stream().anyMatch(change -> change.revision() <= compacted);
            QueueListener<String> listener = new QueueListener<>();
            try (Watch watch =
                    listsFirst ? map.watch(prefix.key(), listener) : map.watch(prefix.key(), after, listener)) {
                if (listsFirst || hasGap) {
                    assertThat(listener.next()).isEqualTo(listing(prefix));
                    after = revision;
                }
                transact();
                expect(map.put(prefix.key(), "") == revision + 1, true, () -> set(prefix, "", false));
                for (Change<String> change : changes(prefix, after)) {
                    assertThat(listener.next()).isEqualTo(change);
                }
                assertThat(watch.isOpen()).isTrue();
            }
        }

        private void checkReads(Slot slot) {
            StoreMap<String> map = map(slot, false);
            assertThat(map.getEntry(slot.key())).isEqualTo(Optional.ofNullable(entries.get(slot)));
            assertThat(map.withLocalReads().list(slot.key())).isEqualTo(listing(slot));
            Page<String> page = map.list(slot.key(), 2);
            List<Entry<String>> paged = new ArrayList<>(page.entries());
            while (page.hasNext()) {
                page = page.next();
                paged.addAll(page.entries());
            }
            assertThat(new Listing<>(paged, page.revision())).isEqualTo(listing(slot));
            assertThat(store.counter(slot.name()).get()).isEqualTo(counters.getOrDefault(slot.name(), 0L));
        }

        private void expect(boolean actual, boolean expected, Runnable effect) {
            assertThat(actual).isEqualTo(expected);
            int changesBefore = history.size();
            if (expected) {
                effect.run();
            }
            revision += history.size() > changesBefore ? 1 : 0;
        }

        private void set(Slot slot, String value, boolean expires) {
            entries.put(slot, new Entry<>(slot.key(), value, revision + 1));
            history.add(new Logged(slot.name(), new Change<>(slot.key(), Optional.of(value), revision + 1)));
            if (expires) {
                expiring.add(slot);
            } else {
                expiring.remove(slot);
            }
        }

        private void delete(Slot slot) {
            expiring.remove(slot);
            if (entries.remove(slot) != null) {
                history.add(new Logged(slot.name(), new Change<>(slot.key(), Optional.empty(), revision + 1)));
            }
        }

        private Listing<String> listing(Slot prefix) {
            return new Listing<>(
                    KEYS.stream()
                            .filter(key -> key.startsWith(prefix.key()))
                            .flatMap(key -> Optional.ofNullable(entries.get(new Slot(prefix.name(), key))).stream())
                            .toList(),
                    revision);
        }

        private List<Change<String>> changes(Slot prefix, long after) {
            return history.stream()
                    .filter(logged -> logged.name().equals(prefix.name()))
                    .map(Logged::change)
                    .filter(change -> change.revision() > after && change.key().startsWith(prefix.key()))
                    .toList();
        }

        /** Returns the current entry, or one with a revision that no entry has. */
        private Entry<String> guess(Slot slot) {
            Entry<String> stale = new Entry<>(slot.key(), pick(VALUES), 1);
            return random.nextBoolean() ? stale : entries.getOrDefault(slot, stale);
        }

        private boolean hasValue(Slot slot, Entry<String> guess) {
            Entry<String> current = entries.get(slot);
            return current != null && current.value().equals(guess.value());
        }

        private StoreMap<String> map(Slot slot, boolean expires) {
            StoreMap<String> map = store.map(slot.name(), Codec.STRING);
            return expires ? map.withLifetime(Lifetime.of(Duration.ofDays(1))) : map;
        }

        private Slot randomSlot() {
            return new Slot(pick(NAMES), pick(KEYS));
        }

        private <T> T pick(List<T> choices) {
            return choices.get(random.nextInt(choices.size()));
        }

        @Override
        public void close() {
            store.close();
        }
    }
}
