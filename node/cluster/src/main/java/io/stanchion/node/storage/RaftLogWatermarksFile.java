package io.stanchion.node.storage;

import io.stanchion.node.config.io.IoErrors;
import io.stanchion.platform.FileOperations;
import io.stanchion.raftsm.store.LogPosition;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The file that stores the {@link RaftLogWatermarks}: one sector with a checksum, overwritten in place. One thread at a time may write.
 *
 * <p>The file also shows whether its content may be outdated. It names the boot of the machine, because writes without an fsync survive the
 * end of a process but not a power failure. And it names its own inode and the change time of an empty file beside it, which a program that
 * copies files cannot preserve.
 */
final class RaftLogWatermarksFile implements AutoCloseable {
    static final String NAME = "log-marks";

    /** As many as fit into the sector. */
    static final int TERM_STARTS_MAX = 28;

    private static final String ANCHOR = NAME + ".anchor";
    private static final int BYTES = 512;
    private static final int CHECKSUM_AT = BYTES - Integer.BYTES;

    /** Not a channel, which the interrupt of one writer would close for all. */
    private final RandomAccessFile file;

    private final int boot;
    private final int origin;
    private final ByteBuffer sector = ByteBuffer.allocate(BYTES);

    /**
     * @param votedTerm the highest term in which the node may have voted
     * @param doubt why the log may have had more than these marks say; empty if they are exact
     * @param isClosed whether the node has stopped in order
     */
    record Content(
            long confirmed,
            LogPosition committed,
            List<LogPosition> termStarts,
            long votedTerm,
            Doubt doubt,
            boolean isClosed) {
        static Content empty(Doubt doubt) {
            return new Content(-1, LogPosition.NONE, List.of(), 0, doubt, false);
        }
    }

    private RaftLogWatermarksFile(Path path, String bootId) throws IOException {
        this.boot = bootId.hashCode();
        this.origin = originOf(path);
        this.file = new RandomAccessFile(path.toFile(), "rw");
    }

    /** Replaces the file durably. A frozen former owner of a shared directory can then write only to the old one. */
    static RaftLogWatermarksFile create(Path root, String bootId, Content content) throws IOException {
        if (!Files.exists(root.resolve(ANCHOR))) {
            Files.createFile(root.resolve(ANCHOR));
        }
        Path next = Files.write(root.resolve(NAME + AtomicFileWriter.NEXT), new byte[0]);
        try (RaftLogWatermarksFile created = new RaftLogWatermarksFile(next, bootId)) {
            created.write(content);
            created.sync();
        }
        Path path = root.resolve(NAME);
        FileOperations.rename(next, path);
        FileOperations.syncName(path);
        return new RaftLogWatermarksFile(path, bootId);
    }

    /** @param bootId empty if the operating system does not report one */
    static Content read(Path root, String bootId) {
        Path path = root.resolve(NAME);
        try {
            ByteBuffer in = ByteBuffer.wrap(Files.readAllBytes(path));
            return in.limit() == BYTES && in.getInt(CHECKSUM_AT) == checksum(in)
                    ? parse(in, bootId, originOf(path))
                    : Content.empty(Doubt.damage(path + " is corrupt"));
        } catch (IOException e) {
            return Content.empty(Doubt.damage(path + " cannot be read: " + IoErrors.of(e)));
        }
    }

    private static Content parse(ByteBuffer in, String bootId, int origin) {
        boolean isSameBoot = in.getInt() == bootId.hashCode() && !bootId.isEmpty();
        boolean isOriginal = in.getInt() == origin;
        boolean wasInDoubt = in.get() != 0;
        boolean wasDamaged = in.get() != 0;
        boolean isClosed = in.get() != 0;
        long votedTerm = in.getLong();
        long confirmed = in.getLong();
        LogPosition committed = new LogPosition(in.getLong(), in.getLong());
        List<LogPosition> termStarts = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            termStarts.add(new LogPosition(in.getLong(), in.getLong()));
        }

        Doubt doubt = Doubt.NONE;
        if (wasDamaged) {
            doubt = Doubt.damage("it has not caught up since its disk was found damaged");
        } else if (!isOriginal) {
            doubt = Doubt.unproven("its files were copied, or their owner, mode or SELinux label was set");
        } else if (!isClosed && !isSameBoot) {
            doubt = Doubt.unproven("its machine may have lost power");
        } else if (wasInDoubt) {
            doubt = Doubt.unproven("it has not caught up since it may have lost entries");
        }
        return new Content(confirmed, committed, List.copyOf(termStarts), votedTerm, doubt, isClosed);
    }

    private static int originOf(Path path) throws IOException {
        Path anchor = path.resolveSibling(ANCHOR);
        if (!Files.exists(anchor)) {
            return 0;
        }
        String origin = path.getFileSystem().supportedFileAttributeViews().contains("unix")
                ? Files.getAttribute(path, "unix:ino") + " " + Files.getAttribute(anchor, "unix:ctime")
                : Files.getAttribute(anchor, "creationTime").toString();
        return origin.hashCode();
    }

    void write(Content content) throws IOException {
        sector.clear().putInt(boot).putInt(origin);
        put(!content.doubt.isEmpty());
        put(content.doubt.isDamage());
        put(content.isClosed);
        sector.putLong(content.votedTerm).putLong(content.confirmed);
        put(content.committed);
        sector.putInt(content.termStarts.size());
        content.termStarts.forEach(this::put);
        sector.putInt(CHECKSUM_AT, checksum(sector));
        file.seek(0);
        file.write(sector.array());
    }

    private void put(boolean flag) {
        sector.put((byte) (flag ? 1 : 0));
    }

    private void put(LogPosition position) {
        sector.putLong(position.term()).putLong(position.index());
    }

    private static int checksum(ByteBuffer sector) {
        CRC32C crc = new CRC32C();
        crc.update(sector.slice(0, CHECKSUM_AT));
        return (int) crc.getValue();
    }

    /** Any thread. */
    void sync() throws IOException {
        file.getFD().sync();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
