package io.fairlead.kv.mvcc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.fairlead.kv.BufferLayout;
import io.fairlead.kv.proto.KeyValue;
import io.fairlead.kv.proto.RangeResponse;
import io.fairlead.kv.wire.ProtoWriter;
import java.nio.ByteBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Stored versions are parsed in place, between a record's header and its trailer. */
class StoredVersionOffsetTest {
    @ParameterizedTest
    @ValueSource(strings = {"", "value"})
    void version_inside_a_larger_array_exposes_only_its_own_bytes(String value) {
        KeyValue expected = KeyValue.newBuilder()
                .setKey(ByteString.copyFromUtf8("key"))
                .setValue(ByteString.copyFromUtf8(value))
                .setCreateRevision(2)
                .setModRevision(3)
                .setVersion(4)
                .setLease(5)
                .build();
        KeyValue withoutValue = expected.toBuilder().clearValue().build();
        ByteBuffer buffer = BufferLayout.NONZERO_POSITION.copyOf(ByteBuffer.wrap(expected.toByteArray()));
        StoredVersion version = new StoredVersion();

        version.parseFrom(buffer.array(), buffer.arrayOffset() + buffer.position(), buffer.remaining(), 0, false);

        assertThat(version.toMessage()).isEqualTo(expected);
        assertThat(version.toBytes()).isEqualTo(expected.toByteArray());
        assertThat(version.serializedSize(false)).isEqualTo(withoutValue.getSerializedSize());
        assertThat(version.compareKey(expected.getKey().toByteArray())).isZero();
        assertThat(version.compareValue(expected.getValue().toByteArray())).isZero();
        ProtoWriter out = new ProtoWriter(0);
        version.writeTo(out, RangeResponse.KVS_FIELD_NUMBER, true);
        version.writeTo(out, RangeResponse.KVS_FIELD_NUMBER, false);
        assertThat(out.finish())
                .isEqualTo(RangeResponse.newBuilder()
                        .addKvs(expected)
                        .addKvs(withoutValue)
                        .build()
                        .toByteArray());
    }
}
