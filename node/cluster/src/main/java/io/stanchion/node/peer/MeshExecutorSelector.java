package io.stanchion.node.peer;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallExecutorSupplier;
import io.grpc.ServerTransportFilter;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.internal.ThreadExecutorMap;
import io.stanchion.proto.peer.PeerGrpc;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The event loop that reads a message from another node also passes it to the router, which never blocks. A thread in between took a
 * fifth of the CPU time of a delivery. All other calls run on gRPC's threads.
 */
final class MeshExecutorSelector extends ServerTransportFilter implements ServerCallExecutorSupplier {
    private static final Attributes.Key<EventExecutor> LOOP = Attributes.Key.create("event loop");

    static EventExecutor currentLoop() {
        return Objects.requireNonNull(ThreadExecutorMap.currentExecutor(), "not on an event loop");
    }

    @Override
    public Attributes transportReady(Attributes attributes) {
        return attributes.toBuilder().set(LOOP, currentLoop()).build();
    }

    /** gRPC begins each call on one of its own threads. */
    @Override
    public <Q, A> @Nullable Executor getExecutor(ServerCall<Q, A> call, Metadata metadata) {
        if (!call.getMethodDescriptor().equals(PeerGrpc.getMeshMethod())) {
            return null;
        }
        EventExecutor loop = Objects.requireNonNull(call.getAttributes().get(LOOP));
        return task -> {
            if (loop.inEventLoop()) {
                task.run();
            } else {
                loop.execute(task);
            }
        };
    }
}
