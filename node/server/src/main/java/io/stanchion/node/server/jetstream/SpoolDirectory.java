package io.stanchion.node.server.jetstream;

import io.stanchion.gateway.core.memory.ClientMemoryQuota.Owner;
import io.stanchion.gateway.core.memory.MemoryLedger;
import io.stanchion.memory.FairShare;
import io.stanchion.node.storage.PrivateDirectory;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.cipher.ValueCipher;
import io.stanchion.raftsm.store.Directories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The disk space and the cipher that all {@link Spool spools} of a node share. They must leave room for stored messages, so they get a quarter of the
 * space that would be available without them. For example, of 40 GB they get 10 GB, and one account gets 7.5 GB of those. Thread-safe.
 */
public final class SpoolDirectory {
    private static final int SPACE_DIVISOR = 4;
    private static final FairShare SHARE = new FairShare(3);

    private final Path directory;
    private final @Nullable ValueCipher cipher;
    private final LongSupplier availableBytes;
    private final MemoryLedger taken = new MemoryLedger();

    private SpoolDirectory(Path directory, Encryption encryption, LongSupplier availableBytes) {
        this.directory = directory;
        this.cipher = encryption.isOn() ? encryption.key().valueCipher("spool") : null;
        this.availableBytes = availableBytes;
    }

    /**
     * Deletes what an earlier process has left in the directory.
     *
     * @param availableBytes the free space above {@code disk_free_min}; must not block
     */
    public static SpoolDirectory open(Path directory, Encryption encryption, LongSupplier availableBytes)
            throws IOException {
        Directories.delete(directory);
        return new SpoolDirectory(directory, encryption, availableBytes);
    }

    Path newFile() throws IOException {
        PrivateDirectory.createChild(directory);
        return Files.createTempFile(directory, "segment-", "");
    }

    /** Null unless data is encrypted at rest. */
    @Nullable
    ValueCipher cipher() {
        return cipher;
    }

    synchronized boolean hasRoom(Owner owner, long bytes) {
        // Divided separately, because unknown free space is close to Long.MAX_VALUE.
        long maxBytes = availableBytes.getAsLong() / SPACE_DIVISOR + taken.total() / SPACE_DIVISOR;
        return SHARE.allows(taken.ofAccount(owner) + bytes, maxBytes - taken.total() - bytes);
    }

    /** @param bytes negative for a release */
    synchronized void charge(Owner owner, long bytes) {
        taken.add(owner, bytes);
    }
}
