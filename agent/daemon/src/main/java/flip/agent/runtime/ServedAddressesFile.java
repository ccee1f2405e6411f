package flip.agent.runtime;

import com.google.common.base.Splitter;
import com.google.common.collect.ImmutableSortedSet;
import flip.agent.disk.DataDirException;
import flip.agent.disk.SideFile;
import flip.systems.catalog.DatumName;
import flip.systems.reconciler.ServedAddresses;
import flip.systems.reconciler.ServedAddresses.Memory;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file {@code served-addresses} in {@code data_dir}, which keeps the memory of {@link ServedAddresses}. Its first
 * line has the id of the cluster and the revision, and each further one a system and an address, with a tab between
 * them. Without the file, every address counts as new, which is safe.
 */
final class ServedAddressesFile implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(ServedAddressesFile.class);

    private final SideFileWriter writer;
    private volatile Memory memory = Memory.EMPTY;

    /** Reads the file. */
    ServedAddressesFile(Path dataDir) {
        SideFile file = new SideFile(dataDir.resolve("served-addresses"));
        writer = new SideFileWriter("flip-served", file, this::text);
        try {
            memory = file.read().map(ServedAddressesFile::parse).orElse(Memory.EMPTY);
        } catch (DataDirException e) {
            log.warn("{}", e.getMessage());
        } catch (IllegalArgumentException damaged) {
            log.warn("{} is damaged, so every address counts as new", file.path());
        }
    }

    private static Memory parse(String text) {
        List<List<String>> lines =
                text.lines().map(Splitter.on('\t')::splitToList).toList();
        if (lines.isEmpty() || lines.stream().anyMatch(it -> it.size() != 2)) {
            throw new IllegalArgumentException("each line needs two fields");
        }
        return new Memory(
                Long.parseLong(lines.get(0).get(0)),
                Long.parseLong(lines.get(0).get(1)),
                ImmutableSortedSet.copyOf(lines.stream()
                        .skip(1)
                        .map(it -> new DatumName(it.get(0), it.get(1)))
                        .toList()));
    }

    Memory memory() {
        return memory;
    }

    /** Writes the memory if it has changed. Does not block. */
    void update(Memory next) {
        Memory former = memory;
        memory = next;
        if (!next.equals(former) && !(next.served().isEmpty() && former.served().isEmpty())) {
            writer.scheduleWrite();
        }
    }

    private String text() {
        Memory now = memory;
        StringBuilder text = new StringBuilder(now.clusterId() + "\t" + now.revision() + "\n");
        now.served().forEach(it -> text.append(it.system() + "\t" + it.datum() + "\n"));
        return text.toString();
    }

    @Override
    public void close() {
        writer.close();
    }
}
