package io.stanchion.raftsm.delivery.jetstream;

import com.google.protobuf.ByteString;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.jetstream.PullRequest;

/**
 * Where messages and statuses go: the reply subject of a pull, or the deliver subject of a push consumer.
 *
 * @param connection see {@code PullRequest.connection}; 0 for a deliver subject
 */
public record Destination(
        String account, ByteString subject, Listener listener, AuthorizedRecipient recipient, int connection) {
    /**
     * The subscription that shows that a client is there. For a pull through a service import, it is in the importing account.
     *
     * @param queueGroup the deliver group; empty for none
     * @param isExact whether subscriptions with wildcards or in another queue group are ignored, as for a push consumer
     */
    public record Listener(String account, ByteString subject, String queueGroup, boolean isExact) {}

    static Destination ofPull(String account, PullRequest pull) {
        Listener listener = pull.getImporter().isEmpty()
                ? new Listener(account, pull.getInbox(), "", false)
                : new Listener(pull.getImporter(), pull.getImporterInbox(), "", false);
        return new Destination(
                account,
                pull.getInbox(),
                listener,
                AuthorizedRecipient.ofJetStream(pull.getRequester()),
                pull.getConnection());
    }

    /** The same destination, which is present while the import that has forwarded the pull is. */
    Destination withoutImporter() {
        return new Destination(account, subject, new Listener(account, subject, "", false), recipient, connection);
    }

    public boolean isImported() {
        return !subject.equals(listener.subject);
    }

    /** Whether messages can be sent to a destination at this moment. */
    public enum Reach {
        ABSENT,
        CONGESTED,
        READY
    }
}
