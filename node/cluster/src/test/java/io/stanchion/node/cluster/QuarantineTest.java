package io.stanchion.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.stanchion.node.storage.DataDirectory;
import io.stanchion.proto.peer.EntryPosition;
import io.stanchion.proto.peer.LogReport;
import io.stanchion.proto.peer.PeerStateReply;
import io.stanchion.raftsm.cipher.Encryption;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a node stops using its data, and when it must go on with it. */
@Execution(CONCURRENT)
class QuarantineTest {
    private static final PeerStateReply WELL = PeerStateReply.newBuilder()
            .setLeader("b")
            .setLog(LogReport.newBuilder()
                    .setTerm(1)
                    .addTermStarts(EntryPosition.newBuilder().setTerm(1)))
            .build();

    @TempDir
    private Path directory;

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final Map<String, PeerStateReply> answers = new ConcurrentHashMap<>();
    private final AtomicInteger handOverFailures = new AtomicInteger();
    private DataDirectory data;
    private volatile boolean stopped;

    @BeforeEach
    void open() throws IOException {
        data = DataDirectory.open(directory, "orders", "a", Encryption.off(), 1);
    }

    @AfterEach
    void close() throws IOException {
        stopped = true;
        data.close();
    }

    @Test
    void shouldHandOverAndRestartWhenTheOthersAreAMajority() throws Exception {
        answers.putAll(Map.of("b", WELL, "c", WELL));
        quarantine("b", "c").quarantine("bad");
        await().until(() -> calls.contains("restart bad"));
        assertThat(calls).containsExactly("transfer", "restart bad");
        assertThat(data.quarantineReason()).isEqualTo("bad");
    }

    @Test
    void shouldRestartOnceHoweverOftenItIsAsked() {
        answers.putAll(Map.of("b", WELL, "c", WELL));
        Quarantine quarantine = quarantine("b", "c");
        quarantine.quarantine("bad");
        quarantine.quarantine("worse");
        await().until(() -> calls.contains("restart bad"));
        assertThat(calls).doesNotContain("restart worse");
        assertThat(quarantine.reason()).isEqualTo("bad");
    }

    @Test
    void shouldGoOnUntilTheOthersAreAMajorityWithoutIt() throws Exception {
        answers.put("b", WELL);
        quarantine("b", "c").quarantine("bad");
        await().until(() -> calls.stream().filter("transfer"::equals).count() >= 2);
        assertThat(calls).containsOnly("transfer");
        assertThat(data.quarantineReason()).isEmpty();

        answers.put("c", WELL.toBuilder().setQuarantineReason("bad too").build());
        await().until(() -> calls.stream().filter("transfer"::equals).count() >= 4);
        assertThat(data.quarantineReason()).isEmpty();

        answers.put("c", WELL);
        await().until(() -> calls.contains("restart bad"));
    }

    @Test
    void shouldGoOnWhenARoundFails() {
        answers.putAll(Map.of("b", WELL, "c", WELL));
        handOverFailures.set(2);
        quarantine("b", "c").quarantine("bad");
        await().until(() -> calls.contains("restart bad"));
        assertThat(calls).containsExactly("transfer", "transfer", "transfer", "restart bad");
    }

    @Test
    void shouldWithdrawAMarkAfterAFailedWriteAndLeaveWhenTheDiskWorksAgain() throws IOException {
        answers.putAll(Map.of("b", WELL, "c", WELL));
        Path obstacle = Files.createDirectory(directory.resolve("identity.new")); // written after the mark

        quarantine("b", "c").quarantine("bad");

        await().until(() -> calls.size() >= 2 && Files.notExists(directory.resolve("quarantine")));
        assertThat(calls).containsOnly("transfer");
        Files.delete(obstacle);
        await().until(() -> calls.contains("restart bad"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"force-vote", "quarantine.new", "identity.new"})
    void shouldEndIfTheReplicaIsBrokenAndAFileCannotBeChanged(String file) throws IOException {
        Files.createDirectories(directory.resolve(file).resolve("obstacle"));

        quarantine("b", "c").quarantineNow("bad", new IllegalStateException());

        await().until(() -> calls.contains("end bad"));
    }

    @Test
    void shouldNeverLeaveAGroupOfTwo() {
        answers.put("b", WELL);
        quarantine("b").quarantine("bad");
        await().until(() -> calls.stream().filter("transfer"::equals).count() >= 2);
        assertThat(calls).containsOnly("transfer");
    }

    @Test
    void shouldOnlySaySoWhenItIsAlone() {
        quarantine().quarantine("bad");
        assertThat(calls).isEmpty();
        assertThat(data.quarantineReason()).isEmpty();
    }

    @Test
    void shouldRestartAtOnceWhenTheReplicaIsBroken() {
        quarantine("b", "c").quarantineNow("bad", new IllegalStateException());
        await().until(() -> calls.contains("restart bad"));
        assertThat(data.quarantineReason()).isEqualTo("bad");
    }

    @Test
    void shouldEndAndNotStartAgainWhenItIsAloneAndTheReplicaIsBroken() {
        quarantine().quarantineNow("bad", new IllegalStateException());
        assertThat(calls).containsExactly("end bad");
        assertThat(data.quarantineReason()).isEqualTo("bad");
    }

    private Quarantine quarantine(String... others) {
        Quarantine.Others group = new Quarantine.Others() {
            @Override
            public List<String> members() {
                return List.of(others);
            }

            @Override
            public PeerStateReply ask(String nodeId) throws IOException {
                PeerStateReply answer = answers.get(nodeId);
                if (answer == null) {
                    throw new IOException(nodeId + " is down");
                }
                return answer;
            }
        };
        Quarantine.Node self = new Quarantine.Node() {
            @Override
            public void transferLeadership() {
                calls.add("transfer");
                if (handOverFailures.getAndDecrement() > 0) {
                    throw new IllegalStateException("it has just ceased to lead");
                }
            }

            @Override
            public void restart(String reason) {
                calls.add("restart " + reason);
            }

            @Override
            public void exit(String reason, Throwable cause) {
                calls.add("end " + reason);
            }
        };
        return new Quarantine(data, group, self, () -> stopped);
    }
}
