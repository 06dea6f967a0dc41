package io.fairlead.bench.http2;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LeaderProbeTest {
    @ParameterizedTest
    @CsvSource({"5,5,true", "5,6,false", "0,0,false", "-7736921853545391279,-7736921853545391279,true"})
    void member_is_leader_if_its_id_equals_leader_id(long member, long leader, boolean leads) throws IOException {
        ProtoWriter header =
                new ProtoWriter().writeNumber(1, 99).writeNumber(2, member).writeNumber(3, 12);
        ProtoWriter status = new ProtoWriter()
                .writeMessage(1, header)
                .writeBytes(2, new byte[] {'3', '.', '6'})
                .writeNumber(3, 20480)
                .writeNumber(4, leader)
                .writeNumber(5, 8);

        assertThat(LeaderProbe.isLeaderStatus(Unpooled.wrappedBuffer(status.toByteArray())))
                .isEqualTo(leads);
    }
}
