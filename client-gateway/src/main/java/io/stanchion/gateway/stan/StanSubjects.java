package io.stanchion.gateway.stan;

import io.stanchion.gateway.core.Nuid;
import io.stanchion.gateway.core.Subject;
import io.stanchion.platform.Platform;
import io.stanchion.proto.Login;
import io.stanchion.proto.QualifiedName;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Base64;

/**
 * The subjects of one streaming cluster in one account. Administrators write permissions against them, so they are a contract.
 *
 * @param account empty for the home account, see {@link QualifiedName}. Must be a valid subject token, because it is part of ack inboxes
 */
public record StanSubjects(String clusterId, String discoverPrefix, String account) {
    public static final String DISCOVER_PREFIX = "_STAN.discover";

    /** No client ID contains it. */
    private static final char OWNER = '=';

    private static final int OWNER_BYTES = 15;

    /** The subjects in the home account. */
    public StanSubjects(String clusterId, String discoverPrefix) {
        this(clusterId, discoverPrefix, QualifiedName.HOME);
    }

    public String connects() {
        return discoverPrefix + "." + clusterId;
    }

    public String pings() {
        return connects() + ".pings";
    }

    /** The channel name follows after a dot. */
    public String publishes() {
        return "_STAN.pub." + clusterId;
    }

    public String subscribes() {
        return "_STAN.sub." + clusterId;
    }

    public String subscriptionCloses() {
        return "_STAN.subclose." + clusterId;
    }

    public String unsubscribes() {
        return "_STAN.unsub." + clusterId;
    }

    public String closes() {
        return "_STAN.close." + clusterId;
    }

    /** The overlap check of partitions. Their other subjects are below it. */
    public String partitions() {
        return "_STAN.part." + clusterId;
    }

    /** The pattern of all ack inboxes. Each node handles the acks of its own clients, including subscriptions made through another node. */
    String ackInboxes() {
        return ackInbox("*");
    }

    /** Whether the nodes of this cluster listen for acks on this subject. */
    public boolean isAckInbox(String subject) {
        return subject.startsWith(ackInbox(""));
    }

    /**
     * Creates an ack inbox for a subscription: the client ID, a random part, and the {@link #ownerMark} of the user. Every node can derive
     * from the name who may acknowledge there, however far its replica lags.
     */
    String newAckInbox(String clientId, Login owner) {
        return ackInbox(clientId + "-" + Nuid.next() + (owner.isAuthenticated() ? ownerMark(owner) : ""));
    }

    /** The suffix of the ack inboxes of a user. It is a hash, because user names may contain characters that subjects may not. */
    static String ownerMark(Login owner) {
        byte[] hash = Platform.sha256().digest(owner.user().getBytes(StandardCharsets.UTF_8));
        return OWNER + Base64.getUrlEncoder().withoutPadding().encodeToString(Arrays.copyOf(hash, OWNER_BYTES));
    }

    /** The client ID in an ack inbox. Empty if the name is too short, which happens only if a client has made it up. */
    static String clientOf(String ackInbox) {
        int start = ackInbox.lastIndexOf('.') + 1;
        int mark = ackInbox.indexOf(OWNER, start);
        int end = (mark < 0 ? ackInbox.length() : mark) - Nuid.LENGTH - 1;
        return ackInbox.substring(start, Math.max(start, end));
    }

    /** Differs per account, so a client cannot acknowledge messages of another account even if it knows the inbox. */
    public String ackInbox(String last) {
        return "_INBOX.stan-ack-" + clusterId + "." + (account.isEmpty() ? "" : account + ".") + last;
    }

    /**
     * Whether messages may be sent to this inbox. It comes from a payload, not from a control line, so it may contain blanks or line ends,
     * which would corrupt the control lines of other clients. Wildcards are ordinary characters here.
     */
    public static boolean isInbox(Subject inbox) {
        for (int i = 0; i < inbox.length(); i++) {
            if (isBlankOrControl(inbox.byteAt(i))) {
                return false;
            }
        }
        return !inbox.hasEmptyToken();
    }

    /** Non-ASCII bytes are negative. */
    private static boolean isBlankOrControl(byte b) {
        return b >= 0 && b <= ' ';
    }
}
