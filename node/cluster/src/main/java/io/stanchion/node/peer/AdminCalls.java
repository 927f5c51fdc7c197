package io.stanchion.node.peer;

import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.peer.BackupReport;
import io.stanchion.proto.peer.BackupRequest;
import io.stanchion.proto.peer.ChangeReply;
import io.stanchion.proto.peer.ChangeRequest;
import io.stanchion.proto.peer.CheckpointChunk;
import io.stanchion.proto.peer.NodeReport;
import io.stanchion.proto.peer.PeerGrpc;
import io.stanchion.proto.peer.StatusReply;
import io.stanchion.proto.peer.StatusRequest;
import java.io.IOException;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Calls to a node by its address, mostly from the operator's command line. Each call opens its own connection and blocks. */
public final class AdminCalls {
    private static final long STATUS_MILLIS = 3_000;

    /** Timeout of the first call: on a busy machine a new process needs seconds to load its classes. */
    private static final long FIRST_MILLIS = 10_000;

    private static final long CHANGE_MILLIS = 300_000;
    private static final long ADMIN_MILLIS = 40_000;

    /** The kind of a port, keyed by the first five bytes that it sends, as Netty reports bytes that are not HTTP/2: "INFO " and "HTTP/". */
    private static final Map<String, String> GREETINGS = Map.of("494e464f20", "clients", "485454502f", "monitoring");

    private final PeerTls tls;
    private final List<ClientInterceptor> interceptors;

    public AdminCalls(PeerTls tls) {
        this(tls, List.of());
    }

    private AdminCalls(PeerTls tls, List<ClientInterceptor> interceptors) {
        this.tls = tls;
        this.interceptors = interceptors;
    }

    /**
     * Calls that only the nodes of one cluster accept, see {@link ClusterPin}.
     *
     * @param foundedNanos from the status of a node; 0 for the first cluster that answers
     */
    public static AdminCalls withinCluster(PeerTls tls, long foundedNanos) {
        return new AdminCalls(tls, List.of(new ClusterPin(foundedNanos)));
    }

    /** Connections that stay open, for the same cluster as these calls. The caller closes them. */
    public PeerChannels openChannels(List<PeerAddress> nodes) {
        return new PeerChannels(tls, nodes, interceptors);
    }

    /** The node at that address is not known to belong to the cluster. It has not executed the call. */
    public static final class OtherClusterException extends IOException {
        private static final long serialVersionUID = 1;

        OtherClusterException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /** The node could not be reached, or closed the connection before it answered. */
    public static final class NoAnswerException extends IOException {
        private static final long serialVersionUID = 1;

        NoAnswerException(String message, Throwable cause) {
            super(message, cause);
        }
    }

    /** @throws IOException if the node does not answer */
    public StatusReply status(String host, int port) throws IOException {
        return call(host, port, STATUS_MILLIS, node -> node.status(StatusRequest.getDefaultInstance()));
    }

    /** As {@link #status}, with the longer timeout of a first call. */
    public StatusReply firstStatus(String host, int port) throws IOException {
        return call(host, port, FIRST_MILLIS, node -> node.status(StatusRequest.getDefaultInstance()));
    }

    /** @throws IOException if the node does not answer; a change that it refuses is a reply */
    public ChangeReply change(String host, int port, ChangeRequest request) throws IOException {
        return call(host, port, CHANGE_MILLIS, node -> node.change(request));
    }

    /** @throws IOException if the node does not answer; what it refuses is a reply */
    public AdminReply sendAdminRequest(String host, int port, AdminRequest request) throws IOException {
        return call(host, port, ADMIN_MILLIS, node -> node.admin(request));
    }

    /** Exchanges reports with a node that may or may not belong to the caller's cluster. */
    public NodeReport discover(String host, int port, NodeReport own) throws IOException {
        return call(host, port, FIRST_MILLIS, node -> node.discover(own));
    }

    /** Receives the chunks of a backup in order. */
    @FunctionalInterface
    public interface ChunkReader {
        void read(CheckpointChunk chunk) throws IOException;
    }

    /**
     * Takes a backup of a node. Blocks until the last part is read.
     *
     * @throws IOException if the node cannot provide a backup, or stops before the end; or if the reader fails
     */
    public void backup(String host, int port, BackupRequest request, ChunkReader reader) throws IOException {
        // If the reader fails, the node must be told to stop, because it serves one backup at a time.
        try (Context.CancellableContext reading = Context.current().withCancellation()) {
            Context before = reading.attach();
            try {
                connect(host, port, node -> {
                    Iterator<CheckpointChunk> chunks = node.backup(request);
                    while (chunks.hasNext()) {
                        reader.read(chunks.next());
                    }
                    return true;
                });
            } finally {
                reading.detach(before);
            }
        }
    }

    /** Notifies a node that a backup of its cluster is stored and usable. The node that has sent the backup cannot know that. */
    public void reportBackup(String host, int port, String clusterId) throws IOException {
        BackupReport report = BackupReport.newBuilder().setClusterId(clusterId).build();
        call(host, port, FIRST_MILLIS, node -> node.reportBackup(report));
    }

    private <T> T call(String host, int port, long millis, Function<PeerGrpc.PeerBlockingStub, T> question)
            throws IOException {
        return connect(host, port, node -> question.apply(node.withDeadlineAfter(millis, TimeUnit.MILLISECONDS)));
    }

    /** A call on an open connection. */
    private interface Exchange<T> {
        T with(PeerGrpc.PeerBlockingStub node) throws IOException;
    }

    private <T> T connect(String host, int port, Exchange<T> exchange) throws IOException {
        PeerAddress address = new PeerAddress("node", host, port);
        try (PeerChannels channels = openChannels(List.of(address))) {
            ManagedChannel channel = channels.to(address.nodeId());
            if (channel == null) {
                throw new IOException("closed");
            }
            return exchange.with(PeerGrpc.newBlockingStub(channel));
        } catch (StatusRuntimeException e) {
            Status status = e.getStatus();
            String prefix = host + ":" + port + ": ";
            if (status.getCode() == Status.Code.FAILED_PRECONDITION) {
                throw new IOException(prefix + status.getDescription(), e);
            }
            if (status.getCode() == ClusterPin.REFUSED) {
                throw new OtherClusterException(
                        prefix + status.getDescription() + "; see \"stanchion cluster status\"", e);
            }
            String other = otherPort(e);
            if (!other.isEmpty()) {
                throw new IOException(
                        prefix + "this is the port for " + other
                                + "; name the port for the other nodes, as in \"peers\" of the configuration",
                        e);
            }
            if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
                throw new NoAnswerException(prefix + "the node does not answer in time; it may be overloaded", e);
            }
            throw new NoAnswerException(prefix + "no node answers there (" + status.getCode() + ")", e);
        }
    }

    /** The purpose of the port, if it is another port of a node; empty if that is unknown. */
    private static String otherPort(StatusRuntimeException failure) {
        if (failure.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
            return "Raft";
        }
        String cause = String.valueOf(failure.getStatus().getCause());
        return GREETINGS.entrySet().stream()
                .filter(greeting -> cause.contains(greeting.getKey()))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse("");
    }
}
