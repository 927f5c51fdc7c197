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
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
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
 * All nodes have stopped, and return in every state, some of them late. Real {@link VoterAdmission}s decide on real directories. The test then plays
 * every election that their decisions and the rules of Raft allow. No node remembers a watermark, which is the worst case.
 *
 * <p>The wait for absent voters takes no time here. A node that needs any other wait counts as down, so an intact majority that passes serves
 * after ten seconds and one election.
 */
@EnabledOnOs(OS.LINUX) // elsewhere every crash counts as a power failure
@InSuite(Suite.SIMULATION)
class RecoveryCasesTest {

    /** All nodes had the entries up to here. */
    private static final int OLD = 4;

    /** All nodes that did not lag had the entries up to here. */
    private static final LogPosition ACKNOWLEDGED = new LogPosition(1, 9);

    private enum State {
        INTACT,
        /** Intact, but the marks of the last entries had not reached the disk. */
        POWER_CUT,
        /** As {@link #POWER_CUT}, in the middle of a write. */
        TORN,
        COPIED,
        /** Intact, but does not return. */
        AWAY,
        LAGGING,
        MARKS_SPOILT,
        LENGTH_FLIPPED,
        /** The flipped bit is behind the mark. */
        FLIPPED_WITH_POWER_CUT,
        CUT_BETWEEN_ENTRIES,
        /** The last entries and their marks are gone. */
        CUT_WITH_POWER_CUT,
        ROLLED_BACK,
        WIPED;

        boolean hasCopy() {
            return (isIntact() && this != LAGGING) || this == AWAY || this == MARKS_SPOILT;
        }

        boolean isIntact() {
            return EnumSet.of(INTACT, POWER_CUT, TORN, COPIED, LAGGING).contains(this);
        }

        /** The node has lost entries, and only a node that has them can tell. */
        boolean looksIntact() {
            return this == CUT_WITH_POWER_CUT || this == ROLLED_BACK;
        }

        boolean needsRebuild() {
            return this == LENGTH_FLIPPED || this == CUT_BETWEEN_ENTRIES || this == WIPED;
        }
    }

    private final Map<String, Node> running = new ConcurrentSkipListMap<>();
    private List<String> ids = List.of();

    /** The nodes are interchangeable. Of five, the states that decide alike are left out. A majority had the entries. */
    static Stream<List<State>> cases() {
        List<State> ofFive = List.of(
                State.POWER_CUT,
                State.AWAY,
                State.LAGGING,
                State.FLIPPED_WITH_POWER_CUT,
                State.ROLLED_BACK,
                State.WIPED);
        return Stream.concat(combinations(List.of(State.values()), 3), combinations(ofFive, 5))
                .filter(states -> Collections.frequency(states, State.LAGGING) <= states.size() / 2)
                .filter(states -> states.stream().anyMatch(State::hasCopy));
    }

