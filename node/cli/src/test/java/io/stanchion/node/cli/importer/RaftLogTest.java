package io.stanchion.node.cli.importer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.node.oldstore.StoredDurable;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.testkit.SeededTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The logs in {@code old-stores/cluster} were written by nats-streaming-server 0.25.6. In the first, alice was sent six messages and has
 * acknowledged all but the third.
 */
class RaftLogTest {
    private static final Path SAMPLES = Path.of("src", "test", "resources", "old-stores", "cluster");
    private static final Path SAMPLE = SAMPLES.resolve("raft");
    private static final ReadOptions STRICT = new ReadOptions("", false);
    private static final ReadOptions SKIPPING = new ReadOptions("", true);
    private static final int PAGE_BYTES = 4096;
    private static final int ROUNDS = 300;

    @TempDir
    private Path dir;

    private final List<String> notes = new ArrayList<>();

    private List<StoredDurable> durables(Path directory, ReadOptions options) throws IOException {
        return RaftLog.read(directory, "moved", options, notes::add).state().durables("orders");
    }

    private static StoredDurable group(long lastSent) {
        return new StoredDurable("", "shared", "workers", lastSent, SequenceRanges.fromPairs(List.of()), 100, 60);
    }

    private static StoredDurable keeper(long lastSent, SequenceRanges pending) {
        return new StoredDurable("alice", "keeper", "", lastSent, pending, 1024, 60);
    }

    @Test
    void shouldReplayWhatHappenedToTheDurables() throws Exception {
        OldLogReplay state = RaftLog.read(SAMPLE, "moved", STRICT, notes::add).state();

        assertThat(state.durables("orders")).containsExactly(group(6), keeper(6, SequenceRanges.of(3, 3)));
        assertThat(state.lastPublished("orders")).isEqualTo(6);
        assertThat(notes).isEmpty();
    }

    @Test
    void shouldFindTheMembersInTheEntriesOrInTheSnapshot() throws Exception {
        assertThat(RaftLog.read(SAMPLE, "moved", STRICT, notes::add).voters()).containsExactly("a");
        assertThat(RaftLog.read(SAMPLES.resolve("raft-with-snapshot"), "moved", STRICT, notes::add)
                        .voters())
                .containsExactly("a");
    }

    @Test
    void shouldDecryptWithTheKeyOfTheOldServer() throws Exception {
        Path encrypted = SAMPLES.resolve("raft-encrypted");

        assertThat(durables(encrypted, new ReadOptions("old-secret", false)))
                .containsExactly(group(4), keeper(4, SequenceRanges.of(3, 3)));
        for (ReadOptions wrong : List.of(new ReadOptions("other", false), new ReadOptions("other", true), SKIPPING)) {
            assertThatThrownBy(() -> durables(encrypted, wrong))
                    .hasMessageEndingWith("is it the key of the old server?");
        }
    }

    @Test
    void shouldContinueBehindTheNewestSnapshotThatCanBeRead() throws Exception {
        Path directory = copy(SAMPLES.resolve("raft-with-snapshot"));
        Files.createDirectories(directory.resolve("snapshots/2-8999-1"));
        Files.createDirectories(directory.resolve("snapshots/2-9999-1.tmp"));

        // The limits of the channel have deleted message 3, which alice had not acknowledged.
        assertThat(durables(directory, STRICT))
                .containsExactly(group(8304), keeper(8304, SequenceRanges.fromPairs(List.of())));
        assertThat(notes).isEmpty();
    }

    @Test
    void shouldNameTheSnapshotThatIsMissing() throws Exception {
        Path directory = copy(SAMPLES.resolve("raft-with-snapshot"));
        Path snapshot = directory.resolve("snapshots/2-8337-1797871992737");
        byte[] state = Files.readAllBytes(snapshot.resolve("state.bin"));
        state[1000] ^= 1;
        Files.write(snapshot.resolve("state.bin"), state);

        assertThatThrownBy(() -> durables(directory, STRICT))
                .isInstanceOf(CorruptFileException.class)
                .hasMessageEndingWith("raft.log: entry 1 is missing, and the snapshot " + snapshot
                        + " cannot be read: it does not match its checksum");
    }

    @Test
    void shouldSayWhatIsNoRaftLog() throws Exception {
        assertThatThrownBy(() -> durables(dir, STRICT)).hasMessageContaining("holds no Raft log of the cluster moved");

        Path file = Files.write(dir.resolve("raft.log"), new byte[10]);
        assertThatThrownBy(() -> durables(dir, STRICT))
                .hasMessage(file + ": this is no Raft log of nats-streaming-server");
        assertThat(durables(dir, SKIPPING)).isEmpty();
    }

    /** An entry that is lost may have said that alice was sent message 3. So she must get it again. */
    @Test
    void shouldLoseNoMessageWhateverPageIsCorrupt() throws Exception {
        byte[] sound = Files.readAllBytes(SAMPLE.resolve("raft.log"));
        int found = 0;
        for (int start = 0; start < sound.length; start += PAGE_BYTES) {
            byte[] corrupt = sound.clone();
            Arrays.fill(corrupt, start, start + PAGE_BYTES, (byte) 0);
            Files.write(dir.resolve("raft.log"), corrupt);
            for (StoredDurable durable : durables(dir, SKIPPING)) {
                if (durable.durableName().equals("keeper")) {
                    found++;
                    assertThat(durable.lastSent() < 3 || holds(durable.pending(), 3))
                            .as("page at %d: %s", start, durable)
                            .isTrue();
                }
            }
        }
        assertThat(found).isPositive();
    }

    private static boolean holds(SequenceRanges ranges, long sequence) {
        for (int i = 0; i < ranges.ranges(); i++) {
            if (ranges.first(i) <= sequence && sequence <= ranges.last(i)) {
                return true;
            }
        }
        return false;
    }

    @SeededTest
    void shouldReadOrRefuseAnyCorruptLog(long seed) throws IOException {
        Random random = new Random(seed);
        byte[] sound = Files.readAllBytes(SAMPLE.resolve("raft.log"));
        int refused = 0;
        for (int round = 0; round < ROUNDS; round++) {
            byte[] corrupt = random.nextBoolean() ? sound.clone() : Arrays.copyOf(sound, random.nextInt(sound.length));
            for (int i = random.nextInt(20); i >= 0 && corrupt.length > 0; i--) {
                corrupt[random.nextInt(corrupt.length)] = (byte) random.nextInt();
            }
            Files.write(dir.resolve("raft.log"), corrupt);
            try {
                durables(dir, random.nextBoolean() ? STRICT : SKIPPING);
            } catch (IOException e) {
                refused++;
            }
        }
        assertThat(refused).isPositive();
    }

    private Path copy(Path directory) throws IOException {
        try (var files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                Path target = dir.resolve(directory.relativize(file));
                Files.createDirectories(target.getParent());
                Files.copy(file, target);
            }
        }
        return dir;
    }
}
