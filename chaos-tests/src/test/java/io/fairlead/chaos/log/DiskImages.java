package io.fairlead.chaos.log;

import io.fairlead.chaos.sim.Randomness;
import io.fairlead.chaos.sim.SimDisk;
import io.fairlead.raft.spi.Disk;
import io.fairlead.raft.spi.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/** Copies the files of a directory to byte arrays and back, so that tests can corrupt them. */
final class DiskImages {
    private DiskImages() {}

    static Map<String, byte[]> readFiles(Disk disk, String directory) throws IOException {
        Map<String, byte[]> files = new TreeMap<>();
        for (String name : disk.list(directory)) {
            try (DiskFile file = disk.open(directory + "/" + name, false)) {
                ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
                while (bytes.hasRemaining()) {
                    file.read(bytes, bytes.position());
                }
                files.put(directory + "/" + name, bytes.array());
            }
        }
        return files;
    }

    /** Creates a simulated disk that contains only the given files, all synced. */
    static Disk createDisk(String directory, Map<String, byte[]> files) throws IOException {
        Disk disk = new SimDisk(Randomness.of(1, "disk")).mount((operation, path, bytes) -> {});
        disk.createDirectories(directory);
        for (Map.Entry<String, byte[]> element : files.entrySet()) {
            try (DiskFile file = disk.open(element.getKey(), true)) {
                file.write(ByteBuffer.wrap(element.getValue()), 0);
                file.sync();
            }
        }
        disk.syncDirectory(directory);
        return disk;
    }
}
