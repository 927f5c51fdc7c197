package io.stanchion.raftsm.correction;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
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
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.ProtoUtils;
import org.apache.ratis.util.TimeDuration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;

/**
 * One real Ratis server, the follower c of the group a, b, c. It has no network: a test plays the other members. This class uses nothing of
 * Stanchion, so that it can be attached to a bug report.
 */
@Execution(CONCURRENT)
abstract class RatisTestBase {
    private static final RaftPeerId FOLLOWER = RaftPeerId.valueOf("c");
    private static final RaftGroupId GROUP = RaftGroupId.randomId();

    RaftServer server;
    RaftServer.Division division;

    /** Runs when Ratis has accepted a command, and has not added it to the log yet. */
    Runnable beforeAppend = () -> {};

    // The log worker, a command, a snapshot and the download of a snapshot wait for these.
    volatile CompletableFuture<Void> flush = CompletableFuture.completedFuture(null);
    volatile CompletableFuture<Void> apply = CompletableFuture.completedFuture(null);
    volatile CompletableFuture<Void> snapshot = CompletableFuture.completedFuture(null);
    volatile CompletableFuture<TermIndex> download = CompletableFuture.completedFuture(null);

    private final class Machine extends BaseStateMachine {
        @Override
        public TransactionContext startTransaction(LogEntryProto entry, RaftPeerRole role) {
            beforeAppend.run();
            return super.startTransaction(entry, role);
        }

        @Override
        public CompletableFuture<Void> flush(long index) {
            return CompletableFuture.completedFuture(flush.join());
        }

        @Override
        public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
            apply.join();
            return super.applyTransaction(transaction);
        }

        @Override
        public long takeSnapshot() {
            snapshot.join();
            return RaftLog.INVALID_LOG_INDEX;
        }

        @Override
        public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(RoleInfoProto role, TermIndex first) {
            return download;
        }
    }

    static final class NoNetwork implements RpcType, ServerFactory {
        @Override
        public String name() {
            return NoNetwork.class.getName();
        }

        @Override
        public RpcFactory newFactory(Parameters parameters) {
            return this;
        }

        @Override
        public RpcType getRpcType() {
            return this;
        }

        @Override
        public RaftServerRpc newRaftServerRpc(RaftServer server) {
            return played(RaftServerRpc.class, (self, method, arguments) -> switch (method.getName()) {
                case "getRpcType" -> this;
                case "requestVote" -> throw new IOException("no network");
                default -> null;
            });
        }
    }

    abstract void configure(RaftProperties properties);

    abstract CompletableFuture<AppendEntriesReplyProto> sendAsync(AppendEntriesRequestProto request) throws IOException;

    @BeforeEach
    void startServer(@TempDir Path directory) throws IOException {
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, new NoNetwork());
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.valueOf(10, TimeUnit.MINUTES));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.valueOf(11, TimeUnit.MINUTES));
        RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
        RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(properties, false);
        configure(properties);
        server = RaftServer.newBuilder()
                .setServerId(FOLLOWER)
                .setGroup(RaftGroup.valueOf(GROUP, peers("abc")))
                .setStateMachine(new Machine())
                .setProperties(properties)
                .build();
        server.start();
        division = server.getDivision(GROUP);
    }

    @AfterEach
    void stopServer() throws IOException {
        flush.complete(null);
        apply.complete(null);
        snapshot.complete(null);
        server.close();
    }

    static <T> T played(Class<T> type, InvocationHandler part) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, part));
    }

    static <T> T get(Future<T> future) throws Exception {
        return future.get(1, TimeUnit.MINUTES);
    }

    /** The log of the server, except that the first read of this entry fails. */
    RaftLog logThatFailsOnceAt(long index) {
        AtomicBoolean hasFailed = new AtomicBoolean();
        return played(RaftLog.class, (self, method, arguments) -> {
            if (method.getName().matches("get|getEntryWithData")
                    && arguments[0].equals(index)
                    && !hasFailed.getAndSet(true)) {
                throw new RaftLogIOException("too many open files");
            }
            return method.invoke(division.getRaftLog(), arguments);
        });
    }

    void applyTwoEntries() throws Exception {
        append(request("a", 1, configuration(1, 0, "abc"), command(1, 1)));
        append(request("a", 1).setPreviousLog(position(1, 1)).setLeaderCommit(1));
        await().until(() -> division.getInfo().getLastAppliedIndex() == 1);
    }

    static SnapshotManagementRequest snapshotRequest(long timeoutMillis) {
        return SnapshotManagementRequest.newCreate(ClientId.randomId(), FOLLOWER, GROUP, 1, timeoutMillis, 1);
    }

    static InstallSnapshotRequestProto notification(String leader, long term, LogEntryProto configuration) {
        return InstallSnapshotRequestProto.newBuilder()
                .setServerRequest(from(leader))
                .setLeaderTerm(term)
                .setNotification(NotificationProto.newBuilder().setFirstAvailableTermIndex(position(term, 10)))
                .setLastRaftConfigurationLogEntryProto(configuration)
                .build();
    }

    boolean requestVote(String candidate, long term, TermIndexProto last) {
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
    String configuration() {
        RaftConfiguration used = division.getRaftConf();
        return used.getLogEntryIndex() + " "
                + used.getCurrentPeers().stream()
                        .map(peer -> peer.getId().toString())
                        .sorted()
                        .collect(Collectors.joining());
    }

    AppendEntriesReplyProto append(AppendEntriesRequestProto.Builder request) throws Exception {
        AppendEntriesReplyProto reply = send(request);
        assertThat(reply.getResult()).isEqualTo(AppendResult.SUCCESS);
        return reply;
    }

    AppendEntriesReplyProto send(AppendEntriesRequestProto.Builder request) throws Exception {
        return get(sendAsync(request.build()));
    }

    static AppendEntriesRequestProto.Builder request(String leader, long term, LogEntryProto... entries) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(from(leader))
                .setLeaderTerm(term)
                .setLeaderCommit(RaftLog.INVALID_LOG_INDEX)
                .addAllEntries(List.of(entries));
    }

    static RaftRpcRequestProto.Builder from(String sender) {
        return RaftRpcRequestProto.newBuilder()
                .setRequestorId(RaftPeerId.valueOf(sender).toByteString())
                .setReplyId(FOLLOWER.toByteString())
                .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(GROUP));
    }

    static TermIndexProto position(long term, long index) {
        return TermIndexProto.newBuilder().setTerm(term).setIndex(index).build();
    }

    static LogEntryProto command(long term, long index) {
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.newBuilder()
                        .setClientId(ClientId.randomId().toByteString()))
                .build();
    }

    static LogEntryProto configuration(long term, long index, String members) {
        return LogEntryProto.newBuilder()
                .setTerm(term)
                .setIndex(index)
                .setConfigurationEntry(
                        RaftConfigurationProto.newBuilder().addAllPeers(ProtoUtils.toRaftPeerProtos(peers(members))))
                .build();
    }

    /** @param ids one letter for each */
    private static List<RaftPeer> peers(String ids) {
        return ids.chars()
                .mapToObj(id -> RaftPeer.newBuilder()
                        .setId(Character.toString(id))
                        .setAddress("127.0.0.1:" + id)
                        .build())
                .toList();
    }
}
