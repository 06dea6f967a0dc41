package io.fairlead.server.members;

import io.fairlead.kv.proto.Member;
import io.fairlead.server.HostPort;
import java.util.List;
import java.util.Optional;

/** Finds what would make the leader refuse a new member, so that a replacement can fail before it removes the old one. */
public final class NewMemberCheck {
    private NewMemberCheck() {}

    /**
     * Returns why the peer URLs cannot be added; empty if they can.
     *
     * @param staying the members without the one that is replaced
     */
    public static Optional<String> urlProblem(List<String> peerUrls, List<Member> staying) {
        if (peerUrls.isEmpty()) {
            return Optional.of("the peer URL is missing");
        }
        for (String url : peerUrls) {
            if (HostPort.addressIn(url).isEmpty()) {
                return Optional.of("the peer URL '" + url + "' is invalid: write it as in http://10.0.0.4:2380");
            }
            HostPort address = HostPort.parse(url);
            for (Member member : staying) {
                for (String known : member.getPeerURLsList()) {
                    if (HostPort.addressIn(known).equals(HostPort.addressIn(url))) {
                        return Optional.of("the peer URL '" + url + "' belongs to another member");
                    }
                    if (HostPort.addressIn(known).isPresent()
                            && HostPort.parse(known).isSecure() != address.isSecure()) {
                        return Optional.of("the peer URL '" + url + "' has another scheme than " + known);
                    }
                }
            }
        }
        return Optional.empty();
    }

    /** Returns why too few of the voters that stay are running for one more to be added; empty if enough are. */
    public static Optional<String> quorumProblem(long running, long voters) {
        long needed = voters == 1 ? 1 : (voters + 1) / 2 + 1;
        return running >= needed
                ? Optional.empty()
                : Optional.of(running + " other voting members are reachable and have a leader, but " + needed
                        + " are needed for a quorum until the new member starts");
    }
}
