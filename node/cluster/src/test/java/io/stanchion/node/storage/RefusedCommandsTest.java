package io.stanchion.node.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.proto.mark.RefusalMark;
import io.stanchion.proto.mark.RefusalMarks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes that disagree about the second command of entry 10. */
final class RefusedCommandsTest {
    private static final RefusalMark MARK =
            RefusalMark.newBuilder().setTerm(1).setIndex(10).setCommand(2).build();
    private static final RefusalMarks NONE = RefusalMarks.getDefaultInstance();
    private static final RefusalMarks DECIDED =
            RefusalMarks.newBuilder().addDecided(MARK).build();

    @TempDir
    private Path directory;

    @Test
    void shouldObeyAMarkOnlyAfterAnElection() throws IOException {
        RefusedCommands a = marked("a");
        assertThat(a.follow(1, NONE)).isEmpty();
        assertThat(a.decided()).isEqualTo(NONE);

        failed("b").beforeVote(a.forVote(2));
        a.onElected();

        assertThat(start("a", 10).decided()).isEqualTo(DECIDED);
    }

    @Test
    void shouldNotVoteToRefuseACommandThatAnEarlierProcessHasApplied() throws IOException {
        RefusedCommands applied = start("b", 10);
        RefusedCommands a = marked("a");

        assertThatIOException()
                .isThrownBy(() -> applied.beforeVote(a.forPreVote()))
                .withMessageContaining("has applied entry 10");

        a.beforeVote(applied.forPreVote());
        assertThat(a.forPreVote().getProposedList())
                .as("so that either can be elected")
                .isEmpty();
    }

    @Test
    void shouldVoteForAnUnmarkedNodeOnceItHasHeardTheProposal() throws IOException {
        RefusedCommands a = marked("a");
        RefusedCommands b = failed("b");
        assertThatIOException().isThrownBy(() -> a.beforeVote(b.forPreVote()));

        b.beforeVote(a.forPreVote());
        a.beforeVote(b.forVote(2));
        b.onElected();

        assertThat(b.decided()).isEqualTo(DECIDED);
    }

    @Test
    void shouldNotDecideAProposalThatItsVotersWereNotTold() throws IOException {
        RefusedCommands b = start("b", 9);
        start("c", 10).beforeVote(b.forVote(2));

        b.beforeVote(marked("a").forPreVote());
        b.onElected();

        assertThat(b.decided()).isEqualTo(NONE);
    }

    @Test
    void shouldFollowTheLatestLeaderUntilTheEntryIsApplied() throws IOException {
        RefusedCommands joining = start("d", -1);
        assertThat(joining.follow(2, DECIDED)).isEmpty();
        assertThatIOException().isThrownBy(() -> joining.follow(1, NONE));
        assertThat(joining.follow(3, NONE)).isEmpty();
        assertThat(joining.follow(4, DECIDED)).isEmpty();

        joining.beforeApply(10);

        assertThat(joining.follow(5, NONE)).contains("this node has refused entry 10");
        assertThatIOException().isThrownBy(() -> joining.beforeVote(NONE));
        assertThat(joining.decided()).isEqualTo(DECIDED);
    }

    @Test
    void shouldReportThatTheLeaderRefusesWhatThisNodeHasApplied() throws IOException {
        assertThat(start("b", 10).follow(2, DECIDED)).contains("this node has applied entry 10");
    }

    @Test
    void shouldForgetAFailureAndItsMarkWhenTheCommandIsAppliedAfterAll() throws IOException {
        RefusedCommands a = marked("a");
        a.beforeApply(10);
        a.onApplied();

        assertThat(start("a", 10).failed()).isEmpty();
        assertThat(start("a", 10).all()).isEmpty();
    }

    @Test
    void shouldTellARepeatedFailureFromOneOnAnAcknowledgedCommand() throws IOException {
        failed("a").onFailure(MARK);
        start("b", 10).onFailure(MARK);

        assertThat(start("a", 10).remedy()).contains("--entry 10 --command 2\"");
        assertThat(start("b", 10).remedy()).contains("may be acknowledged", "--force");
    }

    @Test
    void shouldBlameTheLastEntryOnlyIfAFurtherStartHasEndedInIt() throws IOException {
        start("a", 10).beforeApply(10); // the database has it
        assertThat(start("a", 10).isStuckAtLastEntry()).isFalse();

        RefusedCommands replaying = start("a", 10);
        replaying.beforeApply(9);
        replaying.beforeApply(10);
        assertThat(start("a", 10).isStuckAtLastEntry()).isTrue();
        assertThat(start("a", 8).isStuckAtLastEntry()).as("after a salvage").isFalse();

        RefusedCommands withLargerHeap = start("a", 10);
        withLargerHeap.beforeApply(10);
        withLargerHeap.onApplied();
        assertThat(start("a", 10).isStuckAtLastEntry()).isFalse();
    }

    @Test
    void shouldNotStartWithAChangedFile() throws IOException {
        marked("a");
        Path file = directory.resolve("a").resolve(RefusedCommandsFile.NAME);
        Files.writeString(file, Files.readString(file).replace("command: 2", "command: 3"));

        assertThatThrownBy(() -> start("a", 10)).isInstanceOf(CorruptDataException.class);
    }

    private RefusedCommands marked(String node) throws IOException {
        failed(node).propose(0);
        return start(node, 10);
    }

    private RefusedCommands failed(String node) throws IOException {
        start(node, 9).onFailure(MARK);
        return start(node, 10);
    }

    private RefusedCommands start(String node, long committedIndex) throws IOException {
        RefusedCommands refused = new RefusedCommands(Files.createDirectories(directory.resolve(node)));
        refused.load(committedIndex);
        return refused;
    }
}
