package io.stanchion.gateway.core.trace;

import com.fasterxml.jackson.core.JsonGenerator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.wire.Json;
import io.stanchion.proto.AuthorizedRecipient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * What this node reports about one message, in the JSON of nats-server. Its size is limited, whatever the message reaches. The routing thread
 * fills it; only {@link #onStreamAnswered} comes from another thread.
 */
final class TraceEvent {
    private static final int HEADER_CHARS_MAX = 4 << 10;
    private static final int ENTRY_CHARS_MAX = 32 << 10;
    private static final int HOPS_MAX = 64;
    private static final int NAME_CHARS_MAX = 256;
    private static final int OVERHEAD_BYTES = 2 << 10;

    private final TracingServer server;
    private final String account;
    private final Subject subject;
    private final TraceEndpoint ingress;
    private final Instant arrived = Instant.now();
    private final String request;
    private final MemoryCharge charge;
    private final Subject destination;
    private final AuthorizedRecipient recipient;
    private final Consumer<Message> sink;

    // Guarded by this, like the charge
    private final StringBuilder entries = new StringBuilder();
    private String ingressError = "";
    private int hops;
    private int omitted;
    private int awaitedStreams;
    private boolean isRouted;
    private boolean isSent;

    TraceEvent(
            TracingServer server,
            String account,
            Message message,
            TraceEndpoint ingress,
            MemoryCharge charge,
            Subject destination,
            Consumer<Message> sink) {
        this.server = server;
        this.account = account;
        this.subject = message.subject();
        this.ingress = ingress;
        this.request = Json.compact(json -> writeRequest(message, json));
        this.charge = charge;
        this.destination = destination;
        this.recipient = AuthorizedRecipient.ofJetStream(
                Objects.requireNonNull(message.sender()).login(), false);
        this.sink = sink;
    }

    Subject destination() {
        return destination;
    }

    static String shortened(String name) {
        return name.length() <= NAME_CHARS_MAX ? name : name.substring(0, NAME_CHARS_MAX);
    }

    private static void writeRequest(Message message, JsonGenerator json) throws IOException {
        Map<String, List<String>> headers = new LinkedHashMap<>();
        int[] chars = {0};
        message.headers(TraceHeaders.BYTES_MAX).forEach((name, value) -> {
            int length = name.length() + ": ".length() + value.length();
            // Tools need the hop to put the events together.
            if (chars[0] + length <= HEADER_CHARS_MAX || TraceHeaders.HOP.equals(name + ":")) {
                chars[0] += length;
                headers.computeIfAbsent(name, key -> new ArrayList<>()).add(value);
            }
        });
        json.writeObjectFieldStart("header");
        for (Map.Entry<String, List<String>> header : headers.entrySet()) {
            json.writeFieldName(header.getKey());
            json.writeArray(
                    header.getValue().toArray(String[]::new),
                    0,
                    header.getValue().size());
        }
        json.writeEndObject();
        json.writeNumberField("msgsize", message.content().readableBytes());
    }

    synchronized void onRefused(String error) {
        ingressError = error;
    }

    /** Only counts the entry if the event is full. */
    synchronized void add(String type, Json.Fields fields) {
        if (entries.length() < ENTRY_CHARS_MAX) {
            addAlways(type, fields);
        } else {
            omitted++;
        }
    }

    /** For hops and streams, whose number is limited. */
    synchronized void addAlways(String type, Json.Fields fields) {
        entries.append(',').append(entry(type, Instant.now(), fields));
    }

    private static String entry(String type, Instant time, Json.Fields fields) {
        return Json.compact(json -> {
            json.writeStringField("type", type);
            json.writeStringField("ts", time.toString());
            fields.write(json);
        });
    }

    /** The number of one more server that will send an event; 0 if there are too many. */
    synchronized int nextHop() {
        return hops < HOPS_MAX ? ++hops : 0;
    }

    synchronized void awaitStream() {
        awaitedStreams++;
    }

    void onStreamAnswered(Json.Fields fields) {
        synchronized (this) {
            addAlways("js", fields);
            awaitedStreams--;
        }
        sendIfComplete();
    }

    void onRouted() {
        synchronized (this) {
            isRouted = true;
        }
        sendIfComplete();
    }

    /** Without memory to wait, the event leaves out the streams that have not answered. */
    private void sendIfComplete() {
        String json;
        synchronized (this) {
            long heapBytes = OVERHEAD_BYTES + 2L * (entries.capacity() + request.length());
            if (!isRouted || isSent || (awaitedStreams > 0 && charge.tryResize(heapBytes))) {
                return;
            }
            isSent = true;
            json = Json.compact(this::write);
            entries.setLength(0);
            entries.trimToSize();
            charge.release();
        }
        ByteBuf content = Unpooled.wrappedBuffer(json.getBytes(StandardCharsets.UTF_8));
        sink.accept(new Message(destination, null, 0, content, null, null, recipient));
    }

    private void write(JsonGenerator json) throws IOException {
        json.writeObjectFieldStart("server");
        server.write(json);
        json.writeEndObject();
        json.writeFieldName("request");
        json.writeRawValue(request);
        Json.writeIfSet(json, "hops", hops);
        Json.writeIfSet(json, "omitted", (long) omitted + awaitedStreams);
        json.writeFieldName("events");
        json.writeRawValue("[" + entry("in", arrived, this::writeIngress) + entries + "]");
    }

    private void writeIngress(JsonGenerator json) throws IOException {
        ingress.write(json);
        json.writeStringField("acc", account);
        json.writeStringField("subj", subject.toString());
        Json.writeIfSet(json, "error", ingressError);
    }
}
