package io.fairlead.kv.backup;

import io.fairlead.kv.proto.Member;
import java.util.List;
import java.util.stream.Collectors;

/** Encodes the member records and the Raft configuration, which etcd stores as JSON. */
final class MemberJson {
    private MemberJson() {}

    static String encodeMember(Member member) {
        StringBuilder json = new StringBuilder("{\"id\":").append(Long.toUnsignedString(member.getID()));
        json.append(",\"peerURLs\":").append(toJsonArray(member.getPeerURLsList()));
        if (member.getIsLearner()) {
            json.append(",\"isLearner\":true");
        }
        if (!member.getName().isEmpty()) {
            json.append(",\"name\":").append(toJsonString(member.getName()));
        }
        if (member.getClientURLsCount() > 0) {
            json.append(",\"clientURLs\":").append(toJsonArray(member.getClientURLsList()));
        }
        return json.append('}').toString();
    }

    /** Returns the voters and learners as the JSON of etcd's {@code raftpb.ConfState}. */
    static String encodeConfState(List<Member> members) {
        String learners = joinIds(members, true);
        return "{\"voters\":[" + joinIds(members, false) + "]"
                + (learners.isEmpty() ? "" : ",\"learners\":[" + learners + "]") + ",\"auto_leave\":false}";
    }

    private static String joinIds(List<Member> members, boolean isLearner) {
        return members.stream()
                .filter(member -> member.getIsLearner() == isLearner)
                .map(member -> Long.toUnsignedString(member.getID()))
                .collect(Collectors.joining(","));
    }

    private static String toJsonArray(List<String> texts) {
        return texts.stream().map(MemberJson::toJsonString).collect(Collectors.joining(",", "[", "]"));
    }

    private static String toJsonString(String text) {
        StringBuilder json = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '"' || c == '\\') {
                json.append('\\').append(c);
            } else if (c < ' ') {
                json.append(String.format("\\u%04x", (int) c));
            } else {
                json.append(c);
            }
        }
        return json.append('"').toString();
    }
}
