package io.fairlead.server.observability.diagnostics;

import com.fasterxml.jackson.databind.JsonNode;
import io.fairlead.kv.proto.StatusResponse;

/**
 * The result of a status request to one member.
 *
 * @param name the name in the member list, or the endpoint if that list is unavailable
 * @param endpoint where the request was sent
 * @param isLearner whether the member is a non-voting learner
 * @param status the response; the default instance if the request failed
 * @param failure the reason for the failure; empty on success
 * @param millis the round-trip time
 */
public record MemberStatus(
        String name, String endpoint, boolean isLearner, StatusResponse status, String failure, double millis) {
    public boolean isReachable() {
        return failure.isEmpty();
    }

    /** Whether the member list has it. Otherwise only its endpoint is known. */
    public boolean isListedMember() {
        return !name.equals(endpoint);
    }

    public boolean isLeader() {
        return isReachable() && status.getLeader() == status.getHeader().getMemberId();
    }

    /** Converts an entry of {@code /cluster/v1/members}. All members have the same quota. */
    public static MemberStatus of(JsonNode member, long quotaBytes) {
        String name = member.path("name").asText();
        StatusResponse.Builder status = StatusResponse.newBuilder()
                .setLeader(Long.parseUnsignedLong(member.path("leader").asText("0"), 16))
                .setRaftIndex(member.path("applied").asLong())
                .setRaftAppliedIndex(member.path("applied").asLong())
                .setDbSize(member.path("storeBytes").asLong())
                .setDbSizeQuota(quotaBytes);
        member.path("alarms").forEach(alarm -> status.addErrors("alarm:" + alarm.asText()));
        String failure = name.isEmpty() ? "the member has never been started" : "no response on its peer port";
        return new MemberStatus(
                name.isEmpty() ? member.path("id").asText() : name,
                member.at("/clientURLs/0").asText("its client URL"),
                member.path("isLearner").asBoolean(),
                status.build(),
                member.path("answers").asBoolean() ? "" : failure,
                0);
    }
}
