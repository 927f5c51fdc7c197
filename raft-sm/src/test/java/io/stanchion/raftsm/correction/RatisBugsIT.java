package io.stanchion.raftsm.correction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.Timestamp;
import org.assertj.core.util.introspection.FieldSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A minimal case for each report in {@code raft-sm/RATIS-REPORTS.md}. Each asserts the <em>wrong</em> behaviour of Ratis, so it fails when
 * Ratis is fixed and the correction can go.
 */
@InSuite(Suite.FAILOVER)
class RatisBugsIT extends RatisTestBase {
    @Override
    void configure(RaftProperties properties) {
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
    }

    @Override
    CompletableFuture<AppendEntriesReplyProto> sendAsync(AppendEntriesRequestProto request) throws IOException {
        return server.appendEntriesAsync(request);
    }

    @Test
    void confirmsAnEntryThatItsVoteHasNotSeen() throws Exception {
        append(request("a", 1, configuration(1, 0, "abc")));
        AtomicBoolean hasVoted = new AtomicBoolean();
        beforeAppend = () -> hasVoted.set(!Thread.holdsLock(division) && requestVote("b", 2, position(1, 0)));

        AppendEntriesReplyProto reply = send(request("a", 1, command(1, 1)).setPreviousLog(position(1, 0)));

        assertThat(hasVoted).isTrue();
        assertThat(reply.getResult()).isEqualTo(AppendResult.SUCCESS);
    }

    @Test
    void confirmsARepeatedEntryBeforeItsFlush() throws Exception {
        append(request("a", 1, configuration(1, 0, "abc")));
        flush = new CompletableFuture<>();
        AppendEntriesRequestProto.Builder request =
                request("a", 1, command(1, 1)).setPreviousLog(position(1, 0));
        var unused = sendAsync(request.build());

        assertThat(append(request).getMatchIndex()).isOne();
        assertThat(division.getRaftLog().getFlushIndex()).isZero();
    }

    @Test
    void commitsAnEntryOfADeposedLeader() throws Exception {
        append(request("a", 1, command(1, 0)));

        append(request("b", 2).setLeaderCommit(0));

        assertThat(division.getRaftLog().getLastCommittedIndex()).isZero();
        assertThat(send(request("b", 2, command(2, 0))).getResult()).isEqualTo(AppendResult.INCONSISTENCY);
    }

    @Test
    void forgetsAConfigurationThatReplacesAnEntry() throws Exception {
        append(request("a", 1, configuration(1, 0, "abc"), command(1, 1)));

        append(request("b", 2, configuration(2, 1, "abcd")).setPreviousLog(position(1, 0)));

        assertThat(configuration()).isEqualTo("0 abc");
    }

    @Test
    void forgetsAConfigurationBehindARepeatedEntry() throws Exception {
        append(request("a", 1, configuration(1, 0, "abc"), command(1, 1), configuration(1, 2, "abcd")));

        append(request("a", 1, command(1, 1)).setPreviousLog(position(1, 0)));

        assertThat(division.getRaftLog().get(2).hasConfigurationEntry()).isTrue();
        assertThat(configuration()).isEqualTo("0 abc");
    }

    @ParameterizedTest
    @CsvSource({"a, 1, NOT_LEADER", "b, 2, SNAPSHOT_UNAVAILABLE"})
    void adoptsTheConfigurationOfAnOutdatedNotification(String sender, long term, InstallSnapshotResult result)
            throws Exception {
        append(request("b", 2, configuration(1, 0, "abc"), configuration(2, 1, "abcd")));

        InstallSnapshotReplyProto reply =
                server.installSnapshot(notification(sender, term, configuration(1, 0, "abc")));

        assertThat(reply.getResult()).isEqualTo(result);
        assertThat(configuration()).isEqualTo("0 abc");
    }

