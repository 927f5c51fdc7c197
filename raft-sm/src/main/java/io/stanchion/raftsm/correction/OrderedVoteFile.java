package io.stanchion.raftsm.correction;

import java.io.IOException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;

/**
 * Serializes the writes of the term and the vote. A candidate of Ratis writes them without the lock under which the same server answers other
 * candidates. Both threads then use one temporary file: a vote fails, or an older term replaces a newer one on disk. Thread-safe.
 */
public final class OrderedVoteFile implements RaftStorageMetadataFile {
    private final RaftStorageMetadataFile file;

    OrderedVoteFile(RaftStorageMetadataFile file) {
        this.file = file;
    }

    /** To be called before the server gets requests. Ratis has no API for this; {@link RatisRequirements} checks the version. */
    public static void install(RaftServer.Division division) {
        RaftStorage storage = division.getRaftStorage();
        try {
            PrivateFields.write(
                    division.getRaftLog(),
                    "storage",
                    new Storage(storage, new OrderedVoteFile(storage.getMetadataFile())));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot order the votes of this version of Ratis", e);
        }
    }

    @Override
    public RaftStorageMetadata getMetadata() throws IOException {
        return file.getMetadata();
    }

    /** Skips a write that another one has overtaken. The stored term, or the stored vote in the same term, already prevents a second vote. */
    @Override
    public synchronized void persist(RaftStorageMetadata next) throws IOException {
        RaftStorageMetadata stored = file.getMetadata();
        boolean hasVoted = !stored.getVotedFor().toString().isEmpty();
        if (next.getTerm() > stored.getTerm() || (next.getTerm() == stored.getTerm() && !hasVoted)) {
            file.persist(next);
        }
    }

    private record Storage(RaftStorage original, OrderedVoteFile votes) implements RaftStorage {
        @Override
        public RaftStorageMetadataFile getMetadataFile() {
            return votes;
        }

        @Override
        public void initialize() throws IOException {
            original.initialize();
        }

        @Override
        public RaftStorageDirectory getStorageDir() {
            return original.getStorageDir();
        }

        @Override
        public CorruptionPolicy getLogCorruptionPolicy() {
            return original.getLogCorruptionPolicy();
        }

        @Override
        public void close() throws IOException {
            original.close();
        }
    }
}
