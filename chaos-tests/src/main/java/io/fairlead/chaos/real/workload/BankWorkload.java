package io.fairlead.chaos.real.workload;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.fairlead.chaos.history.HistoryModel;
import io.fairlead.chaos.real.ClientSession;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Transfers money between accounts, and reads all balances to check the total. */
final class BankWorkload extends ModelWorkload {
    private static final List<String> ACCOUNTS = List.of("b0", "b1", "b2", "b3", "b4");
    private static final int BALANCE = 100;
    private static final int MAX_AMOUNT = 20;

    BankWorkload() {
        super(HistoryModel.ACCOUNTS, "the total balance is preserved");
    }

    @Override
    public void setUp(ClientSession session) throws Exception {
        Map<String, String> balances = new LinkedHashMap<>();
        ACCOUNTS.forEach(account -> balances.put(account, Integer.toString(BALANCE)));
        try (Client client = session.connectEtcdClient()) {
            boolean isOpen = session.callAndRecord(
                            Map.of("f", "open", "value", parseBalances(balances)),
                            () -> KeySnapshot.readModifyWrite(client.getKVClient(), ACCOUNTS, nothing -> balances),
                            done -> Map.of())
                    .isPresent();
            if (!isOpen) {
                throw new IllegalStateException("could not create the accounts");
            }
        }
    }

    @Override
    public void runClient(ClientSession session) throws Exception {
        try (Client client = session.connectEtcdClient()) {
            KV kv = client.getKVClient();
            while (session.awaitNextCall()) {
                if (session.random().nextBoolean()) {
                    readBalances(session, kv);
                } else {
                    transfer(session, kv);
                }
            }
        }
    }

    private static void readBalances(ClientSession session, KV kv) throws Exception {
        session.callAndRecord(
                Map.of("f", "read"),
                () -> KeySnapshot.read(kv, ACCOUNTS),
                read -> Map.of("value", parseBalances(read.values())));
    }

    private static void transfer(ClientSession session, KV kv) throws Exception {
        String from = ACCOUNTS.get(session.random().nextInt(ACCOUNTS.size()));
        String to = ACCOUNTS.get(session.random().nextInt(ACCOUNTS.size()));
        int amount = 1 + session.random().nextInt(MAX_AMOUNT);
        if (!from.equals(to)) {
            session.callAndRecord(
                    Map.of("f", "transfer", "from", from, "to", to, "amount", amount),
                    () -> KeySnapshot.readModifyWrite(
                            kv,
                            List.of(from, to),
                            read -> balancesAfterTransfer(parseBalances(read.values()), from, to, amount)),
                    read -> Map.of("done", parseBalances(read.values()).getOrDefault(from, 0) >= amount));
        }
    }

    /** Returns the two balances after a transfer, or an empty map if the funds are insufficient. */
    private static Map<String, String> balancesAfterTransfer(
            Map<String, Integer> balances, String from, String to, int amount) {
        int left = balances.getOrDefault(from, 0) - amount;
        return left < 0
                ? Map.of()
                : Map.of(from, Integer.toString(left), to, Integer.toString(balances.getOrDefault(to, 0) + amount));
    }

    private static Map<String, Integer> parseBalances(Map<String, String> balances) {
        Map<String, Integer> numbers = new LinkedHashMap<>();
        balances.forEach((account, balance) -> numbers.put(account, balance.isEmpty() ? 0 : Integer.parseInt(balance)));
        return numbers;
    }

    @Override
    public void readFinalState(ClientSession session) throws Exception {
        try (Client client = session.connectEtcdClient()) {
            readBalances(session, client.getKVClient());
        }
    }
}
