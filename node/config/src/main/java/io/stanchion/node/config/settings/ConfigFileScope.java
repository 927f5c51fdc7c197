package io.stanchion.node.config.settings;

/** Which settings a configuration file provides. */
enum ConfigFileScope {
    BOTH,
    /** Another file has the streaming settings, so the streaming block of this file is ignored. */
    NATS,
    /** A block name that both NATS and streaming use refers to streaming. */
    STREAMING
}
