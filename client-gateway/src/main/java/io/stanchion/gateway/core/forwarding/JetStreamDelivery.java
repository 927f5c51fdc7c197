package io.stanchion.gateway.core.forwarding;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;

/**
 * A message that a JetStream behind a link delivers. Between servers its subject is the consumer's inbox, and the subject under which it
 * was stored follows the reply: {@code $JS.ACK.<...>@orders}.
 */
public final class JetStreamDelivery {
    private static final Subject ACK = Subject.of("$JS.ACK.");

    /** A stream or consumer may have an {@code @} in its name. The suffix begins in the ninth token at the earliest. */
    private static final int DOTS_BEFORE_SUFFIX = 8;

    private JetStreamDelivery() {}

    /** The message as a client must see it: under the stored subject, and without the suffix. Any other message is returned as it is. */
    public static Message forClient(Message message) {
        Subject reply = message.reply();
        return reply == null || !reply.startsWith(ACK) ? message : withoutSuffix(message, reply);
    }

    private static Message withoutSuffix(Message message, Subject reply) {
        byte[] bytes = reply.array();
        int dots = 0;
        for (int i = 0; i < bytes.length - 1; i++) {
            if (bytes[i] == '.') {
                dots++;
            } else if (bytes[i] == '@' && dots >= DOTS_BEFORE_SUFFIX) {
                return message.withSubjects(
                        Subject.copyOf(bytes, i + 1, bytes.length - i - 1), Subject.copyOf(bytes, 0, i));
            }
        }
        return message;
    }
}
