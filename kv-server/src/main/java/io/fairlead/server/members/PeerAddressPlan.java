package io.fairlead.server.members;

import io.fairlead.server.HostPort;
import io.fairlead.server.tls.TlsPort;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Finds out which recorded peer addresses must be corrected. A member has moved if it responds at the address that it
 * advertises, and not at the recorded one. Its own word is needed, because stale DNS records can exchange members too.
 *
 * <p>An operator may record an address before the member moves there. A member is therefore corrected only if the
 * recorded addresses confuse it with another member, or if the caller knows that its record is outdated.
 *
 * <p><b>Threads:</b> one. An instance remembers the responses, and serves for one decision.
 */
public final class PeerAddressPlan {
    /** The peer endpoint that returns an {@link Occupant}. */
    public static final String PATH = "/fairlead/peer-address";

    private final Map<Long, String> recorded;
    private final Function<String, Optional<Occupant>> probe;
    private final Map<String, Optional<Occupant>> responses = new HashMap<>();

    /** The member that responds at an address, and the address that it advertises. */
    public record Occupant(long member, String advertised) {
        /** Returns the response of {@link PeerAddressPlan#PATH}. */
        public String encode() {
            return Long.toUnsignedString(member) + " " + advertised;
        }

        /** Queries an address. Returns empty if nothing responds there, or an earlier release does. Blocks. */
        public static Optional<Occupant> at(String address, Optional<TlsPort> tls) {
            try {
                String[] words = PeerResponse.fetch(HostPort.urlsOf(address, tls.isPresent()), PATH, tls)
                        .body()
                        .split(" ", 2);
                return words.length == 2
                        ? Optional.of(new Occupant(Long.parseUnsignedLong(words[0]), words[1]))
                        : Optional.empty();
            } catch (IOException | IllegalArgumentException e) {
                return Optional.empty();
            }
        }
    }

    /** Creates a plan for the addresses in the membership, by member ID. */
    public PeerAddressPlan(Map<Long, String> recorded, Function<String, Optional<Occupant>> probe) {
        this.recorded = recorded;
        this.probe = probe;
    }

    /** Whether every member responds at its recorded address. */
    public boolean isSettled() {
        return recorded.entrySet().stream().allMatch(member -> respondsAt(member.getKey(), member.getValue()));
    }

    /**
     * Returns the new addresses by member ID. None of them is shared with another member afterward.
     *
     * @param hints where members may be, in addition to the recorded addresses
     * @param outdated the members whose records may be corrected even if they concern no other member
     */
    public Map<Long, String> corrections(Collection<String> hints, Collection<Long> outdated) {
        Map<Long, String> moves = new TreeMap<>();
        recorded.forEach((member, address) -> {
            if (!respondsAt(member, address)) {
                boolean mayMove = outdated.contains(member)
                        || occupantOf(address)
                                .filter(other -> recorded.containsKey(other.member()))
                                .isPresent();
                find(member, recorded.values())
                        .or(() -> mayMove ? find(member, hints) : Optional.empty())
                        .ifPresent(found -> moves.put(member, found));
            }
        });
        // A member waits for an address whose holder has not been found, and so may keep a third member waiting.
        while (true) {
            Map<Long, String> after = new HashMap<>(recorded);
            after.putAll(moves);
            if (!moves.entrySet().removeIf(move -> isHeldByAnother(move.getKey(), move.getValue(), after))) {
                return moves;
            }
        }
    }

    private Optional<String> find(long member, Collection<String> candidates) {
        return candidates.stream()
                .map(this::occupantOf)
                .flatMap(Optional::stream)
                .filter(occupant -> occupant.member() == member && respondsAt(member, occupant.advertised()))
                .map(Occupant::advertised)
                .findFirst();
    }

    private static boolean isHeldByAnother(long member, String address, Map<Long, String> addresses) {
        return addresses.entrySet().stream()
                .anyMatch(other ->
                        other.getKey() != member && !Collections.disjoint(parts(other.getValue()), parts(address)));
    }

    private static List<String> parts(String address) {
        return List.of(address.split(",", -1));
    }

    private boolean respondsAt(long member, String address) {
        return occupantOf(address)
                .filter(occupant -> occupant.member() == member)
                .isPresent();
    }

    private Optional<Occupant> occupantOf(String address) {
        return responses.computeIfAbsent(address, probe);
    }
}
