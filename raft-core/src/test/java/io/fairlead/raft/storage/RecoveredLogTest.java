package io.fairlead.raft.storage;

import static io.fairlead.raft.storage.Writes.entry;
import static io.fairlead.raft.storage.Writes.writeOfEntries;
import static org.assertj.core.api.Assertions.assertThat;

import io.fairlead.raft.message.Configuration;
import io.fairlead.raft.message.Entry;
import io.fairlead.raft.message.EntryId;
import io.fairlead.raft.message.EntryKind;
import io.fairlead.raft.message.Member;
import io.fairlead.raft.spi.LogStore.ConfigurationEntry;
import io.fairlead.raft.spi.LogStore.Recovered;
import io.fairlead.raft.spi.LogStore.Write;
import io.fairlead.raft.spi.Stores.LogSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the terms and configurations that a member recovers from its log at startup. */
class RecoveredLogTest {
    private static final LogSettings SETTINGS = new LogSettings(4096, 1 << 20, 1, 1, 2, 7);

    private final PowerLossDisk disk = new PowerLossDisk();
    private SegmentedLog log = openLog();

    private SegmentedLog openLog() {
        try {
            return SegmentedLog.open(disk, "log", SETTINGS);
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    private static Configuration singleVoterConfiguration(long id) {
        return Configuration.ofVoters(List.of(Member.of(id, "host:" + id)));
    }

    private static Entry configurationEntry(long term, long index, long voter) {
        return Entry.proposal(
                        EntryKind.CONFIGURATION,
                        1,
                        index,
                        ByteBuffer.wrap(singleVoterConfiguration(voter).encode()))
                .stamp(term, index);
    }

    private Recovered reopenAndRecoverLog() throws IOException {
        log.close();
        log = openLog();
        return log.recovered();
    }

    @Test
    void truncation_and_reset_remove_configurations_of_removed_entries() throws IOException {
        log.append(writeOfEntries(
                entry(1, 1, 1), configurationEntry(1, 2, 7), entry(1, 3, 1), configurationEntry(2, 4, 8)));
        ConfigurationEntry first = new ConfigurationEntry(new EntryId(1, 2), singleVoterConfiguration(7));
        ConfigurationEntry second = new ConfigurationEntry(new EntryId(2, 4), singleVoterConfiguration(8));
        assertThat(reopenAndRecoverLog().configurations()).containsExactly(first, second);

        log.append(new Write(null, 5, List.of(), null));
        assertThat(reopenAndRecoverLog().configurations()).containsExactly(first, second);
        log.append(new Write(null, 4, List.of(entry(3, 4, 1)), null));
        assertThat(reopenAndRecoverLog().configurations()).containsExactly(first);
        assertThat(reopenAndRecoverLog().terms()).containsExactly(new EntryId(1, 1), new EntryId(3, 4));

        log.append(new Write(new EntryId(4, 10), 0, List.of(configurationEntry(4, 11, 9)), null));
        assertThat(reopenAndRecoverLog().configurations())
                .as("behind a snapshot")
                .containsExactly(new ConfigurationEntry(new EntryId(4, 11), singleVoterConfiguration(9)));
        assertThat(reopenAndRecoverLog().terms()).containsExactly(new EntryId(4, 11));
    }

    @Test
    void last_entry_has_correct_term_after_any_truncation() throws IOException {
        List<Entry> all = new ArrayList<>();
        long[] terms = {1, 1, 2, 2, 2, 5, 6, 6};
        for (long term : terms) {
            all.add(entry(term, all.size() + 1L, 1));
        }
        for (int from = terms.length + 1; from > 1; from--) {
            disk.wipe();
            log = openLog();
            log.append(new Write(null, 0, all, null));
            log.append(new Write(null, from, List.of(), null));
            assertThat(reopenAndRecoverLog().last()).isEqualTo(new EntryId(terms[from - 2], from - 1));
            log.append(writeOfEntries(entry(terms[from - 2], from, 1)));
        }
        log.append(new Write(null, 1, List.of(), null));
        assertThat(reopenAndRecoverLog().last()).isEqualTo(EntryId.ZERO);
        assertThat(reopenAndRecoverLog().terms()).isEmpty();
    }

    @Test
    void terms_and_configurations_before_log_start_are_discarded() throws IOException {
        log.append(writeOfEntries(configurationEntry(1, 1, 7), entry(1, 2, 3000)));
        log.append(writeOfEntries(entry(2, 3, 3000)));
        log.append(new Write(null, 2, List.of(entry(3, 2, 3000)), null));
        log.append(writeOfEntries(configurationEntry(4, 3, 8), entry(4, 4, 3000)));
        log.sync();
        disk.delete("log/0000000000000001.log");

        Recovered found = reopenAndRecoverLog();
        assertThat(found.corruption()).isNull();
        assertThat(found.beforeFirst()).isEqualTo(new EntryId(3, 2));
        assertThat(found.terms()).containsExactly(new EntryId(4, 3));
        assertThat(found.configurations())
                .containsExactly(new ConfigurationEntry(new EntryId(4, 3), singleVoterConfiguration(8)));
    }

    @Test
    void snapshot_reset_combined_with_truncation_drops_all_old_entries() throws IOException {
        log.append(writeOfEntries(entry(1, 1, 10), entry(1, 2, 10)));
        log.append(new Write(new EntryId(3, 10), 11, List.of(entry(4, 11, 10)), null));
        log.sync();
        assertThat(log.read(1, 3, 1 << 20)).isEmpty();
        assertThat(reopenAndRecoverLog().tail()).extracting(Entry::id).containsExactly(new EntryId(4, 11));
    }

    @Test
    void truncated_configuration_is_not_recovered_after_interrupted_compaction() throws IOException {
        log.append(writeOfEntries(entry(1, 1, 1), entry(1, 2, 3000)));
        log.append(writeOfEntries(configurationEntry(1, 3, 7), entry(1, 4, 3000)));
        log.append(new Write(null, 2, List.of(entry(2, 2, 1)), null));
        log.append(writeOfEntries(entry(2, 3, 3000)));
        log.sync();
        disk.delete("log/0000000000000001.log");

        Recovered found = reopenAndRecoverLog();
        assertThat(found.beforeFirst()).isEqualTo(new EntryId(2, 2));
        assertThat(found.configurations()).isEmpty();
    }
}
