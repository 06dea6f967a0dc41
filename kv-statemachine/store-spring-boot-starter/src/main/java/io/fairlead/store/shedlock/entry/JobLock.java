package io.fairlead.store.shedlock.entry;

import io.fairlead.store.Codec;
import io.fairlead.store.FairleadStore;
import io.fairlead.store.StoreMap;
import java.time.Instant;
import java.util.UUID;

/**
 * The last claim on a job. It is stored as text, so that kvctl can show it.
 *
 * @param until the time from which the lock is free
 * @param claimId identifies one request for the lock
 * @param instance the name of the process that made the request
 */
public record JobLock(Instant until, UUID claimId, String instance) {
    /** Returns the locks by the name of their job. */
    public static StoreMap<JobLock> mapOf(FairleadStore store) {
        return store.map("shedlock", Codec.of(JobLock::encode, JobLock::decode));
    }

    /** Returns whether a request that is made at this time finds the lock busy. */
    public boolean isHeldAt(Instant time) {
        return until.isAfter(time);
    }

    private byte[] encode() {
        return Codec.STRING.encode(until + " " + claimId + " " + instance);
    }

    private static JobLock decode(byte[] bytes) {
        String text = Codec.STRING.decode(bytes);
        String[] fields = text.split(" ", 3);
        if (fields.length != 3) {
            throw new IllegalArgumentException("the map \"shedlock\" has a value that is not a lock: " + text);
        }
        return new JobLock(Instant.parse(fields[0]), UUID.fromString(fields[1]), fields[2]);
    }
}
