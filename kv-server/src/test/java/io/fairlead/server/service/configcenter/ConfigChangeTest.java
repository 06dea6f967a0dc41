package io.fairlead.server.service.configcenter;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.etcd.jetcd.api.TxnResponse;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import io.fairlead.server.HttpTester;
import io.fairlead.server.TestMember;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** Tests a configuration change that is part of a larger transaction. */
class ConfigChangeTest {
    private static final DocumentId ID = new DocumentId("public", "DEFAULT_GROUP", "release.yml");

    private static ConfigChange newPublishChange(String text) {
        return new EditContext(
                        ID,
                        null,
                        new EditContext.StoreState(0, 0, List.of()),
                        new Author("ann", "", "release 7"),
                        OptionalLong.empty(),
                        Map.of(),
                        OptionalLong.empty(),
                        true)
                .publish(ContentType.YAML, text);
    }

    /** Puts a key and publishes a document in one transaction. */
    private static TxnResponse putAndPublish(TestMember member, String key, ConfigChange change)
            throws InvalidProtocolBufferException {
        TxnRequest.Builder txn = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder().setKey(TestMember.utf8(key))));
        change.addTo(txn);
        return member.kvStub()
                .txn(io.etcd.jetcd.api.TxnRequest.parseFrom(txn.build().toByteArray()));
    }

    @Test
    void publication_is_atomic_with_the_rest_of_its_transaction() throws IOException {
        try (TestMember member = new TestMember()) {
            TxnResponse first = putAndPublish(member, "first", newPublishChange("a: 1\n"));
            assertThat(first.getSucceeded()).isTrue();
            assertThat(member.readKeysWithPrefix("first").getKvs(0).getModRevision())
                    .isEqualTo(member.readKeysWithPrefix("@sys/config/public/doc/")
                            .getKvs(0)
                            .getModRevision());

            TxnResponse second = putAndPublish(member, "second", newPublishChange("a: 2\n"));
            assertThat(second.getSucceeded()).isFalse();
            assertThat(member.readKeysWithPrefix("second").getKvsCount()).isZero();
            assertThat(new HttpTester(member.port())
                            .send("GET", "/config/v1/documents/release.yml")
                            .body())
                    .isEqualTo("a: 1\n");
        }
    }
}
