package io.fairlead.kv.table;

import com.google.protobuf.InvalidProtocolBufferException;
import io.fairlead.kv.proto.Member;
import io.fairlead.kv.proto.MemberListResponse;
import io.fairlead.kv.proto.PublishMemberRequest;
import io.fairlead.kv.rocks.BatchBuffer;
import io.fairlead.kv.rocks.Family;
import io.fairlead.kv.rocks.KvDatabase;
import io.fairlead.kv.rocks.StorageException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Stores the names and client URLs that members publish, in memory and as one record. Membership itself is defined by
 * the Raft configuration.
 *
 * <p><b>Threads:</b> the applier thread only.
 */
public final class MemberTable {
    private static final byte[] KEY = "members".getBytes(StandardCharsets.US_ASCII);

    private final BatchBuffer batch;
    private final List<PublishMemberRequest> published = new ArrayList<>();
    private NamedMembers named;

    /** Loads the published member attributes from the database. Changes are written to {@code batch}. */
    public MemberTable(KvDatabase db, BatchBuffer batch) {
        this.batch = batch;
        byte[] record = db.get(Family.META, KEY);
        try {
            named = new NamedMembers(
                    record == null
                            ? List.of()
                            : MemberListResponse.parseFrom(record).getMembersList());
        } catch (InvalidProtocolBufferException e) {
            throw new StorageException("cannot parse the stored member list: " + e.getMessage());
        }
    }

    /** Returns an immutable list of the attributes that members have published. */
    public NamedMembers publishedMembers() {
        return named;
    }

    /** Stores a member's attributes. An empty name deletes the member's record. */
    public void storeAttributes(PublishMemberRequest request) {
        Member attributes = request.getMember();
        List<Member> members = new ArrayList<>(named.members());
        members.removeIf(member -> member.getID() == attributes.getID());
        if (!attributes.getName().isEmpty()) {
            members.add(attributes);
        }
        members.sort(Comparator.comparing(Member::getID, Long::compareUnsigned));
        named = new NamedMembers(List.copyOf(members));
        published.add(request);
        batch.put(
                Family.META,
                KEY,
                MemberListResponse.newBuilder().addAllMembers(members).build().toByteArray());
    }

    /** Returns and clears the publish requests that were applied since the last call. */
    public List<PublishMemberRequest> takePublishRequests() {
        if (published.isEmpty()) {
            return List.of();
        }
        List<PublishMemberRequest> taken = List.copyOf(published);
        published.clear();
        return taken;
    }
}
