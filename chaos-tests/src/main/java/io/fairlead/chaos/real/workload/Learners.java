package io.fairlead.chaos.real.workload;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.chaos.check.Verdict;
import io.fairlead.chaos.history.HistoryModel;
import io.fairlead.chaos.real.Journal;
import io.fairlead.chaos.real.Session;
import io.fairlead.chaos.real.Workload;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One client adds and removes learners while the others list the members. The learners never respond, which must not
 * stall the cluster.
 */
final class Learners implements Workload {
    /** The prefix of the loopback addresses, which give each learner a unique peer URL. */
    private static final String ADDRESSES = "127.7.";

    /** A learner's ID and peer URL. {@code NONE} means that the cluster has no learner. */
    private record Learner(long id, @Nullable String url) {
        private static final Learner NONE = new Learner(0, null);
    }

    private int added;

    @Override
    public void work(Session session) throws Exception {
        while (session.goesOn()) {
            Optional<Learner> learner = read(session);
            if (session.number() == 0 && learner.isPresent()) {
                change(session, learner.get());
            }
        }
    }

    private void change(Session session, Learner known) throws Exception {
        if (known.url != null) {
            remove(session, known);
            return;
        }
        added++;
        InetAddress address = InetAddress.getByName(ADDRESSES + added / 250 + "." + (1 + added % 250));
        try (ServerSocket silent = new ServerSocket(0, 1, address)) {
            String url = (session.home().tls().isPresent() ? "https://" : "http://") + address.getHostAddress() + ":"
                    + silent.getLocalPort();
            write(session, url, "cluster/member/add", "{\"peerURLs\":[\"" + url + "\"],\"isLearner\":true}");
            Optional<Learner> there = read(session);
            if (there.isPresent() && there.get().url != null) {
                remove(session, there.get());
            }
        }
    }

    private static void remove(Session session, Learner learner) throws Exception {
        write(session, null, "cluster/member/remove", "{\"ID\":\"" + Long.toUnsignedString(learner.id) + "\"}");
    }

    private static Optional<Learner> read(Session session) throws Exception {
        return session.call(
                Map.of("f", "read"),
                () -> Http.ask(session, "cluster/member/list", "{\"linearizable\":true}")
                        .thenApply(Learners::in),
                learner -> value(learner.url));
    }

    private static Learner in(JsonNode answer) {
        for (JsonNode member : answer.path("members")) {
            if (member.path("isLearner").asBoolean()) {
                return new Learner(
                        Long.parseUnsignedLong(member.path("ID").asText()),
                        member.at("/peerURLs/0").asText());
            }
        }
        return Learner.NONE;
    }

    private static Map<String, @Nullable Object> value(@Nullable String url) {
        return Collections.singletonMap("value", url);
    }

    private static void write(Session session, @Nullable String url, String method, String body) throws Exception {
        Map<String, @Nullable Object> asked = new java.util.HashMap<>(value(url));
        asked.put("f", "write");
        session.call(asked, () -> Http.ask(session, method, body), done -> Map.of());
    }

    /** Removes a remaining learner, so that the cluster ends with its initial members. */
    @Override
    public void finish(Session session) throws Exception {
        Optional<Learner> learner = read(session);
        if (learner.isPresent() && learner.get().url != null) {
            remove(session, learner.get());
        }
    }

    @Override
    public String checkName() {
        return "linearizability";
    }

    @Override
    public Verdict judge(Journal journal) throws IOException {
        return journal.judge(HistoryModel.REGISTER);
    }
}
