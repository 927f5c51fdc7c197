package io.stanchion.chaos.workload.jetstream;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.KeyValueOptions;
import io.nats.client.api.External;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.Source;
import io.nats.client.api.StreamConfiguration;
import io.stanchion.chaos.cluster.ClusterRequirements;
import io.stanchion.chaos.workload.BridgePlan;
import io.stanchion.chaos.workload.MessageStamp;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** The streams and the bucket of the workload, for the clients and for the checkers. */
public final class Streams {

    /** Keeps all its messages. Each writer has a subject of its own. */
    public static final String LOG = "LOG";

    /** For atomic and fast batches, each of {@link #BATCH_MESSAGES}. */
    public static final String BATCHES = "BATCHES";

    public static final int BATCH_MESSAGES = 4;

    /** Has one counter. */
    public static final String COUNTER = "COUNTER";

    /** Has {@link #LOG} as a source, and reads it through the domain, as another server would. */
    public static final String COPY = "COPY";

    /** Restored from backups of {@link #LOG}. */
    public static final List<String> RESTORED = List.of("RESTORED-1", "RESTORED-2", "RESTORED-3", "RESTORED-4");

    /** A work queue. */
    public static final String JOBS = "JOBS";

    /** How many revisions of a key the bucket keeps. */
    public static final int REVISIONS_MAX = 5;

    static final String BUCKET = "registers";

    /** Few, so that the clients compete for them. */
    static final List<String> KEYS = List.of("x", "y", "z");

    /** Longer than any round, also if a clock jumps. */
    private static final Duration DUPLICATE_WINDOW = Duration.ofDays(30);

    private Streams() {}

    /** The history names a message of the bridge by its subject, and any other message by its stream. */
    static String channelOf(String stream, String subject) {
        return BridgePlan.SUBJECTS.contains(subject) ? subject : stream;
    }

    static String subjectOf(String channel, int writer) {
        return BridgePlan.SUBJECTS.contains(channel) ? channel : channel + "." + writer;
    }

    /** @param sequence in the batch */
    public static MessageStamp stampInBatch(int writer, long batch, int sequence) {
        return new MessageStamp(writer, batch * BATCH_MESSAGES + sequence, BATCHES);
    }

    /** Succeeds also if another client has created them. */
    static void create(Connection connection, JetStreamOptions options) throws IOException, JetStreamApiException {
        JetStreamManagement management = connection.jetStreamManagement(options);
        management.addStream(stream(LOG).duplicateWindow(DUPLICATE_WINDOW).build());
        management.addStream(
                stream(JOBS).retentionPolicy(RetentionPolicy.WorkQueue).build());
        management.addStream(StreamConfiguration.builder()
                .name(BridgePlan.VIEWED_STREAM)
                .subjects(BridgePlan.VIEW, BridgePlan.BESIDE_VIEW)
                .build());
        management.addStream(
                stream(BATCHES).allowAtomicPublish(true).allowBatched(true).build());
        management.addStream(stream(COUNTER).allowMessageCounter(true).build());
        External domain = External.builder()
                .api("$JS." + ClusterRequirements.JETSTREAM_DOMAIN + ".API")
                .build();
        management.addStream(StreamConfiguration.builder()
                .name(COPY)
                .sources(Source.builder().name(LOG).external(domain).build())
                .build());
        connection
                .keyValueManagement(KeyValueOptions.builder(options).build())
                .create(KeyValueConfiguration.builder()
                        .name(BUCKET)
                        .maxHistoryPerKey(REVISIONS_MAX)
                        .build());
    }

    static StreamConfiguration.Builder stream(String name) {
        return StreamConfiguration.builder().name(name).subjects(name + ".*");
    }
}
