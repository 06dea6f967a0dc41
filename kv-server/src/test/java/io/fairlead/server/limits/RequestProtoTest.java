package io.fairlead.server.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.fairlead.kv.proto.PutRequest;
import io.fairlead.kv.proto.RequestOp;
import io.fairlead.kv.proto.TxnRequest;
import java.util.Collections;
import org.junit.jupiter.api.Test;

class RequestProtoTest {
    private static TxnRequest parseTxnWithFieldLimit(byte[] bytes) throws InvalidProtocolBufferException {
        return RequestProto.parse(TxnRequest.getDefaultInstance(), bytes, 0, bytes.length, 100);
    }

    private static TxnRequest nestedTxn(int count, TxnRequest inner) {
        return TxnRequest.newBuilder()
                .addAllSuccess(Collections.nCopies(
                        count, RequestOp.newBuilder().setRequestTxn(inner).build()))
                .build();
    }

    @Test
    void fields_are_counted_at_all_levels() throws Exception {
        TxnRequest allowed = nestedTxn(5, nestedTxn(9, TxnRequest.getDefaultInstance()));
        assertThat(parseTxnWithFieldLimit(allowed.toByteArray())).isEqualTo(allowed);

        assertThatThrownBy(() -> parseTxnWithFieldLimit(nestedTxn(5, nestedTxn(10, TxnRequest.getDefaultInstance()))
                        .toByteArray()))
                .isInstanceOf(LimitExceededException.class)
                .hasMessageContaining("protobuf_fields");
    }

    @Test
    void bytes_value_counts_as_one_field_regardless_of_content() throws Exception {
        ByteString value = nestedTxn(1000, TxnRequest.getDefaultInstance()).toByteString();
        TxnRequest put = TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder().setValue(value)))
                .build();

        assertThat(parseTxnWithFieldLimit(put.toByteArray())).isEqualTo(put);
    }

    @Test
    void unknown_fields_are_not_kept() throws Exception {
        assertThat(parseTxnWithFieldLimit(new byte[] {15 << 3, 1}).getSerializedSize())
                .isZero();
    }
}
