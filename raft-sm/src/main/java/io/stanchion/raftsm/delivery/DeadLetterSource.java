package io.stanchion.raftsm.delivery;

import io.stanchion.raftsm.delivery.state.ExhaustedMessage;
import java.util.List;

/** The messages of one consumer that stay pending, without a deadline, until the log has them as dead letters. */
public interface DeadLetterSource {
    /** Whether {@link #list} may have something. It is asked after each report of the consumer. */
    boolean hasAny();

    /** Adds messages to the list, up to a size of {@code max}. Returns whether there is a change to report. */
    boolean list(List<ExhaustedMessage> listed, int max);

    /** The log has settled a listed message. */
    void onSettled(long sequence);

    /** @param problem why the letter cannot be stored at present; empty if the message must never have one */
    void onRefused(long sequence, String problem);
}
