package io.stanchion.gateway.link.wire;

import io.stanchion.gateway.core.Subject;

/** Receives the operations of another server from the {@link LinkParser}, in the order in which that server has sent them. */
public interface LinkSink {
    /** An error after which the parser stops. */
    enum Violation {
        UNKNOWN_OPERATION,
        BAD_ARGUMENTS,
        LINE_TOO_LONG,
        /** Interest or a message before {@link LinkParser#acceptTraffic}. */
        NOT_LOGGED_IN
    }

    /** Asked for each message, so a reload applies at once. */
    int payloadMaxBytes();

    void onInfo(LinkJson info);

    void onConnect(LinkJson connect);

    void onInterest(InterestLine line);

    /**
     * Asked once for each message that names an account. After false, the parser skips the message.
     *
     * @param sender the importer that the headers name; without one, the account itself
     */
    boolean admits(Subject account, Subject sender);

    /** The frame is valid only during this call. */
    void onMessage(MessageFrame frame);

    /** A message above {@link #payloadMaxBytes}. The parser skips its content, which the frame does not have. */
    void onOversized(MessageFrame frame);

    void onPing();

    void onPong();

    /** @param text of an {@code -ERR}, without its quotes */
    void onError(String text);

    /**
     * The last call: the parser has stopped.
     *
     * @param details for the log; they never quote a line that may contain a password
     */
    void onViolation(Violation violation, String details);
}
