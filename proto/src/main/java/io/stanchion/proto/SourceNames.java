package io.stanchion.proto;

import com.google.protobuf.ByteString;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamSource;
import io.stanchion.proto.jetstream.SubjectTransform;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The names that nats-server derives for mirrors and sources. They are the same here, so that a copy continues when its stream moves to the other server. */
public final class SourceNames {
    private static final String DIGITS = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz";
    private static final int HASH_CHARS = 8;
    private static final int KEY_BYTES = 16;
    private static final int TRANSFORMS_CHARS_MAX = 4096;

    private SourceNames() {}

    /** Tells a stream from an earlier stream of the same name. */
    public static String streamIdentity(long createdNanos) {
        return hash(Instant.ofEpochSecond(0, createdNanos).toString().replaceFirst("(\\.\\d*[1-9])0+Z", "$1Z"));
    }

    /** The first field of the header {@code Nats-Stream-Source}. */
    public static String ofOrigin(StreamSource source) {
        return source.getName()
                + (source.hasExternal() ? ":" + hash(source.getExternal().getApi()) : "")
                + (source.hasConsumer() ? ":C=" + hash(source.getConsumer().getName()) : "");
    }

    /** The third and the fourth field of that header. */
    public static String ofTransforms(StreamSource source) {
        return joined(source, SubjectTransform::getSrc) + " " + joined(source, SubjectTransform::getDest);
    }

    /** As {@link #ofTransforms}, but a hash stands for a long list, because each copy stores it. */
    public static String ofTransformsInCopy(StreamSource source) {
        String names = ofTransforms(source);
        return names.length() <= TRANSFORMS_CHARS_MAX ? names : hash(names) + " >";
    }

    private static String joined(StreamSource source, Function<SubjectTransform, String> part) {
        return StreamSources.transformsOf(source).stream()
                .map(part)
                .map(text -> text.isEmpty() ? ">" : text.replaceAll("\\s", ""))
                .collect(Collectors.joining("\f"));
    }

    /** The consumer through which a stream reads a remote origin. */
    public static String ofConsumer(String account, String domain, StreamConfig target, StreamSource source) {
        String ofStream = hash(target.getName() + " " + account + (domain.isEmpty() ? "" : " " + domain));
        if (source.hasConsumer()) {
            return source.getConsumer().getName();
        } else if (target.hasMirror()) {
            return "JS_MIRROR_" + ofStream;
        }
        boolean isRepeated = target.getSourcesList().stream()
                        .filter(other -> other.getName().equals(source.getName()))
                        .count()
                > 1;
        return "JS_SRC_" + hash(isRepeated ? ofStream + " " + ofOrigin(source) + " " + ofTransforms(source) : ofStream);
    }

    /** A key of fixed size for {@link StreamSources#identityOf}. */
    public static ByteString keyOf(StreamSource source) {
        return ByteString.copyFrom(sha256(StreamSources.identityOf(source).toByteArray()), 0, KEY_BYTES);
    }

    /** Eight letters and digits. */
    public static String hash(String text) {
        byte[] digest = sha256(text.getBytes(StandardCharsets.UTF_8));
        StringBuilder hash = new StringBuilder();
        for (int i = 0; i < HASH_CHARS; i++) {
            hash.append(DIGITS.charAt(Byte.toUnsignedInt(digest[i]) % DIGITS.length()));
        }
        return hash.toString();
    }

    private static byte[] sha256(byte[] input) {
        try {
            return MessageDigest.getInstance("SHA-256").digest(input);
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("each JDK has SHA-256", e);
        }
    }
}
