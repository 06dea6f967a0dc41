package io.fairlead.raft.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.core.RestoredState.ConfigurationAt;
import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.Member;
import java.io.IOException;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class NewestConfigurationStoreTest {
    private static final ConfigurationAt SINGLE_VOTER = newConfigurationAt(0, 0, 1);
    private static final ConfigurationAt THREE = newConfigurationAt(2, 9, 3);

    private final MemoryDisk disk = new MemoryDisk();

    private static ConfigurationAt newConfigurationAt(long term, long index, long voters) {
        List<Member> members = LongStream.rangeClosed(1, voters)
                .mapToObj(id -> Member.of(id, "n" + id + ":1"))
                .toList();
        return new ConfigurationAt(new EntryId(term, index), Configuration.ofVoters(members));
    }

    private NewestConfigurationStore reopenStore() throws IOException {
        return NewestConfigurationStore.open(disk, "raft");
    }

    @Test
    void newest_configuration_survives_a_restart() throws IOException {
        assertThat(reopenStore().pickNewer(SINGLE_VOTER)).isEqualTo(SINGLE_VOTER);
        reopenStore().storeIfNewer(THREE);
        assertThat(reopenStore().pickNewer(SINGLE_VOTER)).isEqualTo(THREE);
        assertThat(reopenStore().pickNewer(newConfigurationAt(3, 7, 5)))
                .as("a newer configuration in the log takes precedence")
                .isEqualTo(newConfigurationAt(3, 7, 5));
    }

    @Test
    void older_configurations_replayed_during_repair_do_not_replace_the_newest() throws IOException {
        reopenStore().storeIfNewer(THREE);
        NewestConfigurationStore store = reopenStore();
        store.storeIfNewer(newConfigurationAt(1, 5, 1));
        store.storeIfNewer(newConfigurationAt(2, 8, 2));
        assertThat(reopenStore().pickNewer(SINGLE_VOTER)).isEqualTo(THREE);
        store.storeIfNewer(newConfigurationAt(3, 8, 4));
        assertThat(reopenStore().pickNewer(SINGLE_VOTER)).isEqualTo(newConfigurationAt(3, 8, 4));
    }
}
