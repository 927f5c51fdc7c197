package io.stanchion.node.cli.importer;

import io.stanchion.node.oldstore.PayloadCipher;
import io.stanchion.node.oldstore.StoredMessage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;

/**
 * Reads the messages that one directory has of one channel, in order. They are in one or several files ("slices"). Only the end of an index file is read:
 * it shows whether the data file beside it has lost its last messages.
 */
final class FileMessageReader implements OldMessageReader {
    /** Sequence, offset, timestamp (8 bytes each), size, CRC-32 (4 each). */
    static final int INDEX_RECORD_LENGTH = 32;

    private final Path directory;
    private final ReadOptions options;
    private final @Nullable PayloadCipher cipher;
    private final Deque<Path> slices;
    private final Consumer<String> notes;

    private @Nullable RecordFile open;

    /** The last message in the indexes of all files so far. */
    private long indexedUntil;

    private @Nullable StoredMessage ahead;
    private long last;
    private @Nullable CorruptFileException firstCorruption;
    private boolean beginsCorrupt;
    private boolean isKeyRight;

    /**
     * @param dir of the channel
     * @param slices the data files, the oldest first
     * @param notes receives sentences about irregularities
     */
    FileMessageReader(Path dir, List<Path> slices, ReadOptions options, Consumer<String> notes) {
        String channel = String.valueOf(dir.getFileName());
        this.directory = dir;
        this.options = options;
        this.slices = new ArrayDeque<>(slices);
        this.notes = notes;
        this.cipher = options.passphrase().isEmpty() ? null : PayloadCipher.ofChannel(options.passphrase(), channel);
    }

    @Override
    public @Nullable StoredMessage seek(long sequence) throws IOException {
        while (ahead == null || ahead.sequence() < sequence) {
            ahead = read(sequence);
            if (ahead == null) {
                return null;
            }
            last = ahead.sequence();
        }
        return ahead;
    }

    @Override
    public long lastIndexed() throws IOException {
        long found = indexedUntil;
        for (Path slice : slices) {
            found = Math.max(found, lastIndexed(slice));
        }
        return found;
    }

    @Override
    public @Nullable CorruptFileException firstCorruption() {
        return firstCorruption;
    }

    @Override
    public boolean beginsCorrupt() {
        return beginsCorrupt;
    }

    @Override
    public long deletedUntil() {
        return 0;
    }

    @Override
    public String place() {
        return directory.toString();
    }

    /** @param wanted earlier messages are not decrypted */
    private @Nullable StoredMessage read(long wanted) throws IOException {
        while (true) {
            RecordFile file = open != null ? open : openNext();
            if (file == null) {
                return null;
            }
            try {
                if (file.next()) {
                    StoredMessage message = parse(file);
                    if (message.sequence() > last) { // otherwise it is stored twice
                        return message.sequence() < wanted ? message : decrypt(message, file);
                    }
                } else {
                    finish(file);
                }
            } catch (CorruptFileException e) {
                options.skipOrThrow(e, notes);
                firstCorruption = firstCorruption == null ? e : firstCorruption;
                beginsCorrupt |= last == 0;
            }
        }
    }

    private @Nullable RecordFile openNext() throws IOException {
        Path slice = slices.poll();
        if (slice == null) {
            return null;
        }
        indexedUntil = Math.max(indexedUntil, lastIndexed(slice));
        open = new RecordFile(slice, RecordFile.Form.PLAIN);
        return open;
    }

    private StoredMessage parse(RecordFile file) throws IOException {
        StoredMessage message;
        try {
            message = StoredMessage.parse(file.content(), file.length());
        } catch (IOException e) {
            throw new CorruptFileException(file.file(), file.offset(), "the record is no message");
        }
        if (message.sequence() <= 0) {
            throw new CorruptFileException(file.file(), file.offset(), "the message has no sequence");
        }
        return message;
    }

    private StoredMessage decrypt(StoredMessage message, RecordFile file) throws IOException {
        if (cipher == null) {
            return message;
        }
        try {
            StoredMessage plain = message.with(cipher.decrypt(message.data()));
            isKeyRight |= PayloadCipher.looksEncrypted(message.data());
            return plain;
        } catch (GeneralSecurityException e) {
            if (!isKeyRight) {
                throw new IOException(
                        file.file() + ", offset " + file.offset() + ": message " + message.sequence()
                                + " cannot be decrypted with this key; is it the key of the old server?",
                        e);
            }
            throw new CorruptFileException(
                    file.file(), file.offset(), "message " + message.sequence() + " cannot be decrypted");
        }
    }

    /** The last record of the last file may be incomplete after a crash: its publisher has no ack for it. Anything else is corruption. */
    private void finish(RecordFile file) throws IOException {
        file.close();
        open = null;
        boolean isLast = slices.isEmpty();
        if (indexedUntil > last || (file.cutBytes() > 0 && !isLast)) {
            throw new CorruptFileException(
                    file.file(),
                    file.end(),
                    "the file ends here, behind message " + last
                            + (indexedUntil > last ? "; its index goes to message " + indexedUntil : ""));
        } else if (file.cutBytes() > 0) {
            notes.accept(file.file() + ", offset " + file.end() + ": left out the last " + file.cutBytes()
                    + " bytes, a message that was never written completely");
        }
    }

    /** The last message in the index of a data file; 0 if there is none, or if it cannot be read. */
    private static long lastIndexed(Path slice) throws IOException {
        String name = String.valueOf(slice.getFileName());
        Path index = slice.resolveSibling(name.substring(0, name.length() - 3) + "idx");
        if (!Files.isReadable(index)) {
            return 0;
        }
        try (SeekableByteChannel in = Files.newByteChannel(index)) {
            long records = (in.size() - RecordFile.VERSION_LENGTH) / INDEX_RECORD_LENGTH;
            if (records <= 0) {
                return 0;
            }
            ByteBuffer record = ByteBuffer.allocate(INDEX_RECORD_LENGTH).order(ByteOrder.LITTLE_ENDIAN);
            in.position(RecordFile.VERSION_LENGTH + (records - 1) * INDEX_RECORD_LENGTH);
            while (record.hasRemaining() && in.read(record) >= 0) {}
            return isIntact(record) ? record.getLong(0) : 0;
        }
    }

    private static boolean isIntact(ByteBuffer record) {
        CRC32 crc = new CRC32();
        crc.update(record.duplicate().position(0).limit(INDEX_RECORD_LENGTH - Integer.BYTES));
        return !record.hasRemaining() && (int) crc.getValue() == record.getInt(INDEX_RECORD_LENGTH - Integer.BYTES);
    }

    @Override
    public void close() throws IOException {
        if (open != null) {
            open.close();
        }
    }
}
