package io.stanchion.gateway.stan;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionOwner;
import io.stanchion.gateway.service.ProtobufFieldReader;
import io.stanchion.proto.Login;
import io.stanchion.proto.stan.ConnectRequest;
import io.stanchion.proto.stan.PubMsg;
import io.stanchion.proto.stan.SubscriptionRequest;
import io.stanchion.proto.stan.UnsubscribeRequest;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs each request of streaming clients before it is served. While the trace is off, it only checks the log level. The log of refusals knows
 * the full name of a client, with its account.
 */
final class RequestTrace implements Subscriber {
    private static final Logger log = LoggerFactory.getLogger(RequestTrace.class);

    private final Subscriber served;
    private final Consumer<Message> tracer;

    private RequestTrace(Subscriber served, Consumer<Message> tracer) {
        this.served = served;
        this.tracer = tracer;
    }

    @Override
    public boolean deliver(Message message) {
        if (log.isTraceEnabled()) {
            tracer.accept(message);
        }
        return served.deliver(message);
    }

    /** Requests do not come in pages. */
    @Override
    public boolean deliver(MessagePage page) {
        return page.offerEach(this::deliver);
    }

    /** Requests are traced one by one. */
    @Override
    public void onFault() {
        served.onFault();
    }

    @Override
    public boolean takesPlainPages() {
        return false;
    }

    @Override
    public Login login() {
        return served.login();
    }

    @Override
    public boolean storesDeliveriesTo(Subject subject) {
        return served.storesDeliveriesTo(subject);
    }

    @Override
    public boolean isWritable() {
        return served.isWritable();
    }

    @Override
    public @Nullable SubscriptionOwner receiver() {
        return served.receiver();
    }

    static Subscriber connects(Subscriber served, RefusalLogger names) {
        return new RequestTrace(served, message -> {
            ConnectRequest request = StanRequestDecoder.connect(message);
            if (request != null) {
                log.trace(
                        "[Client:{}] Connect request (Inbox={}, protocol={})",
                        names.fullName(request.getClientId()),
                        request.getHeartbeatInbox(),
                        request.getProtocol());
            }
        });
    }

    static Subscriber publishes(Subscriber served, RefusalLogger names) {
        return new RequestTrace(served, message -> {
            PubMsg.Builder request = PubMsg.newBuilder();
            ProtobufFieldReader in = ProtobufFieldReader.of(message);
            while (in.next()) {
                switch (in.field()) {
                    case PubMsg.CLIENT_ID_FIELD_NUMBER -> request.setClientId(in.text());
                    case PubMsg.GUID_FIELD_NUMBER -> request.setGuid(in.text());
                    case PubMsg.SUBJECT_FIELD_NUMBER -> request.setSubject(in.text());
                    default -> {}
                }
            }
            log.trace(
                    "[Client:{}] Received message from publisher subj={} guid={}",
                    names.fullName(request.getClientId()),
                    request.getSubject(),
                    request.getGuid());
        });
    }

    static Subscriber acks(Subscriber served, SubscriptionClientLookup names) {
        return new RequestTrace(served, message -> {
            String inbox = message.subject().toString();
            SubscriptionClientLookup.Name of = names.byAckInbox(inbox);
            log.trace(
                    "[Client:{}] Processing ack for subid={}, subject={}, seq={}, inbox={}",
                    of == null ? "?" : of.clientId(),
                    of == null ? 0 : of.id(),
                    of == null ? "?" : of.channel(),
                    StanRequestDecoder.ackedSequence(message),
                    inbox);
        });
    }

    /** @param ack the PubAck, which starts with the guid of the message */
    static void stored(RefusalLogger names, String clientId, String channel, byte[] ack) {
        if (log.isTraceEnabled()) {
            log.trace(
                    "[Client:{}] Acking Publisher subj={} guid={}",
                    names.fullName(clientId),
                    channel,
                    StanPubAckEncoder.guid(ack));
        }
    }

    static Subscriber subscribes(Subscriber served, RefusalLogger names) {
        return new RequestTrace(served, message -> {
            SubscriptionRequest request = StanRequestDecoder.subscribe(message);
            if (request != null) {
                log.trace(
                        "[Client:{}] Subscribe request, subject={}, inbox={}, durable={}, queue={}, start={}",
                        names.fullName(request.getClientId()),
                        request.getSubject(),
                        request.getInbox(),
                        request.getDurableName(),
                        request.getQGroup(),
                        request.getStartPosition());
            }
        });
    }

    /** @param how the subscription ends */
    static Subscriber ends(String how, Subscriber served, RefusalLogger names) {
        return new RequestTrace(served, message -> {
            UnsubscribeRequest request = StanRequestDecoder.unsubscribe(message);
            if (request != null) {
                log.trace(
                        "[Client:{}] {} subscription, subject={}, inbox={}",
                        names.fullName(request.getClientId()),
                        how,
                        request.getSubject(),
                        request.getInbox());
            }
        });
    }
}