    private static Stream<List<State>> combinations(List<State> states, int nodes) {
        if (nodes == 0) {
            return Stream.of(List.of());
        }
        return states.stream()
                .flatMap(first -> combinations(states.subList(states.indexOf(first), states.size()), nodes - 1)
                        .map(rest ->
                                Stream.concat(Stream.of(first), rest.stream()).toList()));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void shouldServeWithAnIntactMajorityAndKeepEveryEntry(List<State> states) throws IOException {
        ids = List.of("a", "b", "c", "d", "e").subList(0, states.size());
        try (MemoryStore store = MemoryStore.create()) {
            try {
                for (int i = 0; i < ids.size(); i++) {
                    if (states.get(i) != State.AWAY) {
                        running.put(ids.get(i), new Node(store.directory(), ids.get(i), states.get(i)));
                    }
                }
                decideAndCheck();
                // The absent nodes return late, unless the others have given up their entries.
                if (states.contains(State.AWAY) && !hasUndetectableLoss()) {
                    for (String id : ids) {
                        if (!running.containsKey(id)) {
                            running.put(id, new Node(store.directory(), id, State.POWER_CUT));
                        }
                    }
                    decideAndCheck();
                }
            } finally {
                for (Node node : running.values()) {
                    node.data.close();
                }
            }
        }
    }

    private void decideAndCheck() throws IOException {
        for (Node node : running.values()) {
            node.decide();
        }
        List<Node> winners = running.values().stream().filter(this::canWin).toList();
        boolean haveAllReturned = running.size() == ids.size();
        if (isMajority(count(State::isIntact))
                || (haveAllReturned && isMajority(count(state -> !state.needsRebuild())))) {
            assertThat(winners).as("nodes that can be elected").isNotEmpty();
        }
        if (!hasUndetectableLoss()) {
            assertThat(winners).allSatisfy(winner -> assertThat(winner.end()).isEqualTo(ACKNOWLEDGED));
        }
        for (Node node : running.values()) {
            if (node.votes && node.state.looksIntact() && !haveAllReturned) {
                assertThat(node.data.log().inspect().term())
                        .as("an absent node must notice a loss by the term, and keep its copy in quarantine")
                        .isGreaterThan(1_000_000);
            }
        }
    }

    /** What the rule gives up: a loss that leaves no trace, while all copies that could be elected are away. */
    private boolean hasUndetectableLoss() {
        return running.size() < ids.size()
                && count(State::looksIntact) > 0
                && count(state -> state.isIntact() && state.hasCopy()) == 0;
    }

    private boolean isMajority(long nodes) {
        return nodes > ids.size() / 2;
    }

    private long count(Predicate<State> which) {
        return running.values().stream().map(node -> node.state).filter(which).count();
    }

    private boolean canWin(Node candidate) {
        return candidate.grants(candidate)
                && isMajority(running.values().stream()
                        .filter(voter -> voter.grants(candidate))
                        .count());
    }

    private static DataDirectory open(Path root, String id) throws IOException {
        return DataDirectory.open(root, "orders", id, Encryption.off(), 1);
    }

    private void leaveBehind(Path root, String id, State state) throws IOException {
        Path original =
                state == State.ROLLED_BACK || state == State.COPIED ? root.resolveSibling(id + "-original") : root;
        long last = state == State.LAGGING || state == State.ROLLED_BACK ? OLD : ACKNOWLEDGED.index();
        boolean hasLostPower = EnumSet.of(
                        State.POWER_CUT, State.TORN, State.FLIPPED_WITH_POWER_CUT, State.CUT_WITH_POWER_CUT)
                .contains(state);
        try (DataDirectory data = open(original, id)) {
            LogFiles.write(data, state == State.TORN ? last + 1 : last, hasLostPower ? OLD : last, ids);
            for (String other : ids) {
                data.remember(other, "the first directory");
            }
        }
        if (hasLostPower) {
            LogFiles.cutPower(original);
        } else {
            LogFiles.kill(original);
        }
        switch (state) {
            case TORN -> LogFiles.truncate(root, LogFiles.offsetOf(last + 1) + 50);
            case MARKS_SPOILT -> LogFiles.spoilMarks(root);
            case LENGTH_FLIPPED, FLIPPED_WITH_POWER_CUT -> LogFiles.flip(root, LogFiles.offsetOf(OLD + 1) + 1, 0x40);
            case CUT_BETWEEN_ENTRIES, CUT_WITH_POWER_CUT -> LogFiles.truncate(root, LogFiles.offsetOf(OLD + 1));
            case ROLLED_BACK, COPIED -> TestDirectories.copy(original, root);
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
            try {
                data.log().inspect();
            } catch (CorruptDataException e) {
                data.markForQuarantine(CorruptDataException.reasonIn(e));
            }
        }

        /** Starts, and gives up where it would wait. */
        void decide() throws IOException {
            if (votes || !data.quarantineReason().isEmpty() || data.stage() == DataDirectory.Stage.REJOINING) {
                return;
            }
            List<GroupMember> all =
                    ids.stream().map(id -> new GroupMember(id, id, 4300, 4301)).toList();
            PeerAddresses others = new PeerAddresses(data.nodeId(), all, changed -> {});
            hasAsked = false;
            try {
                votes = new VoterAdmission(
                                data,
                                all.get(ids.indexOf(data.nodeId())),
                                others,
                                this,
                                () -> hasAsked,
                                Duration.ZERO,
                                List.of())
                        .mayVote();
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
