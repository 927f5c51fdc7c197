package io.stanchion.node.config;

import io.stanchion.gateway.jetstream.PublishBatchLimits;
import io.stanchion.proto.command.JetStreamSettings;
import java.util.List;
import java.util.Map;

/**
 * The JetStream settings of a node.
 *
 * @param settings what this node proposes when it leads. It lists the configured accounts that have JetStream; in operator mode, none
 * @param stepDown whose clients can make this node give up its leadership
 * @param hasStrictPermissions whether streams and consumers may read and publish only what their creator may
 * @param defaultDomains {@code default_js_domain}, by account; it also applies while JetStream is off
 * @param natsServerStore the {@code store_dir} that a nats-server would use with this configuration; empty if JetStream is off
 * @param isStoreImplicit whether that is the temporary directory, which any user of the machine can create
 */
public record JetStreamConfig(
        JetStreamSettings settings,
        StepDown stepDown,
        PublishBatchLimits batchLimits,
        boolean hasStrictPermissions,
        Map<String, String> defaultDomains,
        String natsServerStore,
        boolean isStoreImplicit,
        List<DeadLetterRule> deadLetters) {
    /** All accounts share the leader. {@code ONLY_ACCOUNT} permits an account while no other one has stored anything. */
    public enum StepDown {
        NO_ACCOUNT,
        ONLY_ACCOUNT,
        ANY_ACCOUNT
    }

    /** In the names, {@code *} stands for any text. An empty target means no dead letters. */
    public record DeadLetterRule(String account, String stream, String consumer, String target) {}

    public boolean isOn() {
        return settings.getEnabled();
    }
}
