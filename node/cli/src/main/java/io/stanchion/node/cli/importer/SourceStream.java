package io.stanchion.node.cli.importer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.stanchion.gateway.jetstream.LoadedConfigs;
import io.stanchion.gateway.jetstream.archive.ConsumerPosition;
import io.stanchion.gateway.wire.Json;
import io.stanchion.proto.LoadLimits;
import io.stanchion.proto.command.JetStreamSettings;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.ExportedConsumer;
import io.stanchion.proto.jetstream.SourcePosition;
import io.stanchion.proto.jetstream.StreamConfig;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** A stream as a nats-server has listed it, with the information about those of its consumers that an import moves. */
record SourceStream(JsonNode info, List<JsonNode> consumerInfos) {
    /** A source whose origin has not sent a heartbeat for this time may have an outdated lag. */
    private static final long SOURCE_SILENCE_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    /** An ephemeral consumer without acks is an ordered consumer or a watcher, which its client creates again. */
    static boolean isMoved(JsonNode consumer) {
        return !consumer.at("/config/durable_name").asText().isEmpty()
                || !consumer.at("/config/ack_policy").asText().equals("none");
    }

    static long nanosOf(String time) {
        Instant instant =
                time.isEmpty() ? Instant.EPOCH : OffsetDateTime.parse(time).toInstant();
        return instant.isBefore(Instant.EPOCH)
                ? 0
                : Duration.between(Instant.EPOCH, instant).toNanos();
    }

    private static byte[] bytesOf(JsonNode object) {
        return Json.encode((ObjectNode) object).getBytes(StandardCharsets.UTF_8);
    }

    String name() {
        return info.at("/config/name").asText();
    }

    long createdNanos() {
        return Math.max(1, nanosOf(info.path("created").asText()));
    }

    long first() {
        return info.at("/state/first_seq").asLong();
    }

    long last() {
        return info.at("/state/last_seq").asLong();
    }

    long lastTimeNanos() {
        return nanosOf(info.at("/state/last_ts").asText());
    }

    long messages() {
        return info.at("/state/messages").asLong();
    }

    /** @throws IOException if Stanchion refuses it */
    StreamConfig config(JetStreamSettings settings) throws IOException {
        return LoadedConfigs.stream(name(), bytesOf(info.path("config")), settings);
    }

    /**
     * The consumers by name.
     *
     * @throws IOException if Stanchion refuses one
     */
    Map<String, ExportedConsumer> consumers(JetStreamSettings settings) throws IOException {
        Map<String, ExportedConsumer> consumers = new TreeMap<>();
        for (JsonNode consumer : consumerInfos) {
            String name = consumer.path("name").asText();
            ConsumerConfig config = LoadedConfigs.consumer(name, bytesOf(consumer.path("config")), settings);
            if (config != null) {
                consumers.put(
                        name,
                        ConsumerPosition.readJson(bytesOf(consumer)).toProto(name, config, last()).toBuilder()
                                .setCreatedNanos(
                                        nanosOf(consumer.path("created").asText()))
                                .build());
            }
        }
        return consumers;
    }

    /** A sentence for each consumer that gets messages again. */
    List<String> repetitions() {
        return consumerInfos.stream()
                .filter(consumer -> consumer.path("num_ack_pending").asLong() > 0)
                .map(consumer -> "consumer " + consumer.path("name").asText()
                        + " has unacknowledged messages, and gets its messages in "
                        + Math.max(first(), consumer.at("/ack_floor/stream_seq").asLong() + 1) + ".."
                        + consumer.at("/delivered/stream_seq").asLong() + " again")
                .toList();
    }

    /** False for a mere copy, which continues here, and for a stream of advisories, which the import itself causes. */
    boolean hasPublishers() {
        boolean hasPublishers = false;
        for (JsonNode subject : info.at("/config/subjects")) {
            hasPublishers |= !subject.asText().startsWith("$JS.EVENT.")
                    && !subject.asText().startsWith("$SYS.");
        }
        return hasPublishers;
    }

    /** Changes when a client uses the stream. Expiry does not count. */
    List<Object> activity() {
        List<Object> activity =
                new ArrayList<>(List.of(info.path("created"), info.path("config"), hasPublishers() ? last() : 0));
        for (JsonNode consumer : consumerInfos) {
            activity.add(List.of(
                    consumer.path("config"),
                    consumer.at("/delivered/consumer_seq"),
                    consumer.at("/ack_floor/last_active")));
        }
        return activity;
    }

    /**
     * How far the sources are copied. The headers of the messages say so too, unless those messages are deleted. Before 2.15, the server reports
     * only the lag.
     *
     * @param idleOrigins the last sequence of each stream that has not changed lately
     */
    List<SourcePosition> positions(Map<String, Long> idleOrigins) {
        List<SourcePosition> positions = new ArrayList<>();
        for (JsonNode source : info.path("sources")) {
            long active = source.path("active").asLong();
            boolean isCurrent = source.path("lag").asLong() == 0
                    && active >= 0
                    && active < SOURCE_SILENCE_NANOS_MAX
                    && !source.has("error")
                    && !source.has("external");
            long sequence = source.path("seq")
                    .asLong(
                            isCurrent
                                    ? idleOrigins.getOrDefault(
                                            source.path("name").asText(), 0L)
                                    : 0);
            int[] indexes = indexesOf(source, "/name", "/external/api");
            if (indexes.length > 1) {
                indexes = indexesOf(source, "/name", "/external/api", "/filter_subject", "/subject_transforms");
            }
            if (indexes.length == 1 && LoadLimits.areInRange(sequence)) {
                positions.add(SourcePosition.newBuilder()
                        .setIndex(indexes[0])
                        .setSequence(sequence)
                        .setTimeNanos(lastTimeNanos())
                        .build());
            }
        }
        return positions;
    }

    /** The configured sources that have the same values in these fields. The information lists the sources in any order, and in 2.9 without filters. */
    private int[] indexesOf(JsonNode source, String... fields) {
        JsonNode configured = info.at("/config/sources");
        return IntStream.range(0, configured.size())
                .filter(i -> Arrays.stream(fields)
                        .allMatch(field -> configured.get(i).at(field).equals(source.at(field))))
                .toArray();
    }
}
