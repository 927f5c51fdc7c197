package io.stanchion.gateway.service;

import com.google.protobuf.MessageLite;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessageBus;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Timers;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends responses. A request without a reply subject gets none. A response whose inbox has no subscriber at the moment is kept for a while,
 * see {@link UndeliveredReplyBuffer}. Thread-safe.
 */
public final class ReplySender {
    private final MessageBus bus;
    private final UndeliveredReplyBuffer held;

    public ReplySender(MessageBus bus, Timers timers, LongSupplier nanoTime, MemoryPlan plan) {
        this.bus = bus;
        this.held = new UndeliveredReplyBuffer(bus, timers, nanoTime, plan.bytes(MemoryPool.PENDING_REPLIES));
    }

    /** Returns false if the response has to wait for its receiver, or if there is none. */
    public boolean send(Caller caller, MessageLite response) {
        Subject to = caller.replyTo();
        return to != null && send(to, caller.login(), response.toByteArray());
    }

    /** Returns false if the response has to wait for its receiver. */
    public boolean send(Subject to, Login login, byte[] payload) {
        return send(to, Message.recipientOf(login), payload);
    }

    /** Returns false if the response has to wait for its receiver. */
    public boolean send(Subject to, @Nullable AuthorizedRecipient recipient, byte[] payload) {
        ByteBuf content = Unpooled.wrappedBuffer(payload);
        Message message = new Message(to, null, 0, content, null, null, recipient);
        // Another node accepts the message even if only other users subscribe there.
        boolean isAway = message.isPrivate() && bus.destination(to, recipient) == null;
        boolean isSent = !isAway && bus.publish(message);
        if (!isSent) {
            held.hold(to, recipient, payload);
        }
        content.release();
        return isSent;
    }

    /** Whether every response has been sent or dropped. */
    public boolean areSent() {
        return held.isEmpty();
    }
}
