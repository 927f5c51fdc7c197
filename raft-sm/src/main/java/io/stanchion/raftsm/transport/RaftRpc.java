package io.stanchion.raftsm.transport;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.group.ChannelGroup;
import io.netty.channel.group.DefaultChannelGroup;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.timeout.ReadTimeoutHandler;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.stanchion.raftsm.correction.LogReader;
import io.stanchion.raftsm.correction.OrderedVoteFile;
import io.stanchion.raftsm.transport.TransportSettings.Security;
import io.stanchion.raftsm.transport.TransportSettings.Sockets;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexReplyProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;

/** The port of a Raft server, and its links to the other servers. Thread-safe. */
final class RaftRpc implements RaftServerRpc, RaftServerAsynchronousProtocol {
    /** Or the longest election timeout, if that is longer. */
    private static final long REPLY_MILLIS_MAX = 3_000;

    /** The kernel repeats its attempt after one second, and then at growing intervals. */
    private static final int CONNECT_MILLIS_MAX = 2_000;

    /** The first handshake of a process needs seconds if CPU time is short. */
    private static final int HANDSHAKE_MILLIS_MAX = 10_000;

    /** How long the TLS close_notify may delay closing a stuck connection. */
    private static final int CLOSE_MILLIS_MAX = 100;

    /** How long a busy event loop may hold up the end of this server. It closes its connections afterwards. */
    private static final int END_MILLIS_MAX = 500;

    /** The other servers ping each connection every five seconds. */
    private static final int IDLE_SECONDS_MAX = 30;

    /** More connections than the other servers of a cluster of five open. A thread starts with its first connection. */
    private static final int THREADS_MAX = 12;

    private final RpcType type;
    private final RaftServer server;
    private final TransportSettings settings;
    private final EventLoopGroup accepting;

    /** For heartbeats and votes, and for connections of which nothing is known yet. */
    private final EventLoopGroup urgent;

    /**
     * One thread for the log, because a log entry passes through several connections: from a follower's client to the leader, to all followers,
     * and back. To wake a thread for each connection would cost more than its work.
     */
    private final EventLoopGroup entries;

    /** Reads old entries for lagging followers. Each follower has at most one read queued. */
    private final ThreadPoolExecutor disk = new ThreadPoolExecutor(
            1,
            1,
            IDLE_SECONDS_MAX,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            Threads.numberedDaemons("raft-read"));

    private final Bootstrap connections;
    private final BatchMerger merger;
    private final ElectionMonitor elections;
    private final RaftRequestHandler raftRequestHandler;
    private final Map<RaftPeerId, RaftPeerClient> links = new ConcurrentHashMap<>();
    private final Map<RaftPeerId, NettyLogAppender> appenders = new ConcurrentHashMap<>();
    private final LeaseConfirmations confirmations = new LeaseConfirmations();

    /** All open connections. After it was closed, it closes new ones at once. */
    private final ChannelGroup connected = new DefaultChannelGroup(GlobalEventExecutor.INSTANCE, true);

    private volatile @Nullable Channel listener;

