package io.fairlead.server.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fairlead.kv.KvCommand;
import io.fairlead.kv.KvResult;
import io.fairlead.kv.auth.Need;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.server.embedded.EmbeddedKv;
import io.fairlead.server.embedded.KvCluster;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;

@KvCluster
class IndexAdmissionTest {
    @Test
    void member_grants_one_lease_per_512_bytes_of_heap(EmbeddedKv kv) {
        Replica replica = kv.members().get(0).server().replica();
        IndexAdmission admission = replica.read(
                        Caller.SERVER,
                        Need.NOTHING,
                        Replica.Freshness.LOCAL,
                        Replica.Length.SHORT,
                        store -> new IndexAdmission(replica.indexes(), store, 1024, System::nanoTime))
                .toCompletableFuture()
                .join();
        LongFunction<KvResult> grant = id -> {
            LeaseGrantRequest request =
                    LeaseGrantRequest.newBuilder().setID(id).setTTL(600).build();
            admission.admit(request, new CompletableFuture<>());
            return replica.write(Caller.SERVER, KvCommand.Kind.LEASE_GRANT, request)
                    .toCompletableFuture()
                    .join();
        };

        assertThat(grant.apply(1).isError()).isFalse();
        assertThat(grant.apply(2).isError()).isFalse();
        assertThatThrownBy(() -> grant.apply(3)).hasMessageContainingAll("store_leases_in_heap", "-Xmx");
    }
}
