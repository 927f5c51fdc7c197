package io.stanchion.gateway.stan.partition;

import com.google.protobuf.ByteString;
import io.stanchion.proto.stan.ConnectRequest;
import java.util.Optional;

/** The sessions of this partition, each as the request that has opened it. All IDs are qualified with their account. Thread-safe. */
public interface SessionDirectory {
    Optional<ConnectRequest> byClientId(String clientId);

    Optional<ConnectRequest> byConnId(ByteString connId);

    /** Whether a session with this connection ID has ended here recently. False proves nothing. */
    boolean hasEnded(ByteString connId);
}
