package io.stanchion.node.config;

import io.stanchion.raftsm.model.limits.TierPolicy;

/** The block {@code tiered_storage}. Nothing of it is replicated. */
public record TieredStorageConfig(RemoteStorageConfig storage, TierPolicy policy) {
    public boolean isOn() {
        return !storage.url().isEmpty();
    }
}
