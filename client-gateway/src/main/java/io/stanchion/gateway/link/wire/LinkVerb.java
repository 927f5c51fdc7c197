package io.stanchion.gateway.link.wire;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The operations that a server may send to another server, the frequent ones first. */
enum LinkVerb {
    LMSG("LMSG"),
    RMSG("RMSG"),
    HMSG("HMSG"),
    LEAF_SUB("LS+"),
    LEAF_UNSUB("LS-"),
    ROUTE_SUB("RS+"),
    ROUTE_UNSUB("RS-"),
    PING("PING"),
    PONG("PONG"),
    INFO("INFO"),
    CONNECT("CONNECT"),
    ACCOUNT_SUB("A+"),
    ACCOUNT_UNSUB("A-"),
    OK("+OK"),
    ERR("-ERR");

    /** So many bytes tell whether a line begins with a verb. */
    static final int DECISIVE_BYTES = "CONNECT ".length();

    private static final LinkVerb[] ALL = values();

    /** Clears the ASCII case bit. Only the two cases of a letter map to that upper-case letter. */
    private static final int UPPER = 0xDF;

    @SuppressWarnings("ImmutableEnumChecker") // never written
    private final byte[] letters;

    LinkVerb(String letters) {
        this.letters = letters.getBytes(StandardCharsets.US_ASCII);
    }

    /** The verb at the start of a line, in either case. A blank, a JSON object or the end of the line must follow it. */
    static @Nullable LinkVerb of(byte[] line, int length) {
        for (LinkVerb verb : ALL) {
            if (verb.begins(line, length)) {
                int next = verb.length();
                return next == length || LinkLine.isSeparator(line[next]) || line[next] == '{' ? verb : null;
            }
        }
        return null;
    }

    private boolean begins(byte[] line, int length) {
        if (length < letters.length) {
            return false;
        }
        for (int i = 0; i < letters.length; i++) {
            if ((letters[i] >= 'A' ? line[i] & UPPER : line[i]) != letters[i]) {
                return false;
            }
        }
        return true;
    }

    int length() {
        return letters.length;
    }

    /** Copies the verb to the start of a line, and returns its length. */
    int writeTo(byte[] line) {
        System.arraycopy(letters, 0, line, 0, letters.length);
        return letters.length;
    }

    boolean isPartOf(LinkProtocol protocol) {
        return switch (this) {
            case LMSG, LEAF_SUB, LEAF_UNSUB -> protocol != LinkProtocol.SUPER_CLUSTER;
            case RMSG, ROUTE_SUB, ROUTE_UNSUB, ACCOUNT_SUB, ACCOUNT_UNSUB -> protocol != LinkProtocol.LEAF;
            default -> true;
        };
    }

    boolean needsLogin() {
        return switch (this) {
            case PING, PONG, INFO, CONNECT, OK, ERR -> false;
            default -> true;
        };
    }

    @Override
    public String toString() {
        return new String(letters, StandardCharsets.US_ASCII);
    }
}
