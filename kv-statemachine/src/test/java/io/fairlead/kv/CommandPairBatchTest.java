package io.fairlead.kv;

import static io.fairlead.kv.TestStore.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.MessageLite;
import io.fairlead.kv.KvCommand.Kind;
import io.fairlead.kv.KvCommand.Origin;
import io.fairlead.kv.proto.AtomicWriteRequest;
import io.fairlead.kv.proto.ChangeAuthRequest;
import io.fairlead.kv.proto.CheckpointLeasesRequest;
import io.fairlead.kv.proto.Compare;
import io.fairlead.kv.proto.DeleteRangeRequest;
import io.fairlead.kv.proto.ExpireLeasesRequest;
import io.fairlead.kv.proto.LeaseCheckpoint;
import io.fairlead.kv.proto.LeaseGrantRequest;
import io.fairlead.kv.proto.LeaseRevokeRequest;
import io.fairlead.kv.proto.Permission;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RaiseFeatureLevelRequest;
import io.fairlead.kv.proto.RangeRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.raft.spi.Command;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A command must see the changes of the previous command in its batch, which are not yet written to RocksDB. Each pair
 * of commands gets its own keys, leases, user and limits, so that quota usage is first computed in the middle of a
 * batch.
 */
@Tag("extended")
class CommandPairBatchTest {
    private long index;

    private record Request(Kind kind, MessageLite.Builder message, Origin origin) {
        Request(Kind kind, MessageLite.Builder message) {
            this(kind, message, Origin.NONE);
        }
    }

    @Test
    void every_pair_of_commands_has_the_same_effect_in_one_batch_as_in_two(@TempDir Path directory) {
        try (TestStore separate = new TestStore(directory.resolve("separate"));
                TestStore batched = new TestStore(directory.resolve("batched"))) {
            List<TestStore> members = List.of(separate, batched);
            applySetup(
                    members,
                    List.of(new Request(
                            Kind.RAISE_FEATURE_LEVEL,
                            RaiseFeatureLevelRequest.newBuilder().setLevel(FeatureLevel.SUPPORTED))));
            applySetup(members, createUserRequests("root", "any"));
            applySetup(
                    members,
                    List.of(authChangeRequest(
                            change -> change.getEnableBuilder().setTokenKey(bytes("key")))));
            int count = new Fixture(0).candidateRequests(0).size();
            for (int pair = 0; pair < count * count; pair++) {
                Fixture fixture = new Fixture(pair);
                applySetup(members, fixture.setupRequests());
                List<Request> candidates =
                        fixture.candidateRequests(separate.store().currentRevision());
                List<Request> requests = List.of(candidates.get(pair / count), candidates.get(pair % count));
                List<Command> commands = toCommands(requests);

                List<KvResult> expected =
                        commands.stream().map(separate.stateMachine()::apply).toList();
                List<KvResult> actual = batched.applyAll(commands);

                assertThat(fixture.readOutcome(batched, actual))
                        .as("%s", requests)
                        .isEqualTo(fixture.readOutcome(separate, expected));
            }
            assertThat(batched.store().hash()).isEqualTo(separate.store().hash());
        }
    }

    /**
     * Two leases with one key each, and a user who may write only the first key. The user and the prefix are at their
     * limits.
     */
    private static final class Fixture {
        private final String prefix;
        private final Origin user;
        private final long firstLease;
        private final long secondLease;
        private final long unusedLease;

        Fixture(int number) {
            prefix = "pair" + number + "/";
            user = new Origin(0, 0, "user" + number, 1);
            firstLease = 3L * number + 1;
            secondLease = firstLease + 1;
            unusedLease = firstLease + 2;
        }

        List<Request> setupRequests() {
            List<Request> requests = new ArrayList<>(createUserRequests(user.user(), prefix + "a"));
            requests.addAll(List.of(
                    leaseGrantRequest(firstLease),
                    leaseGrantRequest(secondLease),
                    putKeyRequest("a", firstLease),
                    putKeyRequest("b", secondLease),
                    putLimitRequest("user/" + user.user(), "leases=2"),
                    putLimitRequest("prefix/" + prefix, "keys=2")));
            return requests;
        }

