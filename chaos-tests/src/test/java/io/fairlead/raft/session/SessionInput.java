package io.fairlead.raft.session;

import io.fairlead.chaos.input.Decoder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;

/** Fuzz targets for the session data in logs and snapshots. */
public final class SessionInput {
    private static final SessionTableCodec<String> FORMAT = new SessionTableCodec<>(ResultCodec.STRING);

    private SessionInput() {}

    /** Returns fuzz targets for session commands and the session table. */
    public static List<Decoder> decoders() throws IOException {
        ByteBuffer command = ByteBuffer.wrap(new byte[] {1, 2, 3});
        return List.of(
                new Decoder(
                        "sessions: commands",
                        Stream.of(
                                        new SessionRequest.Plain(command),
                                        new SessionRequest.Open(9, 1_000, 10, 100),
                                        new SessionRequest.Execute(9, 2, 1, command),
                                        new SessionRequest.KeepAlive(9, 2),
                                        new SessionRequest.Close(9),
                                        new SessionRequest.Clock(3, 1_000))
                                .map(request -> toByteArray(request.encode()))
                                .toList(),
                        IllegalArgumentException.class,
                        input -> toByteArray(
                                SessionRequest.decode(ByteBuffer.wrap(input)).encode())),
                new Decoder("sessions: a table", List.of(sampleTable()), IOException.class, input -> {
                    SessionTable<String> table = emptyTable();
                    FORMAT.readTable(table, SessionTableCodec.asDataInput(input));
                    return SessionTableCodec.toBytes(out -> FORMAT.writeTable(table, out));
                }));
    }

    private static byte[] toByteArray(ByteBuffer encoded) {
        byte[] bytes = new byte[encoded.remaining()];
        encoded.get(bytes);
        return bytes;
    }

    private static SessionTable<String> emptyTable() {
        return new SessionTable<>(new SessionRowStore<>(FORMAT));
    }

    private static byte[] sampleTable() {
        SessionTable<String> table = emptyTable();
        for (long id = 1; id < 4; id++) {
            SessionRecord<String> session = new SessionRecord<>(id, 1_000, 10, 1, 5, id);
            session.cacheResult(new CachedResult<>(1, "one"));
            session.cacheResult(new CachedResult<>(2, "two"));
            table.add(session);
        }
        return SessionTableCodec.toBytes(out -> FORMAT.writeTable(table, out));
    }
}