    RaftRpc(RpcType type, RaftServer server, TransportSettings settings) {
        this.type = type;
        this.server = server;
        this.settings = settings;
        this.elections = new ElectionMonitor(server.getProperties());
        Sockets sockets = settings.sockets();
        this.accepting = newLoop("raft-accept", sockets);
        this.urgent = new BalancedEventLoopGroup("raft-urgent", THREADS_MAX, sockets.handlers());
        this.entries = newLoop("raft-log", sockets);
        this.merger = new BatchMerger(this::append, System::nanoTime, this::scheduleMergeCheck);
        this.raftRequestHandler =
                new RaftRequestHandler(server, settings.guard(), merger::submit, elections, settings.memory());
        disk.allowCoreThreadTimeOut(true);
        this.connections = new Bootstrap()
                .group(entries)
                .channel(sockets.connecting())
                .resolver(new AsyncResolver())
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_MILLIS_MAX);
    }

    private static EventLoopGroup newLoop(String name, Sockets sockets) {
        return new MultiThreadIoEventLoopGroup(1, Threads.numberedDaemons(name), sockets.handlers());
    }

    @Override
    public void start() throws IOException {
        if (settings.port() == TransportSettings.NO_PORT) {
            return;
        }
        for (RaftGroupId group : server.getGroupIds()) {
            OrderedVoteFile.install(server.getDivision(group));
            elections.start(server.getDivision(group), entries);
        }
        try {
            listener = new ServerBootstrap()
                    .group(accepting, urgent)
                    .channel(settings.sockets().listening())
                    .childOption(ChannelOption.TCP_NODELAY, true)
                    .childOption(ChannelOption.ALLOCATOR, PooledByteBufAllocator.DEFAULT)
                    .childHandler(new Incoming())
                    .bind(settings.host(), settings.port())
                    .sync()
                    .channel();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while opening the port");
        }
    }

    /**
     * Closes the connections before their event loops end: Netty does not close those of a loop that is busy when it is told to end. If this node
     * then started again in the same process, another server could send entries on such a connection, and wait ten seconds for the answer.
     */
    @Override
    public void close() {
        Channel open = listener;
        if (open != null) {
            open.close().awaitUninterruptibly(); // the port may be bound again at once
        }
        merger.stopMerging();
        connected.close().awaitUninterruptibly(END_MILLIS_MAX);
        accepting.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        urgent.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        entries.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        disk.shutdown();
    }

    @Override
    public void addRaftPeers(Collection<RaftPeer> peers) {
        for (RaftPeer peer : peers) {
            if (!peer.getId().equals(server.getId())) {
                link(peer);
            }
        }
    }

    RaftPeerClient link(RaftPeer peer) {
        return links.computeIfAbsent(peer.getId(), id -> open(peer));
    }

    ElectionBackoff backoff() {
        return elections.backoff();
    }

    LeaseConfirmations confirmations() {
        return confirmations;
    }

    /** Replaces the earlier appender for the same follower. */
    void register(NettyLogAppender appender) {
        appenders.put(appender.getFollowerId(), appender);
    }

    void announceCommit() {
        appenders.values().stream().filter(NettyLogAppender::isRunning).forEach(NettyLogAppender::announceCommit);
    }

    LogReader newReader(RaftLog log) {
        return new LogReader(log, disk);
    }

    private RaftPeerClient open(RaftPeer peer) {
        Supplier<InetSocketAddress> address = () -> addressOf(settings.locator().apply(peer));
        Bootstrap toPeer = connections.clone().handler(new Outgoing(address));
        return new RaftPeerClient(
                peer.getId().toString(),
                address,
                toPeer,
                urgent.next(),
                entries.next(),
                () -> isMember(peer.getId()),
                backoff()::maxMillis);
    }

    private static InetSocketAddress addressOf(RaftPeer peer) {
        String address = peer.getAddress();
        int colon = address.lastIndexOf(':');
        String host = address.substring(0, colon).replaceAll("[\\[\\]]", ""); // an IPv6 address has brackets
        // The name is resolved for each new connection, since the other server may get another address.
        return InetSocketAddress.createUnresolved(host, Integer.parseInt(address.substring(colon + 1)));
    }

    private boolean isMember(RaftPeerId peer) {
        for (RaftGroupId group : server.getGroupIds()) {
            try {
                RaftConfiguration members = server.getDivision(group).getRaftConf();
                if (Stream.of(members.getCurrentPeers(), members.getPreviousPeers())
                        .flatMap(Collection::stream)
                        .anyMatch(member -> member.getId().equals(peer))) {
                    return true;
                }
            } catch (IOException e) {
                return true; // this server is starting or stopping
            }
        }
        return false;
    }

    @Override
    public void handleException(RaftPeerId peer, Exception failure, boolean reconnect) {
        // a link detects failures itself
    }

    @Override
    public RpcType getRpcType() {
        return type;
    }

    @Override
    public InetSocketAddress getInetSocketAddress() {
        return new InetSocketAddress(settings.host(), settings.port());
    }

    // Writes to this server

    private CompletableFuture<RaftClientReply> append(RaftClientRequest write) throws IOException {
        // through the division: the server-level call hands each request to another thread and waits for it
        return ((RaftClientAsynchronousProtocol) server.getDivision(write.getRaftGroupId()))
                .submitClientRequestAsync(write);
    }

    private void scheduleMergeCheck(Runnable check) {
        var unused = entries.schedule(check, BatchMerger.CHECK_NANOS, TimeUnit.NANOSECONDS);
    }

    // Requests to other servers

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        RequestVoteRequestProto guarded = settings.guard().asCandidate(request);
        elections.onVoteRequested(request);
        RaftPeerId voter = RaftPeerId.valueOf(request.getServerRequest().getReplyId());
        Timestamp sent = Timestamp.currentTime();
        CompletableFuture<RequestVoteReplyProto> answer = linkTo(voter).request(RaftCallType.REQUEST_VOTE, guarded);
        var unused = answer.thenAccept(reply -> elections.onVoteReply(request, reply, sent.elapsedTimeMs()));
        return await(voter, answer);
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
            throws IOException {
        RaftPeerId transferee = RaftPeerId.valueOf(request.getServerRequest().getReplyId());
        return await(transferee, linkTo(transferee).request(RaftCallType.START_ELECTION, request));
    }

    @Override
    public RaftServerAsynchronousProtocol async() {
        return this;
    }

    @Override
    public CompletableFuture<ReadIndexReplyProto> readIndexAsync(ReadIndexRequestProto request) throws IOException {
        return linkTo(RaftPeerId.valueOf(request.getServerRequest().getReplyId()))
                .request(RaftCallType.READ_INDEX, request);
    }

    private <A> A await(RaftPeerId id, CompletableFuture<A> answer) throws IOException {
        long millis = Math.max(REPLY_MILLIS_MAX, backoff().maxMillis());
        try {
            return answer.get(millis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for " + id);
        } catch (ExecutionException e) {
            throw new IOException(id + " did not answer: " + e.getCause(), e);
        } catch (TimeoutException e) {
            throw new IOException(id + " did not answer within " + millis + " ms", e);
        }
    }

    CompletableFuture<RaftClientReply> submit(RaftClientRequest request) throws IOException {
        if (request.getServerId().equals(server.getId())) {
            return merger.submit(request);
        }
        return linkTo(request.getServerId())
                .submit(ClientProtoUtils.toRaftClientRequestProto(request))
                .thenApply(ClientProtoUtils::toRaftClientReply);
    }

    private RaftPeerClient linkTo(RaftPeerId peer) throws IOException {
        RaftPeerClient link = links.get(peer);
        if (link == null) {
            throw new IOException("unknown Raft peer " + peer);
        }
        return link;
    }

    /** {@link NettyLogAppender} sends entries and heartbeats. */
    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) {
        throw new UnsupportedOperationException();
    }

    @Override
    public CompletableFuture<AppendEntriesReplyProto> appendEntriesAsync(AppendEntriesRequestProto request) {
        throw new UnsupportedOperationException();
    }

    /** {@link NettyLogAppender} sends these too. */
    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) {
        throw new UnsupportedOperationException();
    }

    // Connections

    private static void addFrames(SocketChannel connection) {
        connection
                .pipeline()
                .addLast(new LengthFieldBasedFrameDecoder(
                        RaftCallType.FRAME_BYTES_MAX, 0, RaftCallType.LENGTH_BYTES, 0, RaftCallType.LENGTH_BYTES));
    }

    private static SslHandler timed(SslHandler handler) {
        handler.setHandshakeTimeoutMillis(HANDSHAKE_MILLIS_MAX);
        handler.setCloseNotifyFlushTimeoutMillis(CLOSE_MILLIS_MAX);
        return handler;
    }

    /** A connection to another server. */
    private final class Outgoing extends ChannelInitializer<SocketChannel> {
        private final Supplier<InetSocketAddress> peer;

        Outgoing(Supplier<InetSocketAddress> peer) {
            this.peer = peer;
        }

        @Override
        protected void initChannel(SocketChannel connection) {
            connected.add(connection);
            InetSocketAddress address = peer.get();
            settings.security()
                    .map(security -> security.clientTls()
                            .newHandler(connection.alloc(), address.getHostString(), address.getPort()))
                    .ifPresent(tls -> connection.pipeline().addLast(timed(tls)));
            addFrames(connection);
        }
    }

    /** An incoming connection, which is not authenticated yet. */
    private final class Incoming extends ChannelInitializer<SocketChannel> {
        @Override
        protected void initChannel(SocketChannel connection) {
            connected.add(connection);
            Security security = settings.security().orElse(null);
            if (security != null) {
                if (!security.quota()
                        .tryAcquire(connection, connection.remoteAddress().getAddress())) {
                    connection.close();
                    return;
                }
                connection.pipeline().addLast(timed(security.serverTls().newHandler(connection.alloc())));
            }
            connection.pipeline().addLast(new ReadTimeoutHandler(IDLE_SECONDS_MAX));
            addFrames(connection);
            connection
                    .pipeline()
                    .addLast(
                            new LogConnectionMigrator(entries.next(), IDLE_SECONDS_MAX),
                            new InboundCallHandler(raftRequestHandler));
        }
    }
}
