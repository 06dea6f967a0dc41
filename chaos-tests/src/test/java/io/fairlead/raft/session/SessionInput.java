package io.fairlead.raft.session;

import io.fairlead.chaos.input.Decoder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;

/** Fuzz targets for the session data in logs and snapshots. */
public final class SessionInput {
    private static final TableFormat<String> FORMAT = new TableFormat<>(ResultCodec.STRING);

    private SessionInput() {}

    /** Returns fuzz targets for session commands and the session table. */
    public static List<Decoder> decoders() throws IOException {
        ByteBuffer command = ByteBuffer.wrap(new byte[] {1, 2, 3});
        return List.of(
                new Decoder(
                        "sessions: commands",
                        Stream.of(
                                        new Request.Plain(command),
                                        new Request.Open(9, 1_000, 10, 100),
                                        new Request.Execute(9, 2, 1, command),
                                        new Request.KeepAlive(9, 2),
                                        new Request.Close(9),
                                        new Request.Clock(3, 1_000))
                                .map(request -> bytes(request.encode()))
                                .toList(),
                        IllegalArgumentException.class,
                        input -> bytes(Request.decode(ByteBuffer.wrap(input)).encode())),
                new Decoder("sessions: a table", List.of(table()), IOException.class, input -> {
                    SessionTable<String> table = emptyTable();
                    FORMAT.readTable(table, TableFormat.reading(input));
                    return TableFormat.bytes(out -> FORMAT.writeTable(table, out));
                }));
    }

    private static byte[] bytes(ByteBuffer encoded) {
        byte[] bytes = new byte[encoded.remaining()];
        encoded.get(bytes);
        return bytes;
    }

    private static SessionTable<String> emptyTable() {
        return new SessionTable<>(new TableRows<>(FORMAT));
    }

    private static byte[] table() {
        SessionTable<String> table = emptyTable();
        for (long id = 1; id < 4; id++) {
            ClientRecord<String> session = new ClientRecord<>(id, 1_000, 10, 1, 5, id);
            session.keep(new KeptAnswer<>(1, "one"));
            session.keep(new KeptAnswer<>(2, "two"));
            table.add(session);
        }
        return TableFormat.bytes(out -> FORMAT.writeTable(table, out));
    }
}
