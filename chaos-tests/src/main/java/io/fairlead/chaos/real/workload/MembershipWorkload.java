package io.fairlead.chaos.real.workload;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.chaos.history.HistoryModel;
import io.fairlead.chaos.real.ClientSession;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One client adds and removes learners while the others list the members. The learners never respond, which must not
 * stall the cluster.
 */
final class MembershipWorkload extends ModelWorkload {
    /** The prefix of the loopback addresses, which give each learner a unique peer URL. */
    private static final String ADDRESSES = "127.7.";

    /** A learner's ID and peer URL. {@code NONE} means that the cluster has no learner. */
    private record Learner(long id, @Nullable String url) {
        private static final Learner NONE = new Learner(0, null);
    }

    private int added;

    MembershipWorkload() {
        super(HistoryModel.REGISTER, "linearizability");
    }

    @Override
    public void runClient(ClientSession session) throws Exception {
        while (session.isRunning()) {
            Optional<Learner> learner = readLearner(session);
            if (session.clientIndex() == 0 && learner.isPresent()) {
                addOrRemoveLearner(session, learner.get());
            }
        }
    }

    private void addOrRemoveLearner(ClientSession session, Learner known) throws Exception {
        if (known.url != null) {
            removeLearner(session, known);
            return;
        }
        added++;
        InetAddress address = InetAddress.getByName(ADDRESSES + added / 250 + "." + (1 + added % 250));
        try (ServerSocket unresponsivePeer = new ServerSocket(0, 1, address)) {
            String url = (session.assignedMember().tls().isPresent() ? "https://" : "http://")
                    + address.getHostAddress() + ":" + unresponsivePeer.getLocalPort();
            changeMembership(session, url, "cluster/member/add", "{\"peerURLs\":[\"" + url + "\"],\"isLearner\":true}");
            Optional<Learner> current = readLearner(session);
            if (current.isPresent() && current.get().url != null) {
                removeLearner(session, current.get());
            }
        }
    }

    private static void removeLearner(ClientSession session, Learner learner) throws Exception {
        changeMembership(
                session, null, "cluster/member/remove", "{\"ID\":\"" + Long.toUnsignedString(learner.id) + "\"}");
    }

    private static Optional<Learner> readLearner(ClientSession session) throws Exception {
        return session.callAndRecord(
                Map.of("f", "read"),
                () -> HttpCalls.callGateway(session, "cluster/member/list", "{\"linearizable\":true}")
                        .thenApply(MembershipWorkload::findLearner),
                learner -> toHistoryValueField(learner.url));
    }

    private static Learner findLearner(JsonNode response) {
        for (JsonNode member : response.path("members")) {
            if (member.path("isLearner").asBoolean()) {
                return new Learner(
                        Long.parseUnsignedLong(member.path("ID").asText()),
                        member.at("/peerURLs/0").asText());
            }
        }
        return Learner.NONE;
    }

    private static Map<String, @Nullable Object> toHistoryValueField(@Nullable String url) {
        return Collections.singletonMap("value", url);
    }

    private static void changeMembership(ClientSession session, @Nullable String url, String method, String body)
            throws Exception {
        Map<String, @Nullable Object> requestFields = new java.util.HashMap<>(toHistoryValueField(url));
        requestFields.put("f", "write");
        session.callAndRecord(requestFields, () -> HttpCalls.callGateway(session, method, body), done -> Map.of());
    }

    /** Removes a remaining learner, so that the cluster ends with its initial members. */
    @Override
    public void readFinalState(ClientSession session) throws Exception {
        Optional<Learner> learner = readLearner(session);
        if (learner.isPresent() && learner.get().url != null) {
            removeLearner(session, learner.get());
        }
    }

    @Override
    public Set<String> requiredOperations() {
        return Set.of("read", "write");
    }

    /** A leader refuses a change while it considers the quorum at risk, as etcd does for 5 s after a reconnect. */
    @Override
    public Set<String> refusableOperations() {
        return Set.of("write");
    }
}
