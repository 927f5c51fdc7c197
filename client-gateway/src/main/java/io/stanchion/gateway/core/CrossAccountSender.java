package io.stanchion.gateway.core;

/** A client of another account, whose message has passed an import. */
public interface CrossAccountSender extends PublishingClient {
    /** The sender in its own account. Its permissions mean nothing in this account. */
    PublishingClient client();

    /** The account that has sent the request, and waits for the queues that the request fills. Empty for a reply. */
    String importer();

    /** Whether the client could reach all of these subjects of this account, through the same imports and within its own permissions. */
    boolean mayPublishToAll(Subject pattern);
}
