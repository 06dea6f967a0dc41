package io.fairlead.chaos.real.workload;

import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.fairlead.chaos.history.HistoryModel;
import io.fairlead.chaos.real.ClientSession;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** Transfers money between accounts, and reads all balances to check the total. */
final class BankWorkload extends ModelWorkload {
    private static final int MIN_ACCOUNTS = 5;

    /** One transaction reads all accounts, and may have 128 operations. */
    private static final int MAX_ACCOUNTS = 100;

    private static final int BALANCE = 100;
    private static final int MAX_AMOUNT = 20;

    private List<String> accounts = List.of();

    BankWorkload() {
        super(HistoryModel.ACCOUNTS, "the total balance is preserved");
    }

    @Override
    public void setUp(ClientSession session) throws Exception {
        // With more clients per account, retries after conflicts would limit the rate.
        int count = Math.max(MIN_ACCOUNTS, Math.min(MAX_ACCOUNTS, session.clientCount() / 2));
        accounts = IntStream.range(0, count).mapToObj(i -> "b" + i).toList();
        Map<String, String> balances = new LinkedHashMap<>();
        accounts.forEach(account -> balances.put(account, Integer.toString(BALANCE)));
        try (Client client = session.connectEtcdClient()) {
            boolean isOpen = session.callAndRecord(
                            Map.of("f", "open", "value", parseBalances(balances)),
                            () -> KeySnapshot.readModifyWrite(client.getKVClient(), accounts, nothing -> balances),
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
            while (session.isRunning()) {
                if (session.random().nextBoolean()) {
                    readBalances(session, kv);
                } else {
                    transfer(session, kv);
                }
            }
        }
    }

    private void readBalances(ClientSession session, KV kv) throws Exception {
        session.callAndRecord(
                Map.of("f", "read"),
                () -> KeySnapshot.read(kv, accounts),
                read -> Map.of("value", parseBalances(read.values())));
    }

    private void transfer(ClientSession session, KV kv) throws Exception {
        String from = accounts.get(session.random().nextInt(accounts.size()));
        String to = accounts.get(session.random().nextInt(accounts.size()));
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

    @Override
    public Set<String> requiredOperations() {
        return Set.of("read", "transfer");
    }
}
