package io.stanchion.raftsm.correction;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.thread.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OrderedVoteFileTest {
    private RaftStorage storage;
    private OrderedVoteFile file;

    @BeforeEach
    void open(@TempDir Path directory) throws IOException {
        storage = RaftStorage.newBuilder()
                .setDirectory(directory.toFile())
                .setOption(RaftStorage.StartupOption.FORMAT)
                .setStorageFreeSpaceMin(SizeInBytes.ZERO)
                .build();
        storage.initialize();
        file = new OrderedVoteFile(storage.getMetadataFile());
    }

    @AfterEach
    void close() throws IOException {
        storage.close();
    }

    @Test
    void shouldKeepTheFirstVoteOfTheLatestTerm() throws IOException {
        file.persist(vote(5, ""));
        file.persist(vote(5, "b"));
        file.persist(vote(4, "a"));
        file.persist(vote(5, "a"));
        file.persist(vote(5, ""));

        assertThat(storage.getMetadataFile().getMetadata()).isEqualTo(vote(5, "b"));
    }

    @Test
    void shouldStoreTheVotesOfTwoThreads() throws Exception {
        Callable<Long> voting = () -> {
            for (int term = 1; term <= 20; term++) {
                file.persist(vote(term, "a"));
            }
            return file.getMetadata().getTerm();
        };
        FutureTask<Long> candidate = new FutureTask<>(voting);
        Threads.startDaemon("candidate", candidate);

        assertThat(voting.call()).isEqualTo(20);
        assertThat(candidate.get()).isEqualTo(20);
    }

    private static RaftStorageMetadata vote(long term, String candidate) {
        return RaftStorageMetadata.valueOf(term, RaftPeerId.valueOf(candidate));
    }
}
