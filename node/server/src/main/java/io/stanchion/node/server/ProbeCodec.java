package io.stanchion.node.server;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.stanchion.node.config.type.Secret;
import io.stanchion.proto.ft.Probe;
import io.stanchion.proto.ft.SignedProbe;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Optional;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** Encodes probes, and authenticates them if the group has a secret. Thread-safe. */
record ProbeCodec(Secret secret) {
    static final int BYTES_MAX = 16 << 10;

    private static final String ALGORITHM = "HmacSHA256";

    /** @param isAuthentic whether the sender has the secret of this member; always true without a secret */
    record Received(Probe probe, boolean isAuthentic) {}

    byte[] encode(Probe probe) {
        ByteString bytes = probe.toByteString();
        return SignedProbe.newBuilder()
                .setProbe(bytes)
                .setMac(ByteString.copyFrom(macOf(bytes)))
                .build()
                .toByteArray();
    }

    /** Empty if the bytes are not a probe. */
    Optional<Received> decode(byte[] bytes) {
        try {
            SignedProbe signed = SignedProbe.parseFrom(bytes);
            boolean isAuthentic = secret.isEmpty()
                    || MessageDigest.isEqual(
                            macOf(signed.getProbe()), signed.getMac().toByteArray());
            return Optional.of(new Received(Probe.parseFrom(signed.getProbe()), isAuthentic));
        } catch (InvalidProtocolBufferException e) {
            return Optional.empty();
        }
    }

    private byte[] macOf(ByteString bytes) {
        if (secret.isEmpty()) {
            return new byte[0];
        }
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(secret.value().getBytes(StandardCharsets.UTF_8), ALGORITHM));
            return mac.doFinal(bytes.toByteArray());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JVM has " + ALGORITHM, e);
        }
    }
}
