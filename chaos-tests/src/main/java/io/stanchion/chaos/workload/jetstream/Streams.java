package io.stanchion.chaos.workload.jetstream;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.KeyValueOptions;
import io.nats.client.api.KeyValueConfiguration;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** The streams and the bucket of the workload, for the clients and for the checkers. */
public final class Streams {
    /** Keeps all its messages. Each writer has a subject of its own. */
    public static final String LOG = "LOG";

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

    static String subjectOf(String stream, int writer) {
        return stream + "." + writer;
    }

    /** Succeeds also if another client has created them. */
    static void create(Connection connection, JetStreamOptions options) throws IOException, JetStreamApiException {
        JetStreamManagement management = connection.jetStreamManagement(options);
        management.addStream(stream(LOG).duplicateWindow(DUPLICATE_WINDOW).build());
        management.addStream(
                stream(JOBS).retentionPolicy(RetentionPolicy.WorkQueue).build());
        connection
                .keyValueManagement(KeyValueOptions.builder(options).build())
                .create(KeyValueConfiguration.builder()
                        .name(BUCKET)
                        .maxHistoryPerKey(REVISIONS_MAX)
                        .build());
    }

    private static StreamConfiguration.Builder stream(String name) {
        return StreamConfiguration.builder().name(name).subjects(name + ".*");
    }
}
