package io.fairlead.store.spring;

import io.fairlead.store.Entry;
import io.fairlead.store.FairleadStore;
import io.fairlead.store.LockInfo;
import io.fairlead.store.StoreMap;
import io.fairlead.store.shedlock.entry.JobLock;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.annotation.DeleteOperation;
import org.springframework.boot.actuate.endpoint.annotation.Endpoint;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;

/** Lists the store's locks and those of ShedLock's jobs, and releases one. Exposing it allows only the listing. */
@Endpoint(id = "fairleadlocks", defaultAccess = Access.READ_ONLY)
final class LocksEndpoint {
    private final FairleadStore store;
    private final StoreMap<JobLock> jobs;

    LocksEndpoint(FairleadStore store) {
        this.store = store;
        this.jobs = JobLock.mapOf(store);
    }

    @ReadOperation
    public Map<String, List<Map<String, Object>>> list() {
        Instant now = Instant.now();
        return Map.of(
                "locks", store.locks().stream().map(LocksEndpoint::describeLock).toList(),
                "jobs",
                        jobs.list("").entries().stream()
                                .filter(job -> job.value().isHeldAt(now))
                                .map(LocksEndpoint::describeJob)
                                .toList());
    }

    /** The revision is that of the listed holder, so that a late or repeated request cannot release its successor. */
    @DeleteOperation
    public Map<String, Boolean> release(String name, long revision) {
        boolean released = store.lockInfo(name)
                .filter(lock -> lock.holder().revision() == revision)
                .map(store::forceUnlock)
                .or(() -> jobs.getEntry(name)
                        .filter(job -> job.revision() == revision)
                        .map(jobs::remove))
                .orElse(false);
        return Map.of("released", released);
    }

    private static Map<String, Object> describeLock(LockInfo lock) {
        return Map.of(
                "name", lock.name(),
                "holder", describeRequest(lock.holder()),
                "waiters",
                        lock.waiters().stream()
                                .map(LocksEndpoint::describeRequest)
                                .toList());
    }

    private static Map<String, Object> describeRequest(LockInfo.Request request) {
        Map<String, Object> fields =
                new TreeMap<>(Map.of("instance", request.instance(), "revision", request.revision()));
        request.requestedAt().ifPresent(time -> fields.put("requestedAt", time.toString()));
        return fields;
    }

    private static Map<String, Object> describeJob(Entry<JobLock> job) {
        return Map.of(
                "name", job.key(),
                "holder", Map.of("instance", job.value().instance(), "revision", job.revision()),
                "until", job.value().until().toString());
    }
}
