package io.stanchion.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.raft.LogReports;
import io.stanchion.node.storage.CorruptDataException;
import io.stanchion.node.storage.DataDirectory;
import io.stanchion.node.storage.LogFiles;
import io.stanchion.node.storage.MemoryStore;
import io.stanchion.node.storage.RaftLogStartupCheck;
import io.stanchion.proto.peer.PeerStateReply;
import io.stanchion.proto.peer.Watermark;
import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.ratis.GroupMember;
import io.stanchion.raftsm.store.LogPosition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three nodes have stopped, and return in every state and order. Real {@link VoterAdmission}s decide on real directories. The test then plays
 * every election that their decisions and the rules of Raft allow. No node remembers a watermark, which is the worst case.
 */
@EnabledOnOs(OS.LINUX) // elsewhere every crash counts as a power failure
class RecoveryCasesTest {
    private static final List<String> IDS = List.of("a", "b", "c");

    /** All nodes had the entries up to here. */
    private static final int OLD = 4;

    /** All nodes that did not lag had the entries up to here. */
    private static final LogPosition ACKNOWLEDGED = new LogPosition(1, 9);

    private enum State {
        INTACT,
        /** Intact, but the marks of the last entries had not reached the disk. */
        POWER_CUT,
        /** Intact, but does not return. */
        AWAY,
        LAGGING,
        LENGTH_FLIPPED,
        CUT_BETWEEN_ENTRIES,
        /** The last entries and their marks are gone. */
        CUT_WITH_POWER_CUT,
        ROLLED_BACK,
        WIPED;

        boolean hasCopy() {
            return this == INTACT || this == POWER_CUT || this == AWAY;
        }

        boolean hasProof() {
            return this == INTACT || this == LAGGING;
        }

        boolean needsRebuild() {
            return this == LENGTH_FLIPPED || this == CUT_BETWEEN_ENTRIES || this == WIPED;
        }
    }

    private final Map<String, Node> running = new ConcurrentSkipListMap<>();

