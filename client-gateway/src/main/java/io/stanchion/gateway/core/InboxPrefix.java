package io.stanchion.gateway.core;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the inboxes that client libraries generate: a prefix, a random token, and for the replies to requests one more token. A library
 * uses one prefix for all its inboxes, so one inbox of a client tells the prefix of the others.
 *
 * <p>Most libraries use {@code _INBOX.} or a configured prefix, followed by a NUID. All receive PubAcks under {@code _STAN.acks.}. The Python
 * library for streaming uses a hexadecimal number without a prefix.
 */
public final class InboxPrefix {
    /** Also stands for {@code _STAN.acks.}. */
    public static final String DEFAULT = "_INBOX.";

    /** The start of the reply subjects that service imports generate. */
    public static final String OF_IMPORTS = "_R_.";

    /** Longer prefixes are cut, because sessions and connections keep them in memory. */
    private static final int LENGTH_MAX = 64;

    private static final int HEX_DIGITS_MIN = 16;
    private static final Subject INBOXES = Subject.of(DEFAULT);
    private static final Subject IMPORT_REPLIES = Subject.of(OF_IMPORTS);
    private static final Subject PUB_ACKS = Subject.of("_STAN.acks.");

    private InboxPrefix() {}

    /** The prefix of a subject or pattern, with its last dot; null if no library would generate such an inbox. */
    public static @Nullable String of(Subject inbox) {
        if (inbox.startsWith(INBOXES) || inbox.startsWith(PUB_ACKS)) {
            return DEFAULT;
        }
        for (int from = 0; from < inbox.length(); ) {
            int to = inbox.tokenEnd(from);
            if ((to - from >= HEX_DIGITS_MIN && hasOnlyDigits(inbox, from, to, 16))
                    || (from > 0 && to - from == Nuid.LENGTH && hasOnlyDigits(inbox, from, to, 36))) {
                return new String(inbox.array(), 0, Math.min(from, LENGTH_MAX), StandardCharsets.ISO_8859_1);
            }
            from = to + 1;
        }
        return null;
    }

    /** Whether a client library or a service import may have generated this subject or pattern for replies. */
    public static boolean isInbox(Subject subject) {
        return subject.startsWith(IMPORT_REPLIES) || of(subject) != null;
    }

    private static boolean hasOnlyDigits(Subject inbox, int from, int to, int radix) {
        for (int i = from; i < to; i++) {
            if (Character.digit(inbox.byteAt(i) & 0xff, radix) < 0) {
                return false;
            }
        }
        return true;
    }
}
