package io.stanchion.raftsm.model;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.TimerHeaders;
import io.stanchion.proto.jetstream.ApiError;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A message for a stream of counters, and the message that is stored for it. Its texts have one character for each byte. Immutable. */
final class CounterMessage {
    /** Values are a part of the recorded replies, and converting one takes quadratic time. */
    private static final int DIGITS_MAX = 128;

    /** Each increment stores the sources again, however small it is. */
    private static final int SOURCES_BYTES_MAX = 8 << 10;

    private static final String INTEGER = "[+-]?\\d{1," + DIGITS_MAX + "}";
    private static final Pattern NUMBER = Pattern.compile(INTEGER);
    private static final Pattern BODY = Pattern.compile("\\{\"val\":\"(" + INTEGER + ")\"}");

    private static final String INCREMENT = "Nats-Incr";
    private static final String SOURCES = "Nats-Counter-Sources";
    private static final String ORIGIN = "Nats-Stream-Source";

    /** Of the fields in the header {@link #ORIGIN}. */
    private static final int ORIGIN_SUBJECT_INDEX = 4;

    private final ByteString subject;
    private final HeaderBlock headers;
    private final boolean hasData;

    /** Empty unless the data is the value of a counter. */
    private final String value;

    /**
     * @param value empty if the message is no valid counter
     * @param sources see {@link CounterSources}; empty if there are none
     */
    record State(String value, String sources) {
        static final State ZERO = new State("0", "");
        static final State BROKEN = new State("", "");
    }

    /** @param record to be stored, with its length; empty if there is an error */
    record Result(@Nullable ApiError error, State state, ByteString record) {
        /** A cursor at the record. */
        StreamRecordCursor read() {
            StreamRecordCursor cursor = new StreamRecordCursor(record);
            cursor.next();
            return cursor;
        }

        static Result of(JetStreamError error) {
            return of(error.toProto());
        }

        static Result of(ApiError error) {
            return new Result(error, State.BROKEN, ByteString.EMPTY);
        }
    }

    /** Reads the present record. */
    CounterMessage(StreamRecordCursor record) {
        subject = record.subject();
        headers = HeaderBlock.of(record.headers());
        hasData = record.dataBytes() > 0;
        Matcher body = BODY.matcher(record.dataBytes() > 2 * DIGITS_MAX ? "" : text(record.inlineData()));
        value = body.matches() ? body.group(1) : "";
    }

    /** The state that a stored message shows. */
    State state() {
        String sources = header(SOURCES);
        return sources.length() > SOURCES_BYTES_MAX ? State.BROKEN : new State(value, sources);
    }

    /** Adds the increment of a client. */
    Result addTo(State previous) {
        String increment = header(INCREMENT);
        if (increment.isEmpty()) {
            return Result.of(JetStreamError.INCREMENT_MISSING);
        } else if (!isNumber(increment)) {
            return Result.of(JetStreamError.INCREMENT_INVALID);
        } else if (hasData) {
            return Result.of(JetStreamError.INCREMENT_WITH_PAYLOAD);
        } else if (headers.hasPrefix("Nats-Expected-") || headers.has(TimerHeaders.ROLLUP)) {
            return Result.of(JetStreamError.INCREMENT_INVALID);
        }
        return sum(previous, new BigInteger(increment), previous.sources, headers);
    }

    /** Adds the change of the origin's value since its last copy. So the sum is right even if the origin has removed messages before they were copied. */
    Result addCopyTo(State previous) {
        if (header(INCREMENT).isEmpty()) {
            return Result.of(JetStreamError.INCREMENT_MISSING);
        }
        String[] origin = header(ORIGIN).split(" ", ORIGIN_SUBJECT_INDEX + 2);
        CounterSources sources = new CounterSources(previous.sources);
        String before = sources.put(
                origin[0], origin.length > ORIGIN_SUBJECT_INDEX ? origin[ORIGIN_SUBJECT_INDEX] : text(subject), value);
        if (value.isEmpty() || !isNumber(before)) {
            return Result.of(JetStreamError.COUNTER_BROKEN);
        }
        BigInteger increment = new BigInteger(value).subtract(new BigInteger(before));
        return sum(previous, increment, sources.toJson(), withHeader(headers, INCREMENT, increment.toString()));
    }

    private Result sum(State previous, BigInteger increment, String sources, HeaderBlock otherHeaders) {
        if (previous.value.isEmpty()) {
            return Result.of(JetStreamError.COUNTER_BROKEN);
        }
        String sum = new BigInteger(previous.value).add(increment).toString();
        if (!isNumber(sum)) {
            return Result.of(JetStreamError.COUNTER_TOO_LARGE.with(DIGITS_MAX));
        } else if (sources.length() > SOURCES_BYTES_MAX) {
            return Result.of(JetStreamError.COUNTER_SOURCES_TOO_LARGE.with(SOURCES_BYTES_MAX));
        }
        ByteString record = RunRecordCursor.of(StreamRecordCursor.of(
                subject,
                withHeader(otherHeaders, SOURCES, sources).toByteString(),
                bytes("{\"val\":\"" + sum + "\"}")));
        return new Result(null, new State(sum, sources), UnsafeByteOperations.unsafeWrap(record.toByteArray()));
    }

    /** Empty if the header is missing. */
    private String header(String name) {
        return text(headers.value(name)).trim();
    }

    /** Replaces all headers of this name, so that a client cannot forge one. An empty value only removes them. */
    private static HeaderBlock withHeader(HeaderBlock block, String name, String value) {
        return block.without(name + ":").with(value.isEmpty() ? List.of() : List.of(name + ": " + value));
    }

    private static boolean isNumber(String text) {
        return NUMBER.matcher(text).matches();
    }

    private static String text(ByteString bytes) {
        return bytes.toString(StandardCharsets.ISO_8859_1);
    }

    private static ByteString bytes(String text) {
        return ByteString.copyFrom(text, StandardCharsets.ISO_8859_1);
    }
}
