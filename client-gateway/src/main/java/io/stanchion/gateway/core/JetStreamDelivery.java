package io.stanchion.gateway.core;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A message that JetStream delivers, from this cluster or from behind a link. Between servers its subject is the consumer's inbox, and the subject under which it
 * was stored follows the reply: {@code $JS.ACK.<...>@orders}.
 */
public final class JetStreamDelivery {
    private static final Subject ACK = Subject.of("$JS.ACK.");

    /** A stream or consumer may have an {@code @} in its name. The suffix begins in the ninth token at the earliest. */
    private static final int DOTS_BEFORE_SUFFIX = 8;

    private JetStreamDelivery() {}

    /** Whether this is the reply subject of a delivery. Clients cannot publish with one. */
    public static boolean isAckSubject(Subject reply) {
        return reply.startsWith(ACK);
    }

    /** The reply subject between servers. Consumes both buffers. */
    public static Subject reply(ByteBuffer ackSubject, ByteBuffer storedSubject) {
        ByteBuffer reply = ByteBuffer.allocate(ackSubject.remaining() + 1 + storedSubject.remaining());
        return Subject.ofBytes(
                reply.put(ackSubject).put((byte) '@').put(storedSubject).array());
    }

    /** The message as a client must see it: under the stored subject, and without the suffix. Any other message is returned as it is. */
    public static Message forClient(Message message) {
        Subject reply = message.reply();
        return reply == null || !reply.startsWith(ACK) ? message : withoutSuffix(message, reply);
    }

    /**
     * Like {@link #forClient}, for one subscription. A wildcard subscriber would take a delivery of {@code orders.paid} for a publish to that
     * subject. If a link may not publish there, such a subscriber sees the deliver subject instead, unless it listens to an inbox.
     */
    public static Message forSubscription(Message message, Subject pattern) {
        Subject reply = message.reply();
        if (reply == null || !reply.startsWith(ACK)) {
            return message;
        }
        Message shown = withoutSuffix(message, reply);
        return message.sender() != null
                        && mayBeForged(message, shown.subject())
                        && (pattern.matches(shown.subject()) || !(pattern.isLiteral() || InboxPrefix.isInbox(pattern)))
                ? shown.withSubjects(message.subject(), shown.reply())
                : shown;
    }

    /** Whether a delivery comes from a link that may not publish to its stored subject. Of a link of another node, only the login is known. */
    public static boolean mayBeForged(Message delivery, Subject stored) {
        PublishingClient sender = delivery.originalSender();
        if (sender instanceof LinkAsSender link) {
            return !link.permissions().publish().permits(stored);
        }
        return sender instanceof PublishingClient.Remote
                && delivery.term() == null
                && sender.login().isRestricted();
    }

    private static Message withoutSuffix(Message message, Subject reply) {
        int at = separator(reply);
        return at < 0 ? message : message.withSubjects(after(reply, at), Subject.copyOf(reply.array(), 0, at));
    }

    /**
     * The subjects that clients may see in place of the message's own subject, because of this reply. There may be two, because
     * nats-server 2.9 takes what follows the last {@code @}.
     */
    public static List<Subject> shownSubjects(Subject reply) {
        if (!reply.startsWith(ACK)) {
            return List.of();
        }
        int last = reply.length() - 1;
        while (last >= 0 && reply.byteAt(last) != '@') {
            last--;
        }
        if (last < 0) {
            return List.of();
        }
        int first = separator(reply);
        return first < 0 || first == last
                ? List.of(after(reply, last))
                : List.of(after(reply, first), after(reply, last));
    }

    /**
     * Changes a reply with {@link #shownSubjects} so that clients see the subject of the message. Acks still reach the consumer, unless the subject
     * and the name of the stream or consumer both have an {@code @}: no such reply is safe for nats-server 2.9.
     *
     * @param from the length of a routing prefix before the ack subject
     */
    public static Subject showingOwnSubject(Subject reply, int from, Subject subject) {
        String routed = new String(reply.array(), 0, reply.length(), StandardCharsets.ISO_8859_1);
        String own = new String(subject.array(), 0, subject.length(), StandardCharsets.ISO_8859_1);
        int at = separator(Subject.copyOf(reply.array(), from, reply.length() - from));
        int first = routed.indexOf('@', from);
        String changed = at < 0 || from + at == first || own.contains("@")
                ? routed.substring(0, first)
                : routed.substring(0, from + at + 1) + own;
        return Subject.ofBytes(changed.getBytes(StandardCharsets.ISO_8859_1));
    }

    /** The index of the {@code @} before the stored subject; -1 if there is none. */
    private static int separator(Subject reply) {
        int dots = 0;
        for (int i = 0; i < reply.length() - 1; i++) {
            if (reply.byteAt(i) == '.') {
                dots++;
            } else if (reply.byteAt(i) == '@' && dots >= DOTS_BEFORE_SUFFIX) {
                return i;
            }
        }
        return -1;
    }

    private static Subject after(Subject reply, int index) {
        return Subject.copyOf(reply.array(), index + 1, reply.length() - index - 1);
    }
}
