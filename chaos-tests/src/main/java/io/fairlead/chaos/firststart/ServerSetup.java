package io.fairlead.chaos.firststart;

import static io.fairlead.server.bootstrap.entry.EntryOptions.Source.BACKUP;
import static io.fairlead.server.bootstrap.entry.EntryOptions.Source.NOTHING;
import static io.fairlead.server.bootstrap.entry.EntryOptions.Source.ROOT_PASSWORD;

import io.fairlead.server.ClusterMember;
import io.fairlead.server.bootstrap.entry.EntryOptions;
import io.fairlead.server.bootstrap.entry.EntryOptions.Source;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The options with which the servers always start. Only their URLs change, when addresses are exchanged.
 *
 * @param joining the set of members with {@code --initial-cluster-state existing}
 * @param guarded the set of members that keep backups, and refuse to create an empty cluster beside them
 */
record ServerSetup(String name, Origin origin, List<Source> sources, int joining, int guarded) {
    static final long CLUSTER_ID = 100;
    static final long RESTORED_CLUSTER_ID = 200;

    private static final List<Source> PLAIN = List.of(NOTHING, NOTHING, NOTHING);
    private static final List<Source> PASSWORD = List.of(ROOT_PASSWORD, ROOT_PASSWORD, ROOT_PASSWORD);

    static final List<ServerSetup> ALL = List.of(
            new ServerSetup("server-plain", Origin.EMPTY, PLAIN, 0, 0),
            new ServerSetup("server-existing", Origin.EMPTY, PLAIN, 0b100, 0),
            new ServerSetup("server-guarded", Origin.EMPTY, PLAIN, 0, 0b001),
            new ServerSetup("server-password", Origin.EMPTY, PASSWORD, 0, 0b001),
            new ServerSetup("server-backup", Origin.EMPTY, List.of(BACKUP, BACKUP, BACKUP), 0, 0b111),
            new ServerSetup("server-one-password", Origin.EMPTY, List.of(ROOT_PASSWORD, NOTHING, NOTHING), 0, 0),
            new ServerSetup("server-one-backup", Origin.EMPTY, List.of(BACKUP, ROOT_PASSWORD, ROOT_PASSWORD), 0, 0),
            new ServerSetup("server-restored", Origin.RESTORED, PLAIN, 0, 0),
            new ServerSetup("server-grown", Origin.GROWN, PLAIN, 0b010, 0),
            new ServerSetup("server-grown-guarded", Origin.GROWN, PLAIN, 0b110, 0b111));

    /** What the disks start with. */
    enum Origin {
        EMPTY,
        /** The operator has restored a backup into each directory. */
        RESTORED,
        /** Member 0 lists only itself. Member 1 has joined it, and member 2 has been added but has never run. */
        GROWN
    }

    static String urlOf(int address) {
        return "http://host" + address + ":2380";
    }

    /** As in etcd, the ID depends on the URL and not on the name. */
    static long idAt(int address) {
        return address + 1L;
    }

    boolean isAlone(int member) {
        return origin == Origin.GROWN && member == 0;
    }

    /** Whether the options of all members allow the same new cluster. */
    boolean isConsistent() {
        return sources.stream().distinct().count() == 1;
    }

    /** Returns the options as they are before the files of an initial store are read. */
    EntryOptions options(int member, List<Integer> addresses, boolean hasBackups) {
        List<ClusterMember> all = IntStream.range(0, Model.SIZE)
                .mapToObj(i -> new ClusterMember("m" + i, List.of(urlOf(addresses.get(i))), idAt(addresses.get(i))))
                .toList();
        ClusterMember self = all.get(member);
        return new EntryOptions(
                self,
                all.stream()
                        .filter(each -> !each.equals(self) && !isAlone(member))
                        .toList(),
                isAlone(member) ? CLUSTER_ID + self.id() : CLUSTER_ID,
                Model.has(joining, member),
                sources.get(member),
                Optional.empty(),
                hasBackups ? Optional.of("there are backups") : Optional.empty());
    }

    EntryOptions.Seed seed(int member) {
        Source source = sources.get(member);
        return new EntryOptions.Seed(source == BACKUP ? RESTORED_CLUSTER_ID : CLUSTER_ID, source.name());
    }
}
