package io.stanchion.node.delivery;

import com.google.protobuf.ByteString;
import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.TimerHeaders;
import io.stanchion.proto.command.ResentLetter;
import io.stanchion.raftsm.delivery.state.ExhaustedMessage;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The dead letter of a JetStream consumer. It has the data and the headers of the message, and further headers for its origin. Headers that begin
 * with {@code Nats-} are renamed, so that the target and its copies do not deduplicate, expire, roll up or schedule because of them.
 */
public final class StreamDeadLetter {
    /** A message that has been a dead letter this often does not become one again. That ends loops through several streams. */
    static final int HOPS_MAX = 4;

    private static final String OWN = "Stanchion-Dead-";
    private static final String RENAMED = "Stanchion-Original-";
    private static final Pattern CONTROL = Pattern.compile("\\p{Cntrl}");
    private static final Pattern NUMBER = Pattern.compile("[0-9]{1,18}");

    /** Leaves room for the version, and for the header that counts the dropped ones. */
    private static final int HEADER_BYTES_MAX = HeaderBlock.STORED_BYTES_MAX - 64;

    private final StreamRecordCursor.Fields stored;
    private final HeaderBlock headers;
    private final @Nullable LargeMessageReference large;

    /** @param record of a message or a letter, without its length; for a large one, its {@link LargeMessageReference#reply} */
    public StreamDeadLetter(ByteString record, @Nullable LargeMessageReference large) {
        this.stored = StreamRecordCursor.parse(record);
        this.headers = HeaderBlock.of(stored.headers());
        this.large = large;
    }

    /** The letter for this message, as a run. Empty if the message must have none. */
    ByteString toLetter(ExhaustedMessage message, ExhaustedMessage.OfStream origin, long timestampNanos) {
        long hops = number("Hops") + 1;
        if (hops > HOPS_MAX) {
            return ByteString.EMPTY;
        }
        List<String> lines = new ArrayList<>(List.of(
                line("Reason", origin.isTerminated() ? "terminated" : "max_deliver"),
                line("Stream", origin.name()),
                line("Consumer", message.durableName()),
                line("Sequence", message.sequence()),
                line("Time", Instant.ofEpochSecond(0, timestampNanos)),
                line("Deliveries", message.deliveries()),
                line("Hops", hops),
                stored.subject().isEmpty()
                        ? line("Subject", origin.defaultSubject())
                        : HeaderBlock.line(OWN + "Subject", stored.subject())));
        if (!origin.detail().isEmpty()) {
            lines.add(line("Detail", CONTROL.matcher(origin.detail()).replaceAll(" ")));
        }
        lines.addAll(otherLines());
        return toRun(ByteString.copyFromUtf8(origin.target()), lines);
    }

    /** Whether this is a valid letter of that consumer. Any client with publish permission for the target stream can forge one. */
    public boolean isOf(String stream, String consumer) {
        ByteString subject = headers.value(OWN + "Subject");
        return headers.text(OWN + "Stream").equals(stream)
                && headers.text(OWN + "Consumer").equals(consumer)
                && !subject.isEmpty()
                && subject.toStringUtf8().chars().noneMatch(c -> " \t\r\n".indexOf(c) >= 0);
    }

    /** The sequence, the time and the subject of the original of this letter. */
    public ResentLetter.Builder origin() {
        return ResentLetter.newBuilder()
                .setSequence(number("Sequence"))
                .setSubject(headers.value(OWN + "Subject"))
                .setTimeNanos(TimerHeaders.parseTime(headers.text(OWN + "Time")));
    }

    /** A copy of the original of this letter, as a run. Of the renamed headers, only the message ID gets its name back. */
    public ByteString toCopy() {
        return toRun(
                headers.value(OWN + "Subject"),
                otherLines().stream()
                        .map(line ->
                                line.startsWith(RENAMED + "Nats-Msg-Id:") ? line.substring(RENAMED.length()) : line)
                        .toList());
    }

    private long number(String name) {
        String text = headers.text(OWN + name);
        return NUMBER.matcher(text).matches() ? Long.parseLong(text) : 0;
    }

    private static String line(String name, Object value) {
        return HeaderBlock.line(OWN + name, value.toString());
    }

    private List<String> otherLines() {
        return headers.without(OWN).lines().stream()
                .map(line -> line.startsWith("Nats-") ? RENAMED + line : line)
                .toList();
    }

    private ByteString toRun(ByteString subject, List<String> lines) {
        ByteString record = StreamRecordCursor.of(subject, toBlock(lines), stored.data());
        return large == null
                ? RunRecordCursor.of(record)
                : new LargeMessageReference(large.dataId(), large.dataBytes(), record).toRun();
    }

    private static ByteString toBlock(List<String> lines) {
        List<String> kept = new ArrayList<>();
        int bytes = 0;
        for (String line : lines) {
            if (bytes + line.length() <= HEADER_BYTES_MAX) {
                kept.add(line);
                bytes += line.length() + 2; // CRLF
            }
        }
        if (kept.size() < lines.size()) {
            kept.add(line("Dropped-Headers", lines.size() - kept.size()));
        }
        return HeaderBlock.EMPTY.with(kept).toByteString();
    }
}
