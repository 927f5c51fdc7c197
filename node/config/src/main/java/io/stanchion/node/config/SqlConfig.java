package io.stanchion.node.config;

import io.stanchion.node.config.type.Secret;

/**
 * The SQL database of a node: its store with {@code store: SQL}, otherwise its mirror.
 *
 * @param driver {@code postgres} or {@code mysql}
 * @param source in the notation of Go's drivers; empty if there is no database
 * @param location where the source was configured, for error messages
 * @param hasDirectory whether {@code dir} is set; without it, the cache of a store is temporary
 */
public record SqlConfig(String driver, Secret source, String location, boolean hasDirectory) {
    public boolean isOn() {
        return !source.isEmpty();
    }
}
