package io.fairlead.chaos.real;

import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Identifies the process that opened a local TCP connection, using Linux's {@code /proc}. */
final class SocketOwner {
    private static final Path PROC = Path.of("/proc");
    private static final int LOCAL = 1;
    private static final int REMOTE = 2;
    private static final int INODE = 9;

    private final String descriptor;

    private SocketOwner(String inode) {
        descriptor = "socket:[" + inode + "]";
    }

    /** Returns whether the required {@code /proc} files are readable. */
    static boolean isSupported() {
        return Files.isReadable(PROC.resolve("net/tcp")) && Files.isReadable(PROC.resolve("self/fd"));
    }

    /** Looks up the client socket of an accepted connection. Returns empty if it has already been closed. */
    static Optional<SocketOwner> of(Socket accepted) throws IOException {
        for (String table : List.of("tcp", "tcp6")) {
            for (String line : Files.readAllLines(PROC.resolve("net").resolve(table))) {
                String[] columns = line.trim().split("\\s+", -1);
                if (hasPort(columns[LOCAL], accepted.getPort()) && hasPort(columns[REMOTE], accepted.getLocalPort())) {
                    return Optional.of(new SocketOwner(columns[INODE]));
                }
            }
        }
        return Optional.empty();
    }

    /**
     * Returns whether an address in {@code /proc/net/tcp}, which ends with the port in hexadecimal, has the given port.
     */
    private static boolean hasPort(String address, int port) {
        return address.endsWith(String.format(Locale.ROOT, ":%04X", port));
    }

    /** Returns whether the given process owns the socket. */
    boolean isOwnedByProcess(long pid) throws IOException {
        try (Stream<Path> descriptors =
                Files.list(PROC.resolve(Long.toString(pid)).resolve("fd"))) {
            return descriptors.anyMatch(this::refersToSocket);
        }
    }

    private boolean refersToSocket(Path open) {
        try {
            return Files.readSymbolicLink(open).toString().equals(descriptor);
        } catch (IOException e) {
            return false; // The descriptor was closed after it was listed.
        }
    }
}
