package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.proto.GoQuote;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.StreamSources;
import io.stanchion.proto.command.JetStreamSettings;
import io.stanchion.proto.jetstream.ClusterInfo;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.StreamConfig;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Validates the configurations that come from a backup or from another server, by the rules of the API. */
public final class LoadedConfigs {
    private static final int REPLICAS_MAX = 5;

    private LoadedConfigs() {}

    /** For an administrator. */
    public static StreamConfig stream(String name, byte[] json, JetStreamSettings settings) throws IOException {
        try {
            return stream(
                    name, json, new StreamConfigValidator(settings, ClusterInfo.getDefaultInstance(), Permissions.ALL));
        } catch (ApiException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** The stream may be sealed. Its replicas and placement select no nodes here, so they are kept for the way back, even if they do not fit. */
    static StreamConfig stream(String name, byte[] json, StreamConfigValidator rules) throws ApiException {
        StreamConfig given = StreamConfigJson.read(json).build();
        StreamConfig.Builder unplaced = given.toBuilder()
                .setName(given.getName().isEmpty() ? name : given.getName())
                .clearNumReplicas();
        return rules.forUpdate(name, unplaced).toBuilder()
                .setNumReplicas(Math.max(1, Math.min(given.getNumReplicas(), REPLICAS_MAX)))
                .build();
    }

    /** Returns null for a consumer that a server has created for a mirror or a source. Nobody would acknowledge its messages. */
    public static @Nullable ConsumerConfig consumer(String name, byte[] json, JetStreamSettings settings)
            throws IOException {
        try {
            ConsumerConfig.Builder config =
                    ApiJson.read(json, ConsumerConfigJson.class).toProto().setName(name);
            if (StreamSources.isForCopy(config.build())) {
                return null;
            }
            ApiException.refuseIf(
                    name.isEmpty()
                            || !(config.getDurableName().isEmpty()
                                    || config.getDurableName().equals(name)),
                    JetStreamError.DURABLE_AND_NAME_DIFFER);
            return ConsumerConfigValidator.complete(config, settings);
        } catch (ApiException e) {
            throw new IOException("consumer " + GoQuote.quote(name) + ": " + e.getMessage(), e);
        }
    }
}
