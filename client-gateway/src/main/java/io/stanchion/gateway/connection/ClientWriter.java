package io.stanchion.gateway.connection;

import io.stanchion.gateway.core.JetStreamDelivery;
import io.stanchion.gateway.core.JetStreamPageFormat;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.wire.ConnectOptions;
import io.stanchion.gateway.wire.MessageLine;
import io.stanchion.gateway.wire.NatsLineEncoder;
import io.stanchion.limit.Limit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes protocol lines and messages to one client, in the format that its CONNECT has requested. Counts them, and logs them if tracing is
 * enabled. Owned by the connection's event loop.
 */
sealed class ClientWriter permits MqttWriter {
    private static final Logger log = LoggerFactory.getLogger(ClientWriter.class);

    private final ConnectionIdentity name;
    private final ConnectOptions options;
    private final EventLoopContext loopContext;
    private final OutboundBuffer outbound;
    private final ConnectionStats stats;
    private final ProtocolTrace trace;

    ClientWriter(
            ConnectionIdentity name,
            ConnectOptions options,
            EventLoopContext loopContext,
            OutboundBuffer outbound,
            ConnectionStats stats,
            ProtocolTrace trace) {
        this.name = name;
        this.options = options;
        this.loopContext = loopContext;
        this.outbound = outbound;
        this.stats = stats;
        this.trace = trace;
    }

    ConnectOptions options() {
        return options;
    }

    EventLoopContext loopContext() {
        return loopContext;
    }

    OutboundBuffer outbound() {
        return outbound;
    }

    void write(byte[] line) {
        if (ProtocolTrace.isOn()) {
            trace.traceOutbound(line);
        }
        outbound.append(line);
    }

    void writeError(String text) {
        log.debug("{} - error to the client: {}", name, text);
        write(NatsLineEncoder.error(text));
    }

    /** Writes {@code +OK} if the client is in verbose mode. */
    void acknowledge() {
        if (options.verbose()) {
            write(NatsLineEncoder.ok());
        }
    }

    void write(Message message, ClientSubscription subscription) {
        if (!checkSubjects(message)) {
            return;
        }
        MessageLine line = loopContext.lineOf(message);
        boolean withHeaders = line.isWithHeaders(options.headers());
        int bytes = message.content().readableBytes() - (withHeaders ? 0 : message.headerBytes());
        loopContext.traffic().outMessages.add(1);
        loopContext.traffic().outBytes.add(bytes);
        stats.onSent(1, bytes);
        if (ProtocolTrace.isOn()) {
            trace.traceOutbound(message, withHeaders, subscription.sid().toString());
        }
        outbound.append(message, line, withHeaders, subscription.sidBytes());
    }

    void write(MessagePage page, ClientSubscription subscription) {
        if (ProtocolTrace.isOn() || !page.hasEncodableSubjects()) {
            page.forEach(message -> write(JetStreamDelivery.forClient(message), subscription));
            return;
        }
        loopContext.traffic().outMessages.add(page.count());
        int bytes = page.isOfJetStream() ? JetStreamPageFormat.contentBytes(page, options.headers()) : page.length();
        loopContext.traffic().outBytes.add(bytes);
        stats.onSent(page.count(), bytes);
        outbound.append(
                page.isOfJetStream()
                        ? MessageLine.encodeJetStream(page, subscription.sidBytes(), options.headers())
                        : MessageLine.encode(page, subscription.sidBytes()));
    }

    /** Writes a status message of the server, which has headers and does not count as a delivery. */
    void writeStatus(Message status, ClientSubscription subscription) {
        if (checkSubjects(status)) {
            outbound.append(status, loopContext.lineOf(status), true, subscription.sidBytes());
        }
    }

    private boolean checkSubjects(Message message) {
        boolean areValid = message.hasEncodableSubjects();
        if (!areValid) {
            loopContext
                    .limitCounters()
                    .record(
                            Limit.MALFORMED_SUBJECT,
                            "{} - skipped a message whose subject or reply is empty or has white space subject={}",
                            name,
                            message.subject());
        }
        return areValid;
    }
}
