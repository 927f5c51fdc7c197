package io.stanchion.node.system;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.ServerSender;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.proto.AuthorizedRecipient;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Publishes events in one account, usually the system account. An event without subscribers is never written. Thread-safe. */
final class EventPublisher {
    private final Router system;

    EventPublisher(Router system) {
        this.system = system;
    }

    /** Whether the events with this subject have a subscriber on any node. */
    boolean hasSubscribers(String subject) {
        return system.hasInterest(Subject.of(subject));
    }

    void publish(String subject, Supplier<String> event) {
        Subject literal = Subject.of(subject);
        if (system.hasInterest(literal)) {
            ByteBuf payload = Unpooled.wrappedBuffer(event.get().getBytes(StandardCharsets.UTF_8));
            system.publishOrQueue(new Message(literal, null, 0, payload, null, ServerSender.EVENTS));
            payload.release();
        }
    }

    static void publish(Router account, Subject subject, @Nullable AuthorizedRecipient recipient, String json) {
        ByteBuf payload = Unpooled.wrappedBuffer(json.getBytes(StandardCharsets.UTF_8));
        account.publish(new Message(subject, null, 0, payload, null, null, recipient));
        payload.release();
    }
}
