package io.stanchion.node.peer;

import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.stanchion.gateway.net.BindFailedException;
import io.stanchion.limit.RateLimitedLogger;
import io.stanchion.node.audit.AuditLog;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.peer.AppendRequest;
import io.stanchion.proto.peer.AppendResponse;
import io.stanchion.proto.peer.BackupReport;
import io.stanchion.proto.peer.BackupReportReply;
import io.stanchion.proto.peer.BackupRequest;
import io.stanchion.proto.peer.ChangeReply;
import io.stanchion.proto.peer.ChangeRequest;
import io.stanchion.proto.peer.CheckpointChunk;
import io.stanchion.proto.peer.Member;
import io.stanchion.proto.peer.MemberReply;
import io.stanchion.proto.peer.MemberRequest;
import io.stanchion.proto.peer.MeshFrame;
import io.stanchion.proto.peer.MeshReply;
import io.stanchion.proto.peer.NodeReport;
import io.stanchion.proto.peer.PeerGrpc;
import io.stanchion.proto.peer.PeerStateReply;
import io.stanchion.proto.peer.PeerStateRequest;
import io.stanchion.proto.peer.PullRequest;
import io.stanchion.proto.peer.StatusReply;
import io.stanchion.proto.peer.StatusRequest;
import io.stanchion.thread.Threads;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the peer port. Nodes that start ask each other questions before the rest of the node runs. */
public final class PeerServer implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(PeerServer.class);
    private static final RateLimitedLogger warnings = new RateLimitedLogger(log::warn);
    private static final int MESSAGE_BYTES_MAX = 64 << 20;
    private static final int FLOW_CONTROL_WINDOW = 4 << 20;

    private final String clusterId;
    private final PeerService service;
    private final PeerMesh mesh;
    private final @Nullable ConnectionLimitedPort limited;
    private final Server server;
    private volatile Instant lastBackup = Instant.EPOCH;

    /** Runs slow work: checkpoints and changes of members. Idle threads end. */
    private final ExecutorService slow = Executors.newCachedThreadPool(Threads.daemons("peer-slow"));

    /**
     * @param tls refuses connections from anything but nodes of this cluster
     * @param mesh accepts the streams of other nodes; it must know its peers, because it refuses unknown nodes
     * @throws IOException with the address, if the port cannot be opened
     */
    public static PeerServer start(
            String clusterId, String host, int port, PeerTls tls, PeerService service, PeerMesh mesh)
            throws IOException {
        PeerServer started = new PeerServer(clusterId, host, port, tls, service, mesh);
        try {
            started.server.start();
        } catch (IOException e) {
            throw new BindFailedException(
                    "peers",
                    host,
                    port,
                    "streaming.cluster.listen",
                    "streaming.cluster.peers, or -cluster without peers",
                    e);
        }
        return started;
    }

    private PeerServer(String clusterId, String host, int port, PeerTls tls, PeerService service, PeerMesh mesh) {
        this.clusterId = clusterId;
        this.service = service;
        this.mesh = mesh;
        MeshExecutorSelector meshOnLoop = new MeshExecutorSelector();
        NettyServerBuilder builder = NettyServerBuilder.forAddress(new InetSocketAddress(host, port))
                .addService(new Service())
                .executor(GrpcThreads.POOL)
                .addTransportFilter(meshOnLoop)
                .callExecutor(meshOnLoop)
                .intercept(new CallerAddressInterceptor())
                .intercept(new ClusterPin.Check(() -> service.status().getFoundedNanos()))
                .maxInboundMessageSize(MESSAGE_BYTES_MAX)
                .flowControlWindow(FLOW_CONTROL_WINDOW)
                .permitKeepAliveTime(500, TimeUnit.MILLISECONDS)
                .permitKeepAliveWithoutCalls(true)
                .keepAliveTime(1, TimeUnit.SECONDS)
                .keepAliveTimeout(2, TimeUnit.SECONDS);
        tls.secure(builder);
        this.limited = tls.isOn() ? new ConnectionLimitedPort(new TlsHandshakeQuota(mesh.limitCounters())) : null;
        if (limited != null) {
            limited.limit(builder);
        }
        this.server = builder.build();
    }

    public int port() {
        return server.getPort();
    }

    /** When a backup was last reported to this node; the epoch if none was. */
    public Instant lastBackup() {
        return lastBackup;
    }

    @Override
    public void close() {
        server.shutdownNow();
        if (limited != null) {
            limited.close();
        }
        slow.shutdownNow();
    }

    /** Returns whether the call was refused. */
    private boolean refuseOtherCluster(String callersCluster, StreamObserver<?> caller) {
        if (callersCluster.equals(clusterId)) {
            return false;
        }
        caller.onError(refusal("this is a node of cluster " + clusterId + ", not of " + callersCluster));
        return true;
    }

    private static Throwable refusal(String objection) {
        return Status.FAILED_PRECONDITION.withDescription(objection).asRuntimeException();
    }

    private final class Service extends PeerGrpc.PeerImplBase {
        @Override
        public StreamObserver<MeshFrame> mesh(StreamObserver<MeshReply> answers) {
            return new InboundMeshStream(mesh, answers, MeshExecutorSelector.currentLoop(), System::nanoTime);
        }

        @Override
        public void append(AppendRequest request, StreamObserver<AppendResponse> caller) {
            var unused = service.append(request.getBatch()).whenComplete((reply, failure) -> {
                if (reply == null) {
                    caller.onError(Status.UNAVAILABLE
                            .withDescription(String.valueOf(failure))
                            .asRuntimeException());
                    return;
                }
                caller.onNext(AppendResponse.newBuilder().setReply(reply).build());
                caller.onCompleted();
            });
        }

        @Override
        public void pullCheckpoint(PullRequest request, StreamObserver<CheckpointChunk> receiver) {
            if (refuseOtherCluster(request.getClusterId(), receiver)) {
                return;
            }
            slow.execute(new CheckpointSender(
                    service::newCheckpoint, request.getAtLeastIndex(), (ServerCallStreamObserver<CheckpointChunk>)
                            receiver));
        }

        @Override
        public void backup(BackupRequest request, StreamObserver<CheckpointChunk> receiver) {
            if (refuseOtherCluster(request.getClusterId(), receiver)) {
                return;
            }
            slow.execute(new BackupSender(
                    service.backups(), request, CallerAddressInterceptor.present(), (ServerCallStreamObserver<
                                    CheckpointChunk>)
                            receiver));
        }

        @Override
        public void reportBackup(BackupReport report, StreamObserver<BackupReportReply> caller) {
            if (refuseOtherCluster(report.getClusterId(), caller)) {
                return;
            }
            lastBackup = Instant.now();
            caller.onNext(BackupReportReply.getDefaultInstance());
            caller.onCompleted();
        }

        @Override
        public void peerState(PeerStateRequest request, StreamObserver<PeerStateReply> caller) {
            if (refuseOtherCluster(request.getClusterId(), caller)) {
                return;
            }
            String objection = PeerProtocol.check(request.getNodeId(), request.getProtocol());
            if (!objection.isEmpty()) {
                caller.onError(refusal(objection));
                return;
            }
            try {
                PeerStateReply.Builder reply =
                        service.peerState(request.getNodeId(), request.getDirectoryId()).toBuilder();
                if (!request.getConfiguration().isEmpty()) {
                    service.onConfiguration(request.getNodeId(), request.getConfiguration());
                }
                if (request.hasWatermark()) {
                    reply.mergeFrom(service.exchangeWatermark(
                            request.getNodeId(), request.getDirectoryId(), request.getWatermark()));
                }
                caller.onNext(reply.setProtocol(PeerProtocol.VERSION).build());
                caller.onCompleted();
            } catch (IOException e) {
                warnings.write(
                        "cannot record the report of node {}: {}", request.getNodeId(), String.valueOf(e.getMessage()));
                caller.onError(Status.UNAVAILABLE
                        .withDescription(String.valueOf(e.getMessage()))
                        .asRuntimeException());
            }
        }

        @Override
        public void discover(NodeReport report, StreamObserver<NodeReport> caller) {
            if (refuseOtherCluster(report.getClusterId(), caller)) {
                return;
            }
            try {
                caller.onNext(service.discover(report));
                caller.onCompleted();
            } catch (IOException e) {
                caller.onError(refusal(String.valueOf(e.getMessage())));
            }
        }

        @Override
        public void removeVoter(MemberRequest request, StreamObserver<MemberReply> caller) {
            change(
                    request,
                    caller,
                    "has lost its data, and is removed from the group",
                    ignored -> service.removeVoter(request.getNodeId()));
        }

        @Override
        public void addVoter(MemberRequest request, StreamObserver<MemberReply> caller) {
            Member self = request.getSelf();
            String address = self.getHost() + ":" + self.getPeerPort();
            change(
                    request,
                    caller,
                    (self.getMoved() ? "has moved to " : "has joined at ") + address,
                    service::addVoter);
        }

        @Override
        public void change(ChangeRequest request, StreamObserver<ChangeReply> caller) {
            if (refuseOtherCluster(request.getClusterId(), caller)) {
                return;
            }
            String who = request.getCaller() + " (" + CallerAddressInterceptor.present() + ")";
            slow.execute(() -> {
                ChangeReply reply;
                try {
                    reply = service.change(request);
                } catch (RuntimeException e) {
                    reply = ChangeReply.newBuilder()
                            .setError(fault("a change", e))
                            .build();
                }
                MembershipAudit.note(who, request, reply);
                caller.onNext(reply);
                caller.onCompleted();
            });
        }

        @Override
        public void status(StatusRequest request, StreamObserver<StatusReply> caller) {
            caller.onNext(service.status().toBuilder().setClusterId(clusterId).build());
            caller.onCompleted();
        }

        @Override
        public void admin(AdminRequest request, StreamObserver<AdminReply> caller) {
            if (!request.getClusterId().isEmpty() && refuseOtherCluster(request.getClusterId(), caller)) {
                return;
            }
            AdminRequest located = request.getPassedOn()
                    ? request
                    : request.toBuilder()
                            .setAddress(CallerAddressInterceptor.present())
                            .build();
            slow.execute(() -> {
                AdminReply reply;
                try {
                    reply = service.onAdminRequest(located);
                } catch (RuntimeException e) {
                    reply = AdminReply.newBuilder()
                            .setRefusal(fault(located.getRequestCase().name(), e))
                            .build();
                }
                caller.onNext(reply);
                caller.onCompleted();
            });
        }

        /** The caller gets an answer even if the request hits a bug. */
        private static String fault(String request, RuntimeException fault) {
            log.error("the request of an operator has failed request={}", request, fault);
            return "this node has failed to do it, and its log says why: " + fault;
        }

        /** @param done for the audit line. A refusal leaves none, because the node asks again until it succeeds. */
        private void change(
                MemberRequest request, StreamObserver<MemberReply> caller, String done, MemberChange change) {
            if (refuseOtherCluster(request.getClusterId(), caller)) {
                return;
            }
            String who = "node " + request.getNodeId() + " (" + CallerAddressInterceptor.present() + ")";
            slow.execute(() -> {
                MemberReply.Builder reply = MemberReply.newBuilder();
                try {
                    change.make(request.getSelf());
                    AuditLog.note(who, done);
                } catch (IOException | RuntimeException e) {
                    reply.setError(String.valueOf(e.getMessage()));
                }
                caller.onNext(reply.build());
                caller.onCompleted();
            });
        }
    }

    /** A request to the leader to change one member. */
    private interface MemberChange {
        void make(Member member) throws IOException;
    }
}