        List<Request> candidateRequests(long revision) {
            List<Long> bothLeases = List.of(firstLease, secondLease);
            RangeRequest.Builder range =
                    RangeRequest.newBuilder().setKey(bytes(prefix)).setRangeEnd(bytes(prefix + "z"));
            RequestOp readLatest = RequestOp.newBuilder()
                    .setRequestRange(range.clone().setLimit(1))
                    .build();
            RequestOp readAtRevision = RequestOp.newBuilder()
                    .setRequestRange(range.setRevision(revision + 1))
                    .build();
            Compare alwaysFalse =
                    Compare.newBuilder().setKey(bytes("missing")).setVersion(1).build();
            return List.of(
                    putKeyRequest("a", 0),
                    putKeyRequest("b", 0),
                    putKeyRequest("a", secondLease),
                    putKeyRequest("b", firstLease),
                    putKeyRequest("c", firstLease),
                    putLimitRequest("prefix/" + prefix, "keys=3"),
                    leaseGrantRequest(firstLease),
                    leaseGrantRequest(unusedLease),
                    new Request(
                            Kind.DELETE_RANGE,
                            DeleteRangeRequest.newBuilder()
                                    .setKey(bytes(prefix + "b"))
                                    .setPrevKv(true)),
                    new Request(
                            Kind.LEASE_REVOKE, LeaseRevokeRequest.newBuilder().setID(firstLease), user),
                    new Request(
                            Kind.LEASE_REVOKE, LeaseRevokeRequest.newBuilder().setID(secondLease), user),
                    new Request(
                            Kind.LEASE_EXPIRE,
                            ExpireLeasesRequest.newBuilder().setTerm(1).addAllIDs(bothLeases)),
                    new Request(
                            Kind.LEASE_CHECKPOINT,
                            CheckpointLeasesRequest.newBuilder()
                                    .setTerm(1)
                                    .addCheckpoints(LeaseCheckpoint.newBuilder()
                                            .setID(firstLease)
                                            .setRemainingTTL(5))),
                    new Request(
                            Kind.ATOMIC_WRITE,
                            AtomicWriteRequest.newBuilder()
                                    .addRevokes(firstLease)
                                    .addRevokes(unusedLease)),
                    new Request(
                            Kind.ATOMIC_WRITE,
                            AtomicWriteRequest.newBuilder()
                                    .addRevokes(unusedLease)
                                    .addRevokes(secondLease)),
                    new Request(Kind.TXN, TxnRequest.newBuilder().addSuccess(readLatest)),
                    new Request(
                            Kind.TXN,
                            TxnRequest.newBuilder().addCompare(alwaysFalse).addFailure(readAtRevision)),
                    new Request(
                            Kind.TXN,
                            TxnRequest.newBuilder()
                                    .addSuccess(RequestOp.newBuilder()
                                            .setRequestTxn(
                                                    TxnRequest.newBuilder().addSuccess(readAtRevision)))));
        }

        List<Object> readOutcome(TestStore member, List<KvResult> results) {
            List<Object> outcome = new ArrayList<>();
            results.forEach(result -> outcome.add(result + " " + Arrays.toString(result.body())));
            member.store().scan(KeyRange.ofPrefix(bytes(prefix).toByteArray()), 0, outcome::add);
            member.store().leases(firstLease, outcome::add);
            return outcome;
        }

        private Request putKeyRequest(String name, long lease) {
            return new Request(
                    Kind.PUT,
                    PutRequest.newBuilder()
                            .setKey(bytes(prefix + name))
                            .setLease(lease)
                            .setPrevKv(true));
        }

        private Request leaseGrantRequest(long id) {
            return new Request(
                    Kind.LEASE_GRANT, LeaseGrantRequest.newBuilder().setID(id).setTTL(60), user);
        }
    }

    private static Request putLimitRequest(String scope, String limit) {
        return new Request(
                Kind.PUT,
                PutRequest.newBuilder().setKey(bytes("@sys/limits/" + scope)).setValue(bytes(limit)));
    }

    private static List<Request> createUserRequests(String name, String writableKey) {
        Permission permission = Permission.newBuilder()
                .setKey(bytes(writableKey))
                .setPermType(Permission.Type.WRITE)
                .build();
        return List.of(
                authChangeRequest(change -> change.getAddUserBuilder().setName(name)),
                authChangeRequest(change -> change.getAddRoleBuilder().setName(name)),
                authChangeRequest(
                        change -> change.getGrantRoleBuilder().setUser(name).setRole(name)),
                authChangeRequest(change ->
                        change.getGrantPermissionBuilder().setName(name).setPerm(permission)));
    }

    private static Request authChangeRequest(Consumer<ChangeAuthRequest.Builder> configure) {
        ChangeAuthRequest.Builder change = ChangeAuthRequest.newBuilder();
        configure.accept(change);
        return new Request(Kind.AUTH, change);
    }

    private void applySetup(List<TestStore> members, List<Request> requests) {
        List<Command> commands = toCommands(requests);
        members.forEach(member -> assertThat(member.applyAll(commands)).noneMatch(KvResult::isError));
    }

    private List<Command> toCommands(List<Request> requests) {
        List<Command> commands = new ArrayList<>();
        for (Request request : requests) {
            index++;
            commands.add(new Command(
                    index,
                    1,
                    KvCommand.encode(
                            request.kind(), request.origin(), request.message().build()),
                    true));
        }
        return commands;
    }
}
