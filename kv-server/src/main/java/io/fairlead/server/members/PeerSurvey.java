package io.fairlead.server.members;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The result of querying all peers once.
 *
 * @param replies ordered so that the peer with the most recent data comes first
 * @param failures why the other peers in {@code --initial-cluster} did not respond, by name
 */
public record PeerSurvey(List<PeerReply> replies, Map<String, String> failures) {
    /** The result if no peer was queried. */
    public static final PeerSurvey NONE = new PeerSurvey(List.of(), Map.of());

    public PeerSurvey {
        replies = replies.stream()
                .sorted(Comparator.comparingLong(PeerReply::appliedIndex).reversed())
                .toList();
    }

    public Optional<PeerReply> replyOf(String name) {
        return replies.stream().filter(peer -> peer.name().equals(name)).findFirst();
    }

    public Optional<PeerReply> newestWithData() {
        return replies.stream().filter(PeerReply::hasData).findFirst();
    }

    /** Whether all peers have responded, and none belongs to a cluster. */
    public boolean areAllEmpty() {
        return failures.isEmpty() && replies.stream().allMatch(PeerReply::isEmpty);
    }
}
