package io.stanchion.node.peer;

import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.stub.MetadataUtils;
import java.time.Instant;

/** Remembers when {@code stanchion backup} last reported a stored backup, with a header of a call. Thread-safe. */
final class BackupReports implements ServerInterceptor {
    private static final Metadata.Key<String> HEADER =
            Metadata.Key.of("stanchion-backup", Metadata.ASCII_STRING_MARSHALLER);

    private volatile Instant last = Instant.EPOCH;

    /** Adds the report to calls. */
    static ClientInterceptor reporting() {
        Metadata headers = new Metadata();
        headers.put(HEADER, "stored");
        return MetadataUtils.newAttachHeadersInterceptor(headers);
    }

    /** The epoch if there was no report. */
    Instant last() {
        return last;
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        if (headers.containsKey(HEADER)) {
            last = Instant.now();
        }
        return next.startCall(call, headers);
    }
}
