package io.fairlead.cli.image;

import io.fairlead.cli.backup.BackupTool;
import io.fairlead.cli.kvctl.Kvctl;
import io.fairlead.cli.raftlog.RaftLogTool;
import io.fairlead.cli.recovery.ForceNewCluster;
import io.fairlead.server.Etcd;
import io.fairlead.server.Main;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/** Replaces the start scripts in the container image, which has no shell. */
public final class ImageLauncher {
    private ImageLauncher() {}

    /** Runs a command. The first argument is the path of its script, which the kernel passes to an interpreter. */
    public static void main(String[] line) throws IOException, InterruptedException {
        String[] arguments = Arrays.copyOfRange(line, 1, line.length);
        switch (String.valueOf(Path.of(line[0]).toRealPath().getFileName())) {
            case "kvctl" -> {
                System.setProperty("kvctl.screens", (isTerminal(1) ? "1" : "") + (isTerminal(2) ? "2" : ""));
                Kvctl.main(arguments);
            }
            case "kv-backup" -> BackupTool.main(arguments);
            case "force-new-cluster" -> ForceNewCluster.main(arguments);
            case "raftlog" -> RaftLogTool.main(arguments);
            case "kv-server" -> Main.main(arguments);
            case "etcd" -> Etcd.main(arguments);
            default -> throw new IllegalArgumentException("unknown command: " + line[0]);
        }
    }

    private static boolean isTerminal(int descriptor) {
        try {
            return Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor))
                    .toString()
                    .matches("/dev/(pts/.*|tty.*|console)");
        } catch (IOException e) {
            return false;
        }
    }
}
