package io.stanchion.node.config;

/** The component of a running node that is notified when a reload changes a setting. */
public enum ReloadScope {
    /** None: the setting needs a restart. */
    RESTART,
    /** The log of this process. */
    LOG,
    /** The files that describe this process to other programs. */
    FILES,
    /** The settings of client connections. */
    CLIENTS,
    /** The settings of WebSocket clients. A reload can neither open nor close their port. */
    WEBSOCKET,
    /** The links to other NATS servers. */
    LINKS,
    /** The connections between the nodes. A reload can replace certificates or a secret, but neither enable nor disable them. */
    PEERS,
    /** The settings that the leader proposes to the cluster. */
    LEADER
}
