package io.stanchion.raftsm.transport;

import io.stanchion.raftsm.correction.RatisRequirements;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;

/** Makes Ratis use this package. Ratis creates an instance by the name of this class. */
public final class NettyRpcType implements RpcType {
    private static final String SETTINGS = "stanchion.transport";

    /**
     * @param properties of the server that shall use this transport
     * @return the parameters for the same server
     */
    public static Parameters use(RaftProperties properties, TransportSettings settings) {
        RaftConfigKeys.Rpc.setType(properties, new NettyRpcType());
        RatisRequirements.configure(properties);
        Parameters parameters = new Parameters();
        parameters.put(SETTINGS, settings, TransportSettings.class);
        return parameters;
    }

    /**
     * Sends a write to the leader, which may be this server. Must be called by one thread, because the order of calls is the order of entries.
     *
     * @param server that uses this transport
     * @param request names the server that leads, as far as this one knows
     * @return the leader's answer, when it has applied the entry; fails if the outcome is unknown
     * @throws IOException if that server is not known here
     */
    public static CompletableFuture<RaftClientReply> submit(RaftServer server, RaftClientRequest request)
            throws IOException {
        return ((RaftRpc) server.getServerRpc()).submit(request);
    }

    /** By how much the election timeouts of this server are multiplied at present; see {@link ElectionBackoff}. */
    public static int electionBackoff(RaftServer server) {
        return ((RaftRpc) server.getServerRpc()).backoff().factor();
    }

    /** A leader sends its commit index to the followers without the usual delay. */
    public static void announceCommit(RaftServer server) {
        ((RaftRpc) server.getServerRpc()).announceCommit();
    }

    /** Whether a majority of the voters has accepted this leader in requests that were sent after the given {@link System#nanoTime}. */
    public static boolean isConfirmedAfter(RaftServer.Division leader, long nanos) {
        LeaseConfirmations replies = ((RaftRpc) leader.getRaftServer().getServerRpc()).confirmations();
        RaftConfiguration group = leader.getRaftConf();
        Timestamp after = Timestamp.valueOf(nanos);
        return replies.hasMajority(leader.getId(), group.getCurrentPeers(), after)
                && (group.getPreviousPeers().isEmpty()
                        || replies.hasMajority(leader.getId(), group.getPreviousPeers(), after));
    }

    @Override
    public String name() {
        return NettyRpcType.class.getName();
    }

    @Override
    public RpcFactory newFactory(@Nullable Parameters parameters) {
        if (parameters == null) {
            throw new IllegalArgumentException("the parameters that use() returns are missing");
        }
        return new Factory(this, parameters.getNonNull(SETTINGS, TransportSettings.class));
    }

    private record Factory(RpcType type, TransportSettings settings) implements ServerFactory {
        @Override
        public RpcType getRpcType() {
            return type;
        }

        @Override
        public RaftServerRpc newRaftServerRpc(RaftServer server) {
            return new RaftRpc(type, server, settings);
        }

        @Override
        public LogAppender newLogAppender(RaftServer.Division server, LeaderState leader, FollowerInfo follower) {
            RaftRpc rpc = (RaftRpc) server.getRaftServer().getServerRpc();
            NettyLogAppender appender = new NettyLogAppender(
                    server,
                    leader,
                    follower,
                    rpc.link(follower.getPeer()),
                    rpc.newReader(server.getRaftLog()),
                    rpc.confirmations(),
                    rpc.backoff(),
                    settings.guard());
            rpc.register(appender);
            return appender;
        }
    }
}
