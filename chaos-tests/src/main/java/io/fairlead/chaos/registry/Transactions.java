package io.fairlead.chaos.registry;

import static io.fairlead.chaos.registry.Run.MILLIS;
import static io.fairlead.chaos.registry.Run.SECONDS;

import io.fairlead.chaos.sim.Randomness;

/** Sends pairs of mutually exclusive Consul transactions, and writes that a lagging member could mistake for no-ops. */
final class Transactions {
    private final Clients clients;
    private final Run run;
    private final Randomness random;
    private int rounds;
    private int register;

    Transactions(Clients clients) {
        this.clients = clients;
        run = clients.run();
        random = run.random("transactions");
    }

    static Request of(String... steps) {
        return new Request("PUT", "/v1/txn", "[" + String.join(",", steps) + "]");
    }

    /** Returns the JSON of one transaction operation. Each additional field must be preceded by a comma. */
    static String step(String verb, String key, String more) {
        return "{'KV':{'Verb':'" + verb + "','Key':'" + key + "'" + more + "}}";
    }

    void start() {
        run.step(random.exponential(2.0 * SECONDS), this::race);
        run.step(random.exponential(1.0 * SECONDS), this::write);
    }

    private void race() {
        int round = ++rounds;
        int[] succeeded = {0};
        for (int side = 0; side < 2; side++) {
            Request request = of(
                    step("check-not-exists", "race/" + round + "/" + side, ""),
                    step("set", "race/" + round + "/" + (1 - side), ""));
            run.after(
                    random.below(2 * MILLIS),
                    () -> clients.calls().send(request, response -> {
                        if (response.isOk() && ++succeeded[0] == 2) {
                            run.violated(Rule.R8, "both exclusive transactions of round " + round + " have succeeded");
                        }
                    }));
        }
        run.step(SECONDS, () -> checkOneKeyWritten(round));
        run.step(random.exponential(2.0 * SECONDS), this::race);
    }

    /** Checks that at most one of two mutually exclusive transactions has written, whatever their responses were. */
    private void checkOneKeyWritten(int round) {
        clients.calls().send(new Request("GET", "/v1/kv/race/" + round + "/?keys&consistent"), response -> {
            if (response.isOk() && response.json().size() > 1) {
                run.violated(Rule.R8, "both exclusive transactions have written: " + response);
            }
        });
    }

    /** Sets a key that has no other writer to one of two values, and checks that a read returns that value. */
    private void write() {
        String key = "register/" + register;
        int value = random.between(1, 2);
        Request request = of(step("set", key, ",'Flags':" + value), step("set", "counter", ",'Flags':" + ++rounds));
        clients.calls().send(request, written -> {
            if (!written.isOk()) {
                register++; // Switch to a new key, because the failed write may still take effect.
                writeLater();
                return;
            }
            clients.calls().send(new Request("GET", "/v1/kv/" + key + "?consistent"), read -> {
                if (!read.isUnknown()
                        && !(read.isOk() && read.json().path(0).path("Flags").asInt() == value)) {
                    run.violated(Rule.R8, "a write is lost: " + key + " was set to " + value + ", and reads " + read);
                }
                writeLater();
            });
        });
    }

    private void writeLater() {
        run.step(random.logUniform(20 * MILLIS, 4 * SECONDS), this::write);
    }
}
