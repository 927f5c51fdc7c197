package io.stanchion.raftsm.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.memory.MemoryPlan;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Test;

/** Ratis is played by the test, which completes its writes one by one. */
class RaftRequestHandlerTest {
    private final Deque<CompletableFuture<AppendEntriesReplyProto>> writes = new ArrayDeque<>();
    private long onDisk;
    private long applied;

    private final RaftLog log = played(RaftLog.class, (self, method, arguments) -> onDisk);

    /** A new member is starting until it has caught up. */
    private final DivisionInfo info =
            played(DivisionInfo.class, (self, method, arguments) -> switch (method.getName()) {
                case "getLifeCycleState" -> LifeCycle.State.STARTING;
                case "isFollower" -> true;
                case "getCurrentTerm" -> 0L;
                default -> applied;
            });

    private final RaftServer.Division division = played(
            RaftServer.Division.class,
            (self, method, arguments) -> method.getName().equals("getInfo") ? info : log);
    private final RaftRequestHandler raftRequestHandler = new RaftRequestHandler(
            played(RaftServer.class, (self, method, arguments) -> {
                if (method.getName().equals("getDivision")) {
                    return division;
                } else if (method.getName().equals("getId")) {
                    return RaftPeerId.valueOf("a~new");
                }
                writes.add(new CompletableFuture<>());
                return writes.getLast();
            }),
            RequestGuard.NONE,
            write -> new CompletableFuture<>(),
            new ElectionMonitor(new RaftProperties()),
            MemoryPlan.ofWholeHeap());

    private static <T> T played(Class<T> type, InvocationHandler part) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, part));
    }

    /** Ratis answers a repetition at once, because it has the entries in its memory. */
    @Test
    void shouldConfirmRepeatedEntriesOnlyWhenTheirFirstWriteHasEnded() throws IOException {
        CompletableFuture<AppendEntriesReplyProto> first = raftRequestHandler.append(entry(7));
        CompletableFuture<AppendEntriesReplyProto> again = raftRequestHandler.append(entry(7));

        writes.getLast().complete(stored(7));
        assertThat(again).isNotDone();

        onDisk = 7;
        writes.getFirst().complete(stored(7));
        assertThat(first).isCompleted();
        assertThat(again).isCompletedWithValue(stored(7));
    }

    @Test
    void shouldNotConfirmRepeatedEntriesWhoseFirstWriteHasFailed() throws IOException {
        CompletableFuture<AppendEntriesReplyProto> first = raftRequestHandler.append(entry(7));
        CompletableFuture<AppendEntriesReplyProto> again = raftRequestHandler.append(entry(7));
        onDisk = 6;
        writes.getLast().complete(stored(7));
        writes.getFirst().completeExceptionally(new IOException("no space left on device"));

        assertThat(first).isCompletedExceptionally();
        assertThatThrownBy(again::join).hasMessageContaining("entry 7 is not on disk, only those up to 6 are");
    }

    @Test
    void shouldNotHoldUpHeartbeats() throws IOException {
        raftRequestHandler.append(entry(7)).isDone();
        CompletableFuture<AppendEntriesReplyProto> heartbeat = raftRequestHandler.append(heartbeat());
        writes.getLast().complete(stored(0));
        assertThat(heartbeat).isCompleted();
    }

    @Test
    void shouldDelayConfirmationsWhileApplyIsFarBehind() throws IOException {
        ByteString data = ByteString.copyFrom(new byte[4 << 20]);
        CompletableFuture<AppendEntriesReplyProto> last;
        do {
            AppendEntriesRequestProto.Builder request = entry(onDisk + 1).toBuilder();
            request.getEntriesBuilder(0).getStateMachineLogEntryBuilder().setLogData(data);
            last = raftRequestHandler.append(request.build());
            writes.getLast().complete(stored(++onDisk));
        } while (last.isDone() && onDisk < 100);
        assertThat(onDisk).isEqualTo(9);

        applied = 2;
        var unused = raftRequestHandler.append(heartbeat());
        writes.getLast().complete(stored(0));
        assertThat(last).isCompletedWithValue(stored(9));
    }

    /** A restored cluster can have the address of an old one that still runs. */
    @Test
    void shouldRefuseRequestsForAServerWithAnotherName() throws IOException {
        assertThat(raftRequestHandler.checkAddressee(requestFor("a~new"))).isSameAs(raftRequestHandler);
        assertThatThrownBy(() -> raftRequestHandler.checkAddressee(requestFor("a")))
                .isInstanceOf(IOException.class)
                .hasMessage("this is a~new, not a");
    }

    private static RaftRpcRequestProto requestFor(String name) {
        return RaftRpcRequestProto.newBuilder()
                .setReplyId(RaftPeerId.valueOf(name).toByteString())
                .build();
    }

    private static AppendEntriesRequestProto heartbeat() {
        return entry(0).toBuilder().clearEntries().build();
    }

    private static AppendEntriesRequestProto entry(long index) {
        RaftGroupId group = RaftGroupId.valueOf(new UUID(1, 2));
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(
                        RaftRpcRequestProto.newBuilder().setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(group)))
                .addEntries(LogEntryProto.newBuilder().setIndex(index))
                .build();
    }

    private static AppendEntriesReplyProto stored(long index) {
        return AppendEntriesReplyProto.newBuilder()
                .setResult(AppendResult.SUCCESS)
                .setMatchIndex(index)
                .build();
    }
}
