package io.stanchion.node.peer;

import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.stub.MetadataUtils;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.nio.charset.StandardCharsets;

/** Tells the methods of a service where a call comes from. */
final class CallerAddress implements ServerInterceptor {
    private static final Context.Key<String> ADDRESS = Context.keyWithDefault("caller address", "");
    private static final Context.Key<String> NAME = Context.keyWithDefault("caller name", "");
    private static final Metadata.Key<byte[]> NAME_HEADER =
            Metadata.Key.of("stanchion-caller-bin", Metadata.BINARY_BYTE_MARSHALLER);

    /** Lets calls say who makes them: the user and the machine. */
    static ClientInterceptor naming(String caller) {
        Metadata headers = new Metadata();
        headers.put(NAME_HEADER, caller.getBytes(StandardCharsets.UTF_8));
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }

    /** The name and the address of the caller that this thread serves, for the audit log. */
    static String who() {
        return NAME.get() + " (" + present() + ")";
    }

    /** Of the call that this thread serves. */
    static String present() {
        return ADDRESS.get();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        SocketAddress remote = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
        String address = remote instanceof InetSocketAddress internet
                ? internet.getAddress().getHostAddress()
                : String.valueOf(remote);
        byte[] name = headers.get(NAME_HEADER);
        Context context = Context.current()
                .withValues(
                        ADDRESS, address, NAME, name == null ? "unknown" : new String(name, StandardCharsets.UTF_8));
        return Contexts.interceptCall(context, call, headers, next);
    }
}
