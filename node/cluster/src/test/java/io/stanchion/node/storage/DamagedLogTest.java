package io.stanchion.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.raftsm.cipher.Encryption;
import io.stanchion.raftsm.store.LogPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node can find out about its log without the other nodes, and what can be salvaged. */
class DamagedLogTest {
    private static final int LAST = 9;
    private static final List<String> ALONE = List.of("a");
    private static final List<String> CLUSTER = List.of("a", "b", "c");

    @TempDir
    private Path root;

    private DataDirectory open() throws IOException {
        return DataDirectory.open(root, "orders", "a", Encryption.off(), 1);
    }

    private void writeLog(long marked, List<String> members) throws IOException {
        try (DataDirectory data = open()) {
            LogFiles.write(data, LAST, marked, members);
        }
    }

    private String doubtAtStart() throws IOException {
        return start().reason();
    }

    private Doubt start() throws IOException {
        try (DataDirectory data = open()) {
            data.log().inspect();
            data.log().storeMarks();
            return data.marks().doubt();
        }
    }

    @Test
    void shouldRefuseALogThatWasCutAnywhereBeforeItsMarkAndLeaveItAsItIs() throws IOException {
        writeLog(LAST, ALONE);
        try (DataDirectory data = open()) {
            data.log().allowCuttingDamagedTail();
            for (int bytes = LogFiles.offsetOf(LAST + 1) - 1;
                    bytes >= 0;
                    bytes -= bytes > LogFiles.offsetOf(LAST - 1) ? 1 : 29) {
                LogFiles.truncate(root, bytes);
                assertThatThrownBy(data.log()::inspect).hasMessageContaining("this node has confirmed entry 9");
                assertThat(LogFiles.segment(root)).hasSize(bytes);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {5, LAST})
    void shouldNoticeAndRepairEveryFlippedBitOfAnEntry(int index) throws IOException {
        writeLog(LAST, ALONE);
        byte[] intact = Arrays.copyOf(Files.readAllBytes(LogFiles.segment(root)), LogFiles.offsetOf(LAST + 2));
        int begin = LogFiles.offsetOf(index);
        int bits = LogFiles.frame(index).length * Byte.SIZE;
        for (int bit = 0; bit < bits; bit++) {
            byte[] bytes = intact.clone();
            bytes[begin + bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
            LogSegmentScanner segment = new LogSegmentScanner(bytes);

            assertThat(segment.frameAt(begin)).isNull();
            assertThat(index < LAST && segment.isTornAt(begin, index))
                    .as("entries follow")
                    .isFalse();
            assertThat(segment.tryRepair(begin, index)).as("bit %d", bit).isNotNull();
            assertThat(bytes).isEqualTo(intact);
        }
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldHaveNoDoubtAfterAKillDuringAWrite() throws IOException {
        writeLog(LAST - 1, CLUSTER);
        LogFiles.kill(root);
        LogFiles.truncate(root, LogFiles.offsetOf(LAST) + 50);

        assertThat(doubtAtStart()).isEmpty();
    }

    @Test
    void shouldStayInDoubtAcrossRestartsUntilItHasCaughtUp() throws IOException {
        writeLog(LAST, CLUSTER);
        LogFiles.cutPower(root);
        assertThat(doubtAtStart()).contains("lost power");

        for (int reached : List.of(11, 12)) {
            assertThat(doubtAtStart()).contains("has not caught up");
            try (DataDirectory data = open()) {
                data.marks()
                        .voteFrom(new LogPosition(1, 12), data.log().inspect().end());
                LogFiles.write(data, reached, reached, CLUSTER);
            }
        }
        assertThat(doubtAtStart()).isEmpty();
    }

    @Test
    void shouldBeInDoubtWhenItsMarksAreDamagedOrGone() throws IOException {
        writeLog(LAST, CLUSTER);
        LogFiles.spoilMarks(root);
        assertThat(doubtAtStart()).contains("is corrupt");

        Files.delete(root.resolve(RaftLogWatermarksFile.NAME));
        assertThat(doubtAtStart()).contains("cannot be read");
    }

    @ParameterizedTest
    @CsvSource({"6, 1, 64", "6, 50, 255", "9, 1, 64", "9, 50, 1", "9, 50, 255"})
    void shouldRememberAChangedEntryBehindAnOutdatedMarkAsDamage(int index, int offset, int mask) throws IOException {
        writeLog(4, CLUSTER);
        LogFiles.cutPower(root);
        LogFiles.flip(root, LogFiles.offsetOf(index) + offset, mask);

        assertThat(start().isDamage()).isTrue();
        LogFiles.cutPower(root);
        assertThat(start().isDamage()).as("after the entry was cut off").isTrue();
    }

    @ParameterizedTest
    @CsvSource({"512, 1024", "1024, 1536", "1400, 1536"})
    void shouldNotTakeTheUnwrittenPartOfALastWriteForDamage(int from, int to) throws IOException {
        writeLog(1, CLUSTER);
        LogFiles.cutPower(root);
        LogFiles.blank(root, from, to);

        assertThat(start()).isEqualTo(Doubt.unproven("the end of its log was unreadable"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"term=7\nvotedFor=c", "term=6\nvotedFor=b"})
    void shouldNotVoteAgainInATermWhoseVoteHasAFlippedBit(String flipped) throws IOException {
        try (DataDirectory data = open()) {
            LogFiles.write(data, LAST, LAST, CLUSTER);
            data.marks().vote(7);
        }
        Path vote = Files.writeString(LogFiles.segment(root).resolveSibling("raft-meta"), flipped);

        try (DataDirectory data = open()) {
            data.log().closePastTerms();
        }

        assertThat(Files.readAllLines(vote)).contains("term=7", "votedFor=a");
    }

    @Test
    void shouldCutOffAHoleBehindItsMarkOnlyIfItCanAskOtherNodes() throws IOException {
        leaveAHole(ALONE);
        assertThatThrownBy(this::doubtAtStart).isInstanceOf(CorruptDataException.class);

        leaveAHole(CLUSTER);
        byte[] before = Files.readAllBytes(LogFiles.segment(root));
        assertThat(doubtAtStart()).contains("unreadable");
        assertThat(root.resolve("cut-log")).hasBinaryContent(before);
    }

    private void leaveAHole(List<String> members) throws IOException {
        writeLog(4, members);
        LogFiles.cutPower(root);
        LogFiles.flip(root, LogFiles.offsetOf(6), LogFiles.frame(6)[0]);
    }

    @Test
    void shouldNotMissEntriesThatALeaderHasReplaced() throws IOException {
        try (DataDirectory data = open()) {
            LogFiles.write(data, LAST, 4, CLUSTER);
            data.marks().confirm(1, LAST);
            data.marks().truncate(2, 7);
            assertThatThrownBy(() -> data.marks().confirm(1, LAST)).hasMessageContaining("replaces these entries");
        }
        LogFiles.truncate(root, LogFiles.offsetOf(7));

        assertThat(doubtAtStart()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2, 7, 6, false", "2, 7, 6, true", "2, 9, 8, true", "2, 10, 9, true", "1, 7, 9, false"})
    void shouldDeleteOnlyTheEntriesThatConflictWithARelayedConfiguration(
            long term, long index, long last, boolean isRolled) throws IOException {
        try (DataDirectory data = open()) {
            LogFiles.write(data, LAST, 4, CLUSTER);
            data.marks().confirm(1, LAST);
        }
        if (isRolled) {
            Path segment = LogFiles.segment(root);
            Files.move(segment, segment.resolveSibling("log_0-" + LAST));
            LogSegmentFile.createOpen(RaftLogStartupCheck.requireCurrent(root), LAST + 1);
        }
        LogEntryProto relayed = LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setConfigurationEntry(LogFiles.groupOf(List.of("a", "b", "d")))
                .build();

        try (DataDirectory data = open()) {
            CommittedConfiguration.parse(relayed.toByteArray()).orElseThrow().stage(data);
            CommittedConfiguration.adoptStaged(data);
        }

        try (DataDirectory data = open()) {
            assertThat(data.log().inspect().last()).isEqualTo(last);
            assertThat(data.marks().doubt().isEmpty()).isTrue();
        }
    }

    @Test
    void shouldRememberTheStartsOfTheLatestTerms() throws IOException {
        try (DataDirectory data = open()) {
            data.log().storeMarks();
            for (int index = 2; index < 100; index++) {
                data.marks().commit(new LogPosition(index / 2, index));
            }
        }
        try (DataDirectory data = open()) {
            assertThat(data.marks().termStarts())
                    .hasSize(RaftLogWatermarksFile.TERM_STARTS_MAX)
                    .endsWith(new LogPosition(49, 98));
        }
    }

    @ParameterizedTest
    @CsvSource({"1, 2, 9, 0", "255, 2, 4, 4", "255, 5, 9, 0", "255, 9, 9, 0"})
    void shouldSalvageUpToTheFirstEntryThatIsNeitherRepairedNorInTheDatabase(
            int mask, long applied, long last, long skipped) throws IOException {
        writeLog(LAST, ALONE);
        LogFiles.flip(root, LogFiles.offsetOf(5) + 50, mask);
        byte[] damaged = Files.readAllBytes(LogFiles.segment(root));

        try (DataDirectory data = open()) {
            LogSalvage.Result result = new LogSalvage(data, new LogPosition(1, applied)).run();

            assertThat(result.last()).isEqualTo(last);
            assertThat(result.skipped()).isEqualTo(skipped);
            assertThat(LogFiles.segment(result.original())).hasBinaryContent(damaged);
        }
        assertThat(doubtAtStart()).isNotEmpty();
    }

    @Test
    void shouldDeleteNoQuarantinedDataUntilAnOperatorEndsTheAlarm() throws IOException {
        Path oldest = Files.createDirectory(root.resolve("quarantined-20200101T000000Z"));
        Files.createDirectory(root.resolve("quarantined-20200102T000000Z"));
        try (DataDirectory data = open()) {
            data.raiseAlarm("entry 7 is lost");
            data.markForQuarantine("entry 7");
            data.quarantine("a");
        }
        try (DataDirectory data = open()) {
            assertThat(oldest).exists();
            assertThat(data.alarm()).startsWith("entry 7 is lost");
            Files.delete(root.resolve("lost-commits"));
            assertThat(data.alarm()).isEmpty();
        }
    }
}
