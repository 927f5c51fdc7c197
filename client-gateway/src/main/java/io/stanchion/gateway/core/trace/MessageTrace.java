package io.stanchion.gateway.core.trace;

import com.fasterxml.jackson.core.JsonGenerator;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.wire.Json;
import java.io.IOException;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Accompanies a message with {@link TraceHeaders} through one account of this node. Every delivery and every forward passes through it, so
 * this class alone decides who may get a message that is only traced. Owned by the routing thread.
 */
public final class MessageTrace {
    private final TraceHeaders headers;

    /** Null if the message is not traced after all. Later servers must then learn that. */
    private final @Nullable TraceEvent event;

    /** Empty in the account in which the message has arrived. */
    private final String account;

    MessageTrace(TraceHeaders headers, @Nullable TraceEvent event, String account) {
        this.headers = headers;
        this.event = event;
        this.account = account;
    }

    /** Whether the message must be neither delivered nor stored. */
    public boolean isOnly() {
        return headers.isOnly();
    }

    /** Where later servers send their events; null if the message is not traced. */
    public @Nullable Subject destination() {
        return event == null ? null : headers.destination() != null ? headers.destination() : event.destination();
    }

    /** The same trace in an account that allows it. */
    public MessageTrace inAccount(String other, @Nullable Subject destination) {
        return new MessageTrace(new TraceHeaders(destination, isOnly(), headers.hop(), false), event, other);
    }

    /** The same in an account that does not allow tracing. */
    public MessageTrace unreported() {
        return new MessageTrace(headers, null, account);
    }

    /** Returns whether the subscriber has taken the message, or would have. */
    public boolean deliver(Subscriber subscriber, Message message) {
        return subscriber instanceof TraceAware aware
                ? aware.deliver(message, this)
                : endAt(message, subscriber::deliver);
    }

    /** The receiver gets a copy that nobody traces further, or nothing if the trace {@link #isOnly is all}. */
    public boolean endAt(Message message, Predicate<Message> receiver) {
        return isOnly() || TraceHeaders.OFF.rewrite(message, receiver);
    }

    /** The receiver gets a copy with the destination of this trace, and must route it with this trace. */
    public boolean continueAt(Message message, Predicate<Message> receiver) {
        return headers.rewrite(message, receiver);
    }

    public void forwardToNode(String nodeId, Message message, Consumer<Message> send) {
        forward(TraceEndpoint.ofNode(nodeId), true, message, send);
    }

    /** @param doesTrace whether the other server knows tracing. If not, it would deliver a message that is only traced */
    public void forward(TraceEndpoint next, boolean doesTrace, Message message, Consumer<Message> send) {
        Predicate<Message> receiver = copy -> {
            send.accept(copy);
            return true;
        };
        int number = event != null && doesTrace && (headers.destination() != null || headers.isSampled())
                ? event.nextHop()
                : 0;
        if (event == null || number == 0) {
            String error = doesTrace
                    ? "Not traced beyond this server"
                    : isOnly()
                            ? "Not delivered because remote does not support message tracing"
                            : "Message delivered but remote does not support message tracing so no trace event generated from there";
            add("eg", json -> writeEgress(next, error, json));
            endAt(message, receiver);
            return;
        }
        String hop = (headers.hop().isEmpty() ? "" : headers.hop() + ".") + number;
        event.addAlways("eg", json -> {
            writeEgress(next, "", json);
            json.writeStringField("hop", hop);
        });
        new TraceHeaders(headers.destination(), isOnly(), hop, headers.isSampled()).rewrite(message, receiver);
    }

    private void writeEgress(TraceEndpoint to, String error, JsonGenerator json) throws IOException {
        to.write(json);
        if (to.kind() == TraceEndpoint.Kind.CLIENT || to.kind() == TraceEndpoint.Kind.LEAF) {
            Json.writeIfSet(json, "acc", account);
        }
        Json.writeIfSet(json, "error", error);
    }

    /** The message is not routed at all. */
    public void onRefused(String error) {
        if (event != null) {
            event.onRefused(error);
        }
    }

    /** @param error empty if the subscription takes the message */
    public void onSubscription(TraceEndpoint client, Subject pattern, @Nullable Subject queueGroup, String error) {
        add("eg", json -> {
            writeEgress(client, error, json);
            json.writeStringField("sub", pattern.toString());
            Json.writeIfSet(json, "queue", Objects.toString(queueGroup, ""));
        });
    }

    /** @param to null if the mapping drops the message */
    public void onMapped(@Nullable Subject to) {
        add("sm", json -> json.writeStringField("to", Objects.toString(to, "")));
    }

    public void onStreamExport(String importer, Subject to) {
        add("se", json -> {
            json.writeStringField("acc", importer);
            json.writeStringField("to", to.toString());
        });
    }

    public void onServiceImport(String exporter, Subject from, Subject to) {
        add("si", json -> {
            json.writeStringField("acc", exporter);
            json.writeStringField("from", from.toString());
            json.writeStringField("to", to.toString());
        });
    }

    /** Makes the event wait for a stream. The result must be called once, on any thread, with the error or an empty text. */
    public Consumer<String> awaitStream(String stream, Subject storedAs) {
        TraceEvent waiting = event;
        if (waiting == null) {
            return error -> {};
        }
        waiting.awaitStream();
        return error -> waiting.onStreamAnswered(json -> {
            json.writeStringField("stream", stream);
            json.writeStringField("subject", TraceEvent.shortened(storedAs.toString()));
            Json.writeIfSet(json, "error", TraceEvent.shortened(error));
        });
    }

    private void add(String type, Json.Fields fields) {
        if (event != null) {
            event.add(type, fields);
        }
    }
}
