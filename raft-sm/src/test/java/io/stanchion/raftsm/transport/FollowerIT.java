package io.stanchion.raftsm.transport;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.stanchion.raftsm.transport.TransportSettings.Sockets;
import io.stanchion.testkit.LoopbackPorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.NotificationProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;

/** A real Ratis follower. The test plays its leaders, whose addresses nobody listens on. */
@Execution(CONCURRENT)
class FollowerIT {
    private static final RaftPeerId FOLLOWER = RaftPeerId.valueOf("c");
    private static final String MEMBERS = "abcde";

    private final int port = LoopbackPorts.free(MEMBERS.length());
    private final RaftGroup group = RaftGroup.valueOf(RaftGroupId.randomId(), peers("abc"));

    private RaftServer server;

    private RaftServer.Division division;
    private RaftRequestHandler handler;

    /** Runs when Ratis has accepted a command, and has not added it to the log yet. */
    private Runnable beforeAppend = () -> {};

    @BeforeEach
    void startFollower(@TempDir Path directory) throws IOException {
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
        for (String timeout :
                List.of("timeout.min", "timeout.max", "first-election.timeout.min", "first-election.timeout.max")) {
            properties.set("raft.server.rpc." + timeout, timeout.endsWith("min") ? "600s" : "700s");
        }
        properties.set("raft.server.log.appender.install.snapshot.enabled", "false");
        Sockets sockets = new Sockets(NioIoHandler.newFactory(), NioServerSocketChannel.class, NioSocketChannel.class);
        server = RaftServer.newBuilder()
                .setParameters(RaftTransport.use(
                        properties, new TransportSettings("127.0.0.1", port + 2, sockets, Optional.empty())))
                .setServerId(FOLLOWER)
                .setGroup(group)
                .setStateMachine(new BaseStateMachine() {
                    @Override
                    public TransactionContext startTransaction(LogEntryProto entry, RaftPeerRole role) {
                        beforeAppend.run();
                        return super.startTransaction(entry, role);
                    }
                })
                .setProperties(properties)
                .build();
        server.start();
        division = server.getDivision(group.getGroupId());
        handler = new RaftRequestHandler(server);
    }

    @AfterEach
    void stopFollower() throws IOException {
        server.close();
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
        server.startLeaderElection(StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(from("a"))
                .setLeaderLastEntry(position(1, 1))
                .build());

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
        handler.installSnapshot(InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(from("a"))
                .setLeaderTerm(1)
                .setNotification(NotificationProto.newBuilder().setFirstAvailableTermIndex(position(1, 1)))
                .setLastRaftConfigurationLogEntryProto(configuration(1, 0, "abc"))
                .build());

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

    private boolean requestVote(String candidate, long term, TermIndexProto last) {
        try {
            return server.requestVote(RequestVoteRequestProto.newBuilder()
                            .setServerRequest(from(candidate))
                            .setCandidateTerm(term)
                            .setCandidateLastEntry(last)
                            .build())
                    .getServerReply()
                    .getSuccess();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The index and the members of the configuration that the follower uses. */
    private String configuration() {
        RaftConfiguration used = division.getRaftConf();
        return used.getLogEntryIndex() + " "
                + used.getCurrentPeers().stream()
                        .map(peer -> peer.getId().toString())
                        .sorted()
                        .collect(Collectors.joining());
    }

    private AppendEntriesReplyProto append(AppendEntriesRequestProto.Builder request) throws Exception {
        AppendEntriesReplyProto reply = send(request);
        assertThat(reply.getResult()).isEqualTo(AppendResult.SUCCESS);
        return reply;
    }

    private AppendEntriesReplyProto send(AppendEntriesRequestProto.Builder request) throws Exception {
        return handler.append(request.build()).get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private AppendEntriesRequestProto.Builder request(String leader, long term, LogEntryProto... entries) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(from(leader))
                .setLeaderTerm(term)
                .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
                .addAllEntries(List.of(entries));
    }

    private RaftRpcRequestProto.Builder from(String sender) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(RaftPeerId.valueOf(sender).toByteString())
                .setReplyId(FOLLOWER.toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(group.getGroupId()));
    }

    private static TermIndexProto position(long term, long index) {
        return TermIndexProto.newBuilder().setTerm(term).setIndex(index).build();
    }

    private static LogEntryProto command(long term, long index) {
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                        .setClientId(ClientId.randomId().toByteString()))
                .build();
    }

    private LogEntryProto configuration(long term, long index, String members) {
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setConfigurationEntry(
                        RaftConfigurationProto.newBuilder().addAllPeers(ProtoUtils.toRaftPeerProtos(peers(members))))
                .build();
    }

    /** @param ids one letter for each */
    private List<RaftPeer> peers(String ids) {
        return ids.chars()
                .mapToObj(id -> RaftPeer.newBuilder()
                        .setId(Character.toString(id))
                        .setAddress("127.0.0.1:" + (port + MEMBERS.indexOf(id)))
                        .build())
                .toList();
    }
}
