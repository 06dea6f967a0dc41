package io.fairlead.kv.table;

import io.fairlead.kv.proto.Member;
import java.util.List;

/**
 * An immutable list of the attributes that members have published.
 *
 * @param members each member's ID, name and client URLs, ordered by ID
 */
public record NamedMembers(List<Member> members) {}
