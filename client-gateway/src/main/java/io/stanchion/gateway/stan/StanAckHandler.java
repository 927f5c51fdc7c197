package io.stanchion.gateway.stan;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.service.AckSink;
import io.stanchion.gateway.service.Caller;
import io.stanchion.proto.Login;
import org.jspecify.annotations.Nullable;

/**
 * Handles the acks of subscribers. An ack has no reply, so an invalid one is ignored, and so is the ack of a restricted user for messages
 * that were sent to another user.
 */
final class StanAckHandler implements Subscriber {
    private static final int INBOXES = 1024;

    /** Longer names are not cached, so that clients cannot fill the memory with them. */
    private static final int CACHED_LENGTH_MAX = 512;

    private final AckSink acks;
    private final RefusalLogger refusals;

    /** A lock-free cache of recently used inboxes. After a race, an entry is simply created again. */
    private final @Nullable Inbox[] inboxes = new Inbox[INBOXES];

    /**
     * @param text usually the same string instance for an inbox: each ack looks that string up, and a string caches its hash
     * @param owner the restricted user that was recognised as its owner; empty until then
     */
    private record Inbox(Subject subject, String text, String owner) {}

    StanAckHandler(AckSink acks, RefusalLogger refusals) {
        this.acks = acks;
        this.refusals = refusals;
    }

    @Override
    public boolean deliver(Message message) {
        long sequence = StanRequestDecoder.ackedSequence(message);
        if (sequence > 0 && sequence < Long.MAX_VALUE) { // there is no message at 0, nor beyond 2^63
            Inbox inbox = inbox(message.subject());
            Login login = Caller.loginOf(message);
            if (isAllowed(login, inbox)) {
                acks.ack(inbox.text, sequence, login.user());
            }
        }
        return true;
    }

    private Inbox inbox(Subject subject) {
        Inbox known = inboxes[slotOf(subject)];
        return known != null && known.subject.equals(subject)
                ? known
                : remember(new Inbox(subject, subject.toString(), ""));
    }

    private Inbox remember(Inbox inbox) {
        if (inbox.subject.length() <= CACHED_LENGTH_MAX) {
            inboxes[slotOf(inbox.subject)] = inbox;
        }
        return inbox;
    }

    private static int slotOf(Subject subject) {
        int hash = subject.hashCode();
        return (hash ^ (hash >>> 16)) & (INBOXES - 1);
    }

    /** Computes the mark of the owner once for each inbox. */
    private boolean isAllowed(Login login, Inbox inbox) {
        if (!login.isRestricted() || login.user().equals(inbox.owner)) {
            return true;
        }
        if (!inbox.text.endsWith(StanSubjects.ownerMark(login))) {
            refusals.ack(StanSubjects.clientOf(inbox.text), login.user());
            return false;
        }
        remember(new Inbox(inbox.subject, inbox.text, login.user()));
        return true;
    }
}
