package io.stanchion.node.cli.importer;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.stanchion.gateway.jetstream.archive.JsonFields;
import io.stanchion.gateway.wire.Json;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.StoredMessage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads the messages of a stream at a nats-server in order. A request asks for the first message from a sequence on, so its response also proves
 * the gap before that message. Many requests are in flight, at the distance that the messages had lately. For one thread.
 */
final class SourceStreamReader {
    private static final int WINDOW_MAX = 256;

    /** The response if no message follows. */
    private static final StoredMessage NONE =
            StoredMessage.newBuilder().setSequence(Long.MAX_VALUE - 1).build();

    private final SourceJetStream server;
    private final String path;
    private final long last;

    /** The responses that are not returned yet, by the sequence of their request. */
    private final TreeMap<Long, StoredMessage> ahead = new TreeMap<>();

    private long next;
    private long stride = 1;
    private int window = 1;

    SourceStreamReader(SourceJetStream server, String stream, long first, long last) {
        this.server = server;
        this.last = last;
        path = "STREAM.MSG.GET." + stream;
        next = Math.max(1, first);
    }

    /** Returns null after the last message. */
    @Nullable
    StoredMessage next() throws SourceException, InterruptedException {
        while (next <= last) {
            StoredMessage message = knownFrom(next);
            if (message == null) {
                fetch();
            } else {
                next = message.getSequence() + 1;
                return message.getSequence() <= last ? message : null;
            }
        }
        return null;
    }

    private @Nullable StoredMessage knownFrom(long sequence) {
        Map.Entry<Long, StoredMessage> asked = ahead.floorEntry(sequence);
        return asked != null && asked.getValue().getSequence() >= sequence ? asked.getValue() : null;
    }

    private void fetch() throws SourceException, InterruptedException {
        ahead.headMap(next).clear();
        long bytes = ahead.values().stream()
                .mapToLong(StoredMessage::getSerializedSize)
                .sum();
        while (bytes > SourceJetStream.RESPONSE_BYTES_MAX || ahead.size() > 4 * WINDOW_MAX) {
            bytes -= ahead.pollLastEntry().getValue().getSerializedSize();
        }
        List<Long> asked = unknownSequences();
        List<String> requests = asked.stream()
                .map(sequence -> "{\"seq\":" + sequence + ",\"next_by_subj\":\">\"}")
                .toList();
        List<Long> gaps = new ArrayList<>();
        int bytesMax = 1;
        for (Map.Entry<Integer, byte[]> response :
                server.requestAll(path, requests).entrySet()) {
            long from = asked.get(response.getKey());
            StoredMessage message = parse(response.getValue());
            if (message.getSequence() < from) {
                throw new SourceException("the old server has answered " + path + " with another message than " + from);
            }
            ahead.put(from, message);
            gaps.add(message.getSequence() > last ? 0 : message.getSequence() - from);
            bytesMax = Math.max(bytesMax, response.getValue().length);
        }
        Collections.sort(gaps);
        stride = 1 + gaps.get(gaps.size() / 2);
        window = Math.max(
                1, Math.min(Math.min(4 * window, WINDOW_MAX), SourceJetStream.RESPONSE_BYTES_MAX / 2 / bytesMax));
    }

    private List<Long> unknownSequences() {
        List<Long> unknown = new ArrayList<>();
        for (long from = next; from <= last && unknown.size() < window; ) {
            StoredMessage known = knownFrom(from);
            if (known == null) {
                unknown.add(from);
                from += Math.min(stride, Objects.requireNonNullElse(ahead.higherKey(from), last + 1) - from);
            } else {
                from = known.getSequence() + 1;
            }
        }
        return unknown;
    }

    private StoredMessage parse(byte[] response) throws SourceException {
        StoredMessage.Builder message = StoredMessage.newBuilder();
        List<JsonNode> errors = new ArrayList<>();
        try {
            JsonFields.forEach(response, (name, value) -> {
                if (name.equals("message")) {
                    JsonFields.forEach(value, (field, content) -> read(field, content, message));
                } else if (name.equals("error")) {
                    errors.add(Json.readObject(value));
                }
            });
        } catch (IOException e) {
            throw new SourceException("the old server has sent a message that cannot be parsed", e);
        }
        if (errors.isEmpty()) {
            return message.build();
        } else if (errors.get(0).path("err_code").asInt() == JetStreamError.NO_MESSAGE_FOUND.code()) {
            return NONE;
        }
        throw SourceJetStream.refusal(path, errors.get(0));
    }

    private static void read(String field, JsonParser value, StoredMessage.Builder message) throws IOException {
        switch (field) {
            case "subject" -> message.setSubject(ByteString.copyFromUtf8(value.getText()));
            case "seq" -> message.setSequence(value.getLongValue());
            case "hdrs" -> message.setHeaders(UnsafeByteOperations.unsafeWrap(value.getBinaryValue()));
            case "data" -> message.setData(UnsafeByteOperations.unsafeWrap(value.getBinaryValue()));
            case "time" -> message.setTimeNanos(SourceStream.nanosOf(value.getText()));
            default -> {}
        }
    }
}
