package io.stanchion.gateway.core;

/** A client of another account, whose message has passed a service import. */
public interface CrossAccountSender extends PublishingClient {
    /** The account that has sent the request, and waits for the queues that the request fills. Empty for a reply. */
    String importer();

    /** Whether the client could reach all of these subjects of this account, through the same imports and within its own permissions. */
    boolean mayPublishToAll(Subject pattern);
}
