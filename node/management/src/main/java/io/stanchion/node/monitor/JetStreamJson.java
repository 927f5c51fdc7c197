package io.stanchion.node.monitor;

import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_DEFAULT;
import static com.fasterxml.jackson.annotation.JsonInclude.Include.NON_EMPTY;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigInteger;
import java.time.Instant;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/** The JSON of {@link JetStreamPages}, for {@link RecordJsonWriter}. Streams and consumers are written as in the API of JetStream. */
final class JetStreamJson {
    private JetStreamJson() {}

    record Jsz(
            @JsonUnwrapped Stats stats,
            String serverId,
            Instant now,
            Config config,
            Limits limits,
            long streams,
            long consumers,
            long messages,
            long bytes,
            @Nullable Meta metaCluster,
            @JsonInclude(NON_EMPTY) Iterator<AccountDetail> accountDetails,
            int total) {}

    /** The field {@code jetstream} of {@code /varz}. */
    record Summary(Config config, Stats stats, @Nullable Meta meta, Limits limits) implements ServerJson.Section {}

    /** A maximum of -1 is unlimited. */
    record Config(
            long maxMemory,
            long maxStorage,
            boolean syncAlways,
            @JsonInclude(NON_EMPTY) String domain) {}

    @JsonInclude(NON_DEFAULT)
    record Limits(long maxRequestBatch, long maxAckPending, long maxDuplicateWindow, long defaultMaxConsumers) {}

    /** For an account, nats-server reports its limits as the reserved bytes, and -1 as an unsigned number. */
    record Stats(
            long memory,
            long storage,
            BigInteger reservedMemory,
            BigInteger reservedStorage,
            int accounts,
            long haAssets,
            Api api) {}

    record Api(int level, long total, long errors) {}

    /** @param peer the node ID of the leader */
    record Meta(
            String name,
            @JsonInclude(NON_EMPTY) String leader,
            @JsonInclude(NON_EMPTY) String peer,
            @Nullable JsonNode replicas,
            int clusterSize,
            int pending) {}

    record AccountDetail(
            String name,
            String id,
            @JsonUnwrapped Stats stats,
            @JsonInclude(NON_EMPTY) Iterator<JsonNode> streamDetail) {}
}
