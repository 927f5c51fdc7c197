package io.stanchion.gateway.jetstream;

import com.google.protobuf.ByteString;
import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.LoadLimits;
import io.stanchion.proto.SourceNames;
import io.stanchion.proto.jetstream.SourcePosition;
import io.stanchion.proto.jetstream.StoredMessage;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamSource;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the header {@code Nats-Stream-Source} of the messages of one stream. Its fields are the origin, the sequence there, the filters, the
 * destinations, the original subject and, from nats-server 2.15 on, the identity of the origin. An archive of nats-server has no other record of
 * how far a source is copied. Immutable.
 */
final class SourceHeaders {
    static final String NAME = "Nats-Stream-Source";

    private static final Pattern FIELDS = Pattern.compile("([^ ]++) (\\d{1,19})(.*)", Pattern.DOTALL);

    /** The filters and destinations of each source, as nats-server writes them. All strings here have one character for each byte. */
    private final List<String> transforms = new ArrayList<>();

    /** The index of a source by its origin alone, and by its origin with each form of its transforms. */
    private final Map<String, Integer> indexes = new HashMap<>();

    SourceHeaders(StreamConfig config) {
        for (StreamSource source : config.getSourcesList()) {
            String origin = bytesOf(SourceNames.ofOrigin(source));
            String all = bytesOf(" " + SourceNames.ofTransforms(source));
            int index = transforms.size();
            indexes.putIfAbsent(origin, index);
            indexes.put(origin + bytesOf(" " + SourceNames.ofTransformsInCopy(source)), index);
            indexes.put(origin + all, index);
            transforms.add(all);
        }
    }

    private static String bytesOf(String text) {
        return ByteString.copyFromUtf8(text).toString(StandardCharsets.ISO_8859_1);
    }

    private record Found(Matcher header, int index, String subject) {}

    private @Nullable Found find(StoredMessage message) {
        Matcher header =
                FIELDS.matcher(HeaderBlock.of(message.getHeaders()).value(NAME).toString(StandardCharsets.ISO_8859_1));
        if (!header.matches()) {
            return null;
        }
        String[] rest = header.group(3).split(" ", 5); // the first is empty
        Integer index = indexes.get(header.group(1) + (rest.length < 3 ? "" : " " + rest[1] + " " + rest[2]));
        return index == null ? null : new Found(header, index, rest.length < 4 ? "" : " " + rest[3]);
    }

    /** Null unless one of the sources has stored this message. */
    @Nullable
    SourcePosition positionOf(StoredMessage message) {
        Found found = indexes.isEmpty() ? null : find(message);
        long sequence = found == null ? -1 : RequestFields.parseNumber(found.header.group(2));
        return found == null || !LoadLimits.areInRange(sequence)
                ? null
                : SourcePosition.newBuilder()
                        .setIndex(found.index)
                        .setSequence(sequence)
                        .setTimeNanos(message.getTimeNanos())
                        .build();
    }

    /**
     * The message with a header from which a nats-server resumes. A restored origin has another identity, and the server would copy all its
     * messages again, so the identity is left out.
     */
    StoredMessage forBackup(StoredMessage message) {
        Found found = indexes.isEmpty() ? null : find(message);
        if (found == null) {
            return message;
        }
        String changed = NAME + ": " + found.header.group(1) + " " + found.header.group(2) + transforms.get(found.index)
                + found.subject;
        HeaderBlock headers = HeaderBlock.of(message.getHeaders());
        List<String> lines = new ArrayList<>(headers.lines());
        int index = 0;
        while (!lines.get(index).startsWith(NAME + ":")) {
            index++;
        }
        lines.set(index, changed);
        return message.toBuilder()
                .setHeaders(headers.withOnly(lines).toByteString())
                .build();
    }
}
