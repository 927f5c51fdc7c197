package io.stanchion.raftsm.correction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.junit.jupiter.api.Test;

/** A real Ratis server behind the corrections. {@link RatisBugsIT} shows what happens without them. */
class CorrectionsIT extends RatisTestBase {
    /** Runs when the corrections have checked a notification, and Ratis has not seen it yet. */
    private Runnable beforeNotification = () -> {};

    private final FollowerSafetyGuard follower =
            new FollowerSafetyGuard(played(RaftServer.class, (self, method, arguments) -> {
                if (method.getName().equals("installSnapshot")) {
                    beforeNotification.run();
                }
                return method.invoke(server, arguments);
            }));

    @Override
    void configure(RaftProperties properties) {
        RatisRequirements.configure(properties);
    }

    @Override
    CompletableFuture<AppendEntriesReplyProto> sendAsync(AppendEntriesRequestProto request) throws IOException {
        return follower.append(division, request);
    }

    @Test
    void shouldReplaceAnUncommittedFirstEntryAfterAHeartbeatOfTheNextLeader() throws Exception {
        RaftLog log = division.getRaftLog();
        append(request("a", 1, command(1, 0)));

        append(request("b", 2).setLeaderCommit(0));
        assertThat(log.getLastCommittedIndex()).isEqualTo(RaftLog.INVALID_LOG_INDEX);

        append(request("b", 2, command(2, 0)).setLeaderCommit(0));
        append(request("b", 2).setLeaderCommit(0).setPreviousLog(position(2, 0)));
        assertThat(log.getLastCommittedIndex()).isZero();
        assertThat(log.getTermIndex(0).getTerm()).isEqualTo(2);
    }

    @Test
    void shouldKeepAFirstConfigurationThatReplacesAnother() throws Exception {
        append(request("a", 1, configuration(1, 0, "abc")));

        append(request("b", 2, configuration(2, 0, "abc")));

        assertThat(configuration()).isEqualTo("0 abc");
    }

    @Test
    void shouldKeepAChangeOfMembersThatArrivesWithReplacedEntries() throws Exception {
        append(request("a", 1, configuration(1, 0, "abc"), command(1, 1), command(1, 2)));

        append(request("b", 2, command(1, 1), configuration(2, 2, "abc"), configuration(2, 3, "abcde"))
                .setPreviousLog(position(1, 0))
                .setLeaderCommit(3));

        assertThat(configuration()).isEqualTo("3 abcde");
    }

    @Test
    void shouldForgetAConfigurationWhoseEntryIsReplaced() throws Exception {
        append(request("a", 1, configuration(1, 0, "abc"), command(1, 1), configuration(1, 2, "abcde")));

        append(request("b", 2, command(2, 1)).setPreviousLog(position(1, 0)));

        assertThat(configuration()).isEqualTo("0 abc");
    }

    @Test
    void shouldKeepAConfigurationWhenEarlierEntriesAreRepeated() throws Exception {
        append(request("a", 1, configuration(1, 0, "abc"), command(1, 1), configuration(1, 2, "abcde")));

        AppendEntriesReplyProto reply = append(request("a", 1, command(1, 1)).setPreviousLog(position(1, 0)));

        assertThat(reply.getMatchIndex()).isOne();
        assertThat(configuration()).isEqualTo("2 abcde");
    }

    @Test
    void shouldKeepAConfigurationThatEndsItsCandidacy() throws Exception {
        append(request("a", 1, configuration(1, 0, "abc"), command(1, 1)));
        startElection(position(1, 1));

        append(request("b", 1000, configuration(1000, 1, "abcde")).setPreviousLog(position(1, 0)));

        assertThat(configuration()).isEqualTo("1 abcde");
    }

    @Test
    void shouldIgnoreTheEntriesAndTheConfigurationOfADeposedLeader() throws Exception {
        append(request("b", 2, configuration(1, 0, "abc"), configuration(2, 1, "abcde")));

        assertThat(send(request("a", 1, configuration(1, 0, "abc"))).getResult())
                .isEqualTo(AppendResult.NOT_LEADER);
        assertThat(send(request("a", 1, command(1, 1)).setPreviousLog(position(1, 0)))
                        .getResult())
                .isEqualTo(AppendResult.NOT_LEADER);
        follower.installSnapshot(division, notification("a", 1, configuration(1, 0, "abc")));

        assertThat(configuration()).isEqualTo("1 abcde");
    }

    @Test
    void shouldNotConfirmAnEntryThatItsVoteHasNotSeen() throws Exception {
        append(request("a", 1, configuration(1, 0, "abc")));
        AtomicBoolean hasVoted = new AtomicBoolean();
        beforeAppend = () -> hasVoted.set(requestVote("b", 2, position(1, 0)));

        AppendEntriesReplyProto reply = send(request("a", 1, command(1, 1)).setPreviousLog(position(1, 0)));

        assertThat(hasVoted).isTrue();
        assertThat(reply.getResult()).isEqualTo(AppendResult.NOT_LEADER);
        assertThat(reply.getTerm()).isEqualTo(2);
    }