    /** The nodes are interchangeable, so the orders of the states are all orders of return. A majority had the entries. */
    static Stream<List<State>> cases() {
        return Stream.of(State.values())
                .flatMap(a -> Stream.of(State.values())
                        .flatMap(b -> Stream.of(State.values()).map(c -> List.of(a, b, c))))
                .filter(states -> Collections.frequency(states, State.LAGGING) <= 1)
                .filter(states -> states.stream().anyMatch(State::hasCopy));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void shouldKeepAnEntryWithOneIntactCopyOrWait(List<State> states) throws IOException {
        try (MemoryStore store = MemoryStore.create()) {
            try {
                for (int i = 0; i < IDS.size(); i++) {
                    if (states.get(i) != State.AWAY && !hasFoundedAnew()) {
                        running.put(IDS.get(i), new Node(store.directory(), IDS.get(i), states.get(i)));
                        decideAndCheck();
                    }
                }
            } finally {
                for (Node node : running.values()) {
                    node.data.close();
                }
            }
        }
    }

    private void decideAndCheck() throws IOException {
        if (running.size() == 1) {
            return;
        }
        for (int round = 0; round < 2; round++) { // in the first one, a node may not have read its log yet
            for (Node node : running.values()) {
                node.decide();
            }
        }
        List<Node> winners = running.values().stream().filter(this::canWin).toList();
        if (hasFoundedAnew()) {
            for (Node winner : winners) {
                LogPosition first = new LogPosition(winner.data.log().inspect().term() + 1, 0);
                assertThat(first.fitsWith(ACKNOWLEDGED))
                        .as("the third node must notice, and keep its copy in quarantine")
                        .isFalse();
            }
            return;
        }
        assertThat(winners).allSatisfy(winner -> assertThat(winner.end()).isEqualTo(ACKNOWLEDGED));
        boolean mustRecover =
                count(State::hasProof) >= 2 || (running.size() == IDS.size() && count(State::needsRebuild) <= 1);
        assertThat(!winners.isEmpty()).as("a leader can be elected").isEqualTo(mustRecover);
    }

    /** Two empty nodes without the third cannot tell this from the first start of a cluster. */
    private boolean hasFoundedAnew() {
        return running.size() == 2 && count(State.WIPED::equals) == 2;
    }

    private long count(Predicate<State> which) {
        return running.values().stream().map(node -> node.state).filter(which).count();
    }

    private boolean canWin(Node candidate) {
        return candidate.grants(candidate)
                && running.values().stream()
                                .filter(voter -> voter.grants(candidate))
                                .count()
                        >= 2;
    }

    private static DataDirectory open(Path root, String id) throws IOException {
        return DataDirectory.open(root, "orders", id, Encryption.off(), 1);
    }

    private static void leaveBehind(Path root, String id, State state) throws IOException {
        Path original = state == State.ROLLED_BACK ? root.resolveSibling(id + "-original") : root;
        long last = state == State.LAGGING || state == State.ROLLED_BACK ? OLD : ACKNOWLEDGED.index();
        boolean hasLostPower = state == State.POWER_CUT || state == State.CUT_WITH_POWER_CUT;
        try (DataDirectory data = open(original, id)) {
            LogFiles.write(data, last, hasLostPower ? OLD : last, IDS);
            for (String other : IDS) {
                data.remember(other, "the first directory");
            }
        }
        if (hasLostPower) {
            LogFiles.cutPower(original);
        } else {
            LogFiles.kill(original);
        }
        switch (state) {
            case LENGTH_FLIPPED -> LogFiles.flip(root, LogFiles.offsetOf(OLD + 1) + 1, 0x40);
            case CUT_BETWEEN_ENTRIES, CUT_WITH_POWER_CUT -> LogFiles.truncate(root, LogFiles.offsetOf(OLD + 1));
            case ROLLED_BACK -> TestDirectories.copy(original, root);
            case WIPED -> TestDirectories.delete(root);
            default -> {}
        }
    }

    /** Asks the other nodes by a call. There is no leader yet. */
    private final class Node implements VoterAdmission.Peers {
        final State state;
        final DataDirectory data;
        private boolean votes;
        private volatile boolean hasAsked;

        Node(Path directory, String id, State state) throws IOException {
            leaveBehind(directory.resolve(id), id, state);
            this.state = state;
            this.data = open(directory.resolve(id), id);
        }

        /** Starts, and gives up where it would wait. */
        void decide() throws IOException {
            if (votes || !data.quarantineReason().isEmpty() || data.stage() == DataDirectory.Stage.REJOINING) {
                return;
            }
            List<GroupMember> all =
                    IDS.stream().map(id -> new GroupMember(id, id, 4300, 4301)).toList();
            PeerAddresses others = new PeerAddresses(data.nodeId(), all, changed -> {});
            hasAsked = false;
            try {
                votes = new VoterAdmission(
                                data, all.get(IDS.indexOf(data.nodeId())), others, this, () -> hasAsked, Duration.ZERO)
                        .mayVote();
            } catch (CorruptDataException e) {
                data.markForQuarantine(CorruptDataException.reasonIn(e));
            } catch (InterruptedException waiting) {
                votes = false;
            }
        }

        LogPosition end() {
            return data.log().atStart().map(RaftLogStartupCheck.LogRange::end).orElse(LogPosition.NONE);
        }

        boolean grants(Node candidate) {
            return votes && !candidate.end().isBefore(end()) && data.marks().mayElect(candidate.end());
        }

        @Override
        public PeerStateReply peerState(String nodeId, String directoryId) throws IOException {
            hasAsked = true;
            Node other = running.get(nodeId);
            if (other == null) {
                throw new IOException(nodeId + " is down");
            }
            return PeerStateReply.newBuilder()
                    .setKnown(other.data.remember(data.nodeId(), directoryId))
                    .setDirectoryId(other.data.directoryId())
                    .setLog(LogReports.beforeStart(other.data))
                    .build();
        }

        @Override
        public PeerStateReply exchangeWatermark(String nodeId, String directoryId, Watermark own) throws IOException {
            return peerState(nodeId, directoryId);
        }

        @Override
        public void removeVoter(String leader) throws IOException {
            throw new IOException("no leader");
        }

        @Override
        public void addVoter(String leader, String raftId, boolean moved) throws IOException {
            throw new IOException("no leader");
        }
    }
}