    @Test
    void refusesTheEntriesOfANewLeaderAfterADownload() throws Exception {
        append(request("a", 1, configuration(1, 0, "abc")));
        download = new CompletableFuture<>();
        server.installSnapshot(notification("a", 1, configuration(1, 0, "abc")));
        download.complete(TermIndex.valueOf(1, 10));

        AppendEntriesReplyProto reply = send(request("b", 2, command(1, 1)).setPreviousLog(position(1, 0)));

        assertThat(reply.getResult()).isEqualTo(AppendResult.INCONSISTENCY);
        assertThat(reply.getNextIndex()).isOne();
    }

    @Test
    void offersASnapshotToAFollowerThatHasIt() throws Exception {
        applyTwoEntries();
        append(request("b", 2, command(2, 2)).setPreviousLog(position(1, 1))); // a new term starts a new segment
        get(division.getRaftLog().purge(1));
        assertThat(division.getRaftLog().getStartIndex()).isEqualTo(2);

        assertThat(newAppender(division.getRaftLog(), 1).shouldNotifyToInstallSnapshot())
                .isNotNull();
    }

    @Test
    void buildsNoRequestAfterAFailedRead() throws Exception {
        applyTwoEntries();
        LogAppender appender = newAppender(logThatFailsOnceAt(1), RaftLog.INVALID_LOG_INDEX);

        assertThatThrownBy(() -> appender.newAppendEntriesRequest(1, false)).isInstanceOf(RaftLogIOException.class);

        assertThatThrownBy(() -> appender.newAppendEntriesRequest(2, false)).hasMessage("buffer has 1 elements.");
    }

    /** Tries again if the machine is so slow that the first timeout passes before the second request. */
    @Test
    void failsASnapshotRequestAtTheTimeoutOfAnEarlierOne() throws Exception {
        applyTwoEntries();
        await().ignoreExceptions().untilAsserted(() -> {
            snapshot.complete(null);
            get(server.snapshotManagementAsync(snapshotRequest(300)));
            snapshot = new CompletableFuture<>();

            assertThat(server.snapshotManagementAsync(snapshotRequest(600_000)))
                    .failsWithin(Duration.ofSeconds(1))
                    .withThrowableThat()
                    .withCauseInstanceOf(TimeoutIOException.class);
        });
    }

    @Test
    void neverClosesIfApplyFailsMeanwhile() throws Exception {
        apply = new CompletableFuture<>();
        append(request("a", 1, configuration(1, 0, "abc"), command(1, 1)));
        append(request("a", 1).setPreviousLog(position(1, 1)).setLeaderCommit(1));
        await().until(() -> division.getRaftLog().getLastCommittedIndex() == 1);
        AtomicReference<Long> stopIndex = stopIndex();
        CompletableFuture<Void> closed = CompletableFuture.runAsync(division::close);
        await().until(() -> stopIndex.get() != null);

        apply.completeExceptionally(new IllegalStateException("a corrupt table"));

        assertThatThrownBy(() -> closed.get(1, TimeUnit.SECONDS)).isInstanceOf(TimeoutException.class);
        stopIndex.set(RaftLog.INVALID_LOG_INDEX); // ends the spinning thread
        get(closed);
    }

    @SuppressWarnings("unchecked") // the declared type of the field
    private AtomicReference<Long> stopIndex() {
        Supplier<?> updater =
                FieldSupport.extraction().fieldValue("state.stateMachineUpdater", Supplier.class, division);
        return FieldSupport.extraction().fieldValue("stopIndex", AtomicReference.class, updater.get());
    }

    /** The appender of Ratis, for a follower that has reported this snapshot and needs the entries after it. */
    private LogAppender newAppender(RaftLog log, long snapshotIndex) {
        return LogAppender.newLogAppenderDefault(
                played(
                        RaftServer.Division.class,
                        (self, method, arguments) ->
                                method.getName().equals("getRaftLog") ? log : method.invoke(division, arguments)),
                played(LeaderState.class, (self, method, arguments) -> false),
                played(FollowerInfo.class, (self, method, arguments) -> switch (method.getName()) {
                    case "getName" -> "a";
                    case "getSnapshotIndex" -> snapshotIndex;
                    case "getNextIndex" -> snapshotIndex + 1;
                    case "hasAttemptedToInstallSnapshot" -> true;
                    default -> Timestamp.currentTime();
                }));
    }
}
