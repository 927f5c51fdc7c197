package io.stanchion.node.peer;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.stanchion.proto.peer.PeerGrpc;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;

/**
 * Keeps all calls of one command in one cluster. A command follows the addresses of members, and a node of another cluster with the same ID
 * may listen at one of them. So the command learns the founding time of the cluster from the first answer, and sends it in a header of each
 * later call. A node with another founding time refuses the call. Thread-safe.
 */
final class ClusterPin implements ClientInterceptor {
    /** The status of a refused call. Nothing else on the peer port uses it. */
    static final Status.Code REFUSED = Status.Code.NOT_FOUND;

    private static final Metadata.Key<String> FOUNDED =
            Metadata.Key.of("cluster-founded-nanos", Metadata.ASCII_STRING_MARSHALLER);
    private static final String UNKNOWN = "0";

    private final AtomicReference<String> founded;

    /** @param foundedNanos 0 if it is not known yet */
    ClusterPin(long foundedNanos) {
        founded = new AtomicReference<>(Long.toString(foundedNanos));
    }

    @Override
    public <Q, A> ClientCall<Q, A> interceptCall(MethodDescriptor<Q, A> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(ClientCall.Listener<A> listener, Metadata headers) {
                headers.put(FOUNDED, founded.get());
                super.start(learning(listener), headers);
            }
        };
    }

    private <A> ClientCall.Listener<A> learning(ClientCall.Listener<A> listener) {
        return new SimpleForwardingClientCallListener<>(listener) {
            @Override
            public void onHeaders(Metadata headers) {
                String reported = headers.get(FOUNDED);
                if (reported != null) {
                    founded.updateAndGet(known -> UNKNOWN.equals(known) ? reported : known);
                }
                super.onHeaders(headers);
            }
        };
    }

    /** The side of the node. Calls between nodes have no such header, and pass unchanged. */
    record Check(LongSupplier foundedNanos) implements ServerInterceptor {
        @Override
        public <Q, A> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
            String expected = headers.get(FOUNDED);
            if (expected == null) {
                return next.startCall(call, headers);
            }
            String own = Long.toString(foundedNanos.getAsLong());
            boolean isEmpty = own.equals(UNKNOWN);
            boolean isStatusOfNewMember = isEmpty && call.getMethodDescriptor().equals(PeerGrpc.getStatusMethod());
            if (expected.equals(UNKNOWN) || expected.equals(own) || isStatusOfNewMember) {
                return next.startCall(reporting(call, own), headers);
            }
            String reason = isEmpty
                    ? "the node there has no data of this cluster yet"
                    : "a node of another cluster answers there";
            call.close(REFUSED.toStatus().withDescription(reason), new Metadata());
            return new ServerCall.Listener<>() {};
        }

        private static <Q, A> ServerCall<Q, A> reporting(ServerCall<Q, A> call, String own) {
            return new SimpleForwardingServerCall<>(call) {
                @Override
                public void sendHeaders(Metadata headers) {
                    headers.put(FOUNDED, own);
                    super.sendHeaders(headers);
                }
            };
        }
    }
}
