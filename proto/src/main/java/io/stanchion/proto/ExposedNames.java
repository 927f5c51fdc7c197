package io.stanchion.proto;

import io.stanchion.platform.Platform;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The names under which JetStream shows channels and durables. They are valid in all client libraries, and no two channels or durables
 * share one. All names here are without an account.
 */
public final class ExposedNames {
    /** The key in the metadata of a stream whose value is the name of its channel. */
    public static final String CHANNEL_KEY = "stanchion.channel";

    private static final int LENGTH_MAX = 255;
    private static final String SEPARATOR = ":";
    private static final String QUEUE = "q";
    private static final char ESCAPE = '=';
    private static final String RESERVED = ".*>/\\:=";
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    /** No channel has two dots in a row, so no other stream name of a channel begins like this. */
    private static final String HASHED = "c::";

    /**
     * A durable subscription or a durable queue group.
     *
     * @param clientId empty for a queue group
     * @param queueGroup empty for a plain durable
     */
    public record Durable(String clientId, String durableName, String queueGroup) {
        /** {@code client:durable} or {@code q:durable:group}; null if that is too long for a consumer, or if there is no durable name. */
        public @Nullable String consumerName() {
            String name = queueGroup.isEmpty()
                    ? String.join(SEPARATOR, escape(clientId), escape(durableName))
                    : String.join(SEPARATOR, QUEUE, escape(durableName), escape(queueGroup));
            return durableName.isEmpty() || name.length() > LENGTH_MAX ? null : name;
        }
    }

    private ExposedNames() {}

    /** The name of a channel's stream: {@code orders.eu} becomes {@code orders:eu}. */
    public static String streamOf(String channel) {
        String name = Arrays.stream(channel.split("\\.", -1))
                .map(ExposedNames::escape)
                .collect(Collectors.joining(SEPARATOR));
        return name.length() <= LENGTH_MAX ? name : HASHED + hash(channel);
    }

    /** Whether this can be the name of a stream whose channel {@link #channelOf} cannot tell. */
    public static boolean isHashed(String stream) {
        return stream.startsWith(HASHED);
    }

    /** The channel that would have this stream; null if there can be none, or if the name {@link #isHashed}. */
    public static @Nullable String channelOf(String stream) {
        List<String> tokens = partsOf(stream);
        String channel = String.join(".", tokens);
        return !tokens.contains("") && streamOf(channel).equals(stream) ? channel : null;
    }

    /** The durable that would be shown as this consumer; null if there can be none. */
    public static @Nullable Durable durableOf(String consumer) {
        List<String> parts = partsOf(consumer);
        if (parts.size() < 2 || parts.contains("")) {
            return null;
        }
        Durable durable = parts.size() == 2
                ? new Durable(parts.get(0), parts.get(1), "")
                : new Durable("", parts.get(1), parts.get(2));
        return consumer.equals(durable.consumerName()) ? durable : null;
    }

    private static List<String> partsOf(String name) {
        return Arrays.stream(name.split(SEPARATOR, -1))
                .map(ExposedNames::unescape)
                .toList();
    }

    private static String escape(String part) {
        StringBuilder escaped = new StringBuilder();
        for (byte b : part.getBytes(StandardCharsets.UTF_8)) {
            if (b > ' ' && b <= '~' && RESERVED.indexOf(b) < 0) {
                escaped.append((char) b);
            } else {
                escaped.append(ESCAPE).append(HEX.toHexDigits(b));
            }
        }
        return escaped.toString();
    }

    /** Accepts any text. The callers check the result by escaping it again. */
    private static String unescape(String part) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(part.length());
        int at = 0;
        while (at < part.length()) {
            boolean isEscaped = part.charAt(at) == ESCAPE
                    && at + 2 < part.length()
                    && HexFormat.isHexDigit(part.charAt(at + 1))
                    && HexFormat.isHexDigit(part.charAt(at + 2));
            bytes.write(isEscaped ? HexFormat.fromHexDigits(part, at + 1, at + 3) : part.charAt(at));
            at += isEscaped ? 3 : 1;
        }
        return bytes.toString(StandardCharsets.UTF_8);
    }

    private static String hash(String channel) {
        return HEX.formatHex(Platform.sha256().digest(channel.getBytes(StandardCharsets.UTF_8)));
    }
}
