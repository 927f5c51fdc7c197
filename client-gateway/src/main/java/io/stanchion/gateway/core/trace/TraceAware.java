package io.stanchion.gateway.core.trace;

import io.stanchion.gateway.core.Message;

/** A subscriber that shows in traces. Other subscribers never see a message that is only traced. */
public interface TraceAware {
    /** As {@link io.stanchion.gateway.core.Subscriber#deliver(Message)}, but without an effect if the trace {@link MessageTrace#isOnly is all}. */
    boolean deliver(Message message, MessageTrace trace);
}
