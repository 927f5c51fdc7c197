package io.stanchion.node.cli.importer;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.oldstore.StoredMessage;
import io.stanchion.testkit.FuzzTarget;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32;

/**
 * A corrupt file of the old server is read, or refused with an {@link IOException}. The messages that are read are in order. The first byte of
 * the input chooses a file of a real store, and the rest replaces it.
 */
class OldStoreFuzzTest extends FuzzTarget {
    private static final Path SAMPLE = Path.of("src", "test", "resources", "old-stores", "cluster");
    private static final List<String> FILES = List.of(
            "store/server.dat",
            "store/clients.dat",
            "store/orders/msgs.1.dat",
            "store/orders/subs.dat",
            "store/orders/msgs.1.idx",
            "raft/raft.log");

    /** The first files consist of records with checksums. */
    private static final int RECORD_FILES = 4;

    @Override
    protected List<byte[]> seeds() throws IOException {
        List<byte[]> seeds = new ArrayList<>();
        for (int i = 0; i < FILES.size(); i++) {
            seeds.add(input(i, SAMPLE.resolve(FILES.get(i))));
        }
        // A cluster has its subscriptions in the Raft log.
        seeds.add(input(FILES.indexOf("store/orders/subs.dat"), SAMPLE.resolveSibling("plain/orders/subs.dat")));
        return seeds;
    }

    private static byte[] input(int replaced, Path file) throws IOException {
        byte[] content = Files.readAllBytes(file);
        return ByteBuffer.allocate(1 + content.length)
                .put((byte) replaced)
                .put(content)
                .array();
    }

    @Override
    protected void check(byte[] input, Path scratch) throws IOException {
        if (input.length == 0) {
            return;
        }
        int chosen = (input[0] & 0x7F) % FILES.size();
        byte[] content = Arrays.copyOfRange(input, 1, input.length);
        if (chosen < RECORD_FILES && input[0] >= 0) {
            correctChecksums(content);
        }
        Files.createDirectories(scratch.resolve("store/orders"));
        Files.createDirectories(scratch.resolve("raft"));
        for (int i = 0; i < FILES.size(); i++) {
            Files.write(
                    scratch.resolve(FILES.get(i)),
                    i == chosen ? content : Files.readAllBytes(SAMPLE.resolve(FILES.get(i))));
        }
        for (boolean skipsCorrupt : List.of(false, true)) {
            try {
                read(scratch, FILES.get(chosen), new ReadOptions("", skipsCorrupt));
            } catch (IOException e) {
                assertThat(e).as("a message for the operator").message().isNotBlank();
            }
        }
    }

    /** Otherwise the fuzzer would never get behind them. A file has a version of four bytes; a record its size, its checksum and its content. */
    private static void correctChecksums(byte[] content) {
        ByteBuffer file = ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
        for (int at = 4; at + 8 <= content.length; ) {
            int size = file.getInt(at) & 0xFF_FFFF;
            if (size > content.length - at - 8) {
                return;
            }
            CRC32 checksum = new CRC32();
            checksum.update(content, at + 8, size);
            file.putInt(at + 4, (int) checksum.getValue());
            at += 8 + size;
        }
    }

    private static void read(Path root, String changedFile, ReadOptions options) throws IOException {
        OldStore store = OldStore.open(root.resolve("store"));
        if (changedFile.startsWith("raft/")) {
            store.readRaftLogs(List.of(root.resolve("raft")), options, note -> {});
        }
        long last = 0;
        try (OldChannelMessages messages = store.messages("orders", options, note -> {})) {
            for (StoredMessage next = messages.next(); next != null; next = messages.next()) {
                assertThat(next.sequence()).isGreaterThan(last);
                last = next.sequence();
            }
        }
        store.durables("orders", last, options, note -> {});
    }
}