    @Test
    void shouldKeepTheConfigurationOfALeaderThatIsElectedDuringANotification() throws Exception {
        append(request("a", 1, configuration(1, 0, "abc")));
        FutureTask<AppendEntriesReplyProto> election = new FutureTask<>(() -> {
            assertThat(requestVote("b", 2, position(1, 0))).isTrue();
            return append(request("b", 2, configuration(2, 1, "abcde")).setPreviousLog(position(1, 0)));
        });
        beforeNotification = () -> {
            Thread voter = new Thread(election);
            voter.start();
            await().until(() -> election.isDone() || voter.getState() == Thread.State.BLOCKED);
        };

        follower.installSnapshot(division, notification("a", 1, configuration(1, 0, "abc")));
        get(election);

        assertThat(configuration()).isEqualTo("1 abcde");
    }

    @Test
    void shouldKeepAConfigurationThatHasOvertakenANotification() throws Exception {
        append(request("a", 1, configuration(1, 0, "abc"), configuration(1, 1, "abcde")));

        follower.installSnapshot(division, notification("a", 1, configuration(1, 0, "abc")));

        assertThat(configuration()).isEqualTo("1 abcde");
    }

    @Test
    void shouldAdoptTheConfigurationOfANotificationThatEndsItsCandidacy() throws Exception {
        append(request("a", 1, configuration(1, 0, "abc"), command(1, 1), configuration(1, 2, "abcd")));
        startElection(position(1, 2));

        follower.installSnapshot(division, notification("b", 1000, configuration(1000, 1, "abcde")));

        assertThat(configuration()).isEqualTo("1 abcde");
    }

    @Test
    void shouldContinueADownloadUnderANewLeaderWhoseLogBeginsEarlier() throws Exception {
        download = new CompletableFuture<>();
        follower.installSnapshot(division, notification("a", 1, configuration(1, 0, "abc")));
        InstallSnapshotRequestProto.Builder earlier = notification("b", 2, configuration(1, 0, "abc")).toBuilder();
        earlier.getNotificationBuilder().setFirstAvailableTermIndex(position(1, 5));

        assertThat(follower.installSnapshot(division, earlier.build()).getResult())
                .isEqualTo(InstallSnapshotResult.IN_PROGRESS);
    }

    @Test
    void shouldAcceptTheEntriesOfANewLeaderAfterAFailedDownload() throws Exception {
        download = new CompletableFuture<>();
        follower.installSnapshot(division, notification("a", 1, configuration(1, 0, "abc")));
        download.completeExceptionally(new IOException("the leader has died"));
        download = new CompletableFuture<>();

        append(request("b", 2, configuration(1, 0, "abc")));
    }

    @Test
    void shouldConfirmARepeatedEntryOnlyAfterItsFlush() throws Exception {
        append(request("a", 1, configuration(1, 0, "abc")));
        flush = new CompletableFuture<>();
        AppendEntriesRequestProto request =
                request("a", 1, command(1, 1)).setPreviousLog(position(1, 0)).build();
        var unused = sendAsync(request);

        CompletableFuture<AppendEntriesReplyProto> repeated = sendAsync(request);
        append(request("a", 1));
        assertThat(repeated).isNotDone();

        flush.complete(null);
        assertThat(get(repeated).getMatchIndex()).isOne();
    }

    @Test
    void shouldReadTheLogAgainAfterAFailedRead() throws Exception {
        applyTwoEntries();
        LogReader reader = new LogReader(logThatFailsOnceAt(1), Runnable::run);

        assertThatThrownBy(() -> reader.read(0)).isInstanceOf(RaftLogIOException.class);

        assertThat(reader.read(0)).extracting(LogEntryProto::getIndex).containsExactly(0L, 1L);
    }

    @Test
    void shouldAskForASnapshotAgainAfterATimeoutWhileOneIsDue() throws Exception {
        applyTwoEntries();
        snapshot = new CompletableFuture<>();
        assertThatThrownBy(() -> get(SnapshotRequests.send(server, snapshotRequest(20), () -> false)))
                .hasCauseInstanceOf(TimeoutIOException.class);

        RaftClientReply reply = get(SnapshotRequests.send(server, snapshotRequest(100), () -> {
            snapshot.complete(null);
            return true;
        }));

        assertThat(reply.isSuccess()).isTrue();
    }

    private void startElection(TermIndexProto last) throws IOException {
        server.startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(from("a"))
                .setLeaderLastEntry(last)
                .build());
    }
}
