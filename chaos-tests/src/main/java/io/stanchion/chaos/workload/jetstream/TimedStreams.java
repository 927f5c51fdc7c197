package io.stanchion.chaos.workload.jetstream;

import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.api.StreamInfoOptions;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** The streams of the workload whose messages have a schedule or a TTL. Each message has a subject of its own. */
public final class TimedStreams {
    /** Each message is a schedule that fires once. Its time is in the past, so that it fires whatever the clocks show. */
    public static final String SCHEDULED = "SCHEDULED";

    /** Each message expires after a second, and leaves a marker that outlasts the round. */
    public static final String EXPIRING = "EXPIRING";

    private static final String TARGET = SCHEDULED + ".fired";

    private TimedStreams() {}

    /** Returns their names. */
    static List<String> create(JetStreamManagement management) throws IOException, JetStreamApiException {
        management.addStream(stream(SCHEDULED).allowMessageSchedules().build());
        management.addStream(stream(EXPIRING)
                .maxMessagesPerSubject(1)
                .subjectDeleteMarkerTtl(Duration.ofDays(3_650))
                .build());
        return List.of(SCHEDULED, EXPIRING);
    }

    private static StreamConfiguration.Builder stream(String name) {
        return StreamConfiguration.builder().name(name).subjects(name + ".>");
    }

    static Headers headersOf(String stream) {
        return stream.equals(EXPIRING)
                ? new Headers().put("Nats-TTL", "1s")
                : new Headers().put("Nats-Schedule", "@at 2000-01-01T00:00:00Z").put("Nats-Schedule-Target", TARGET);
    }

    static boolean haveAllFired(JetStreamManagement management) throws IOException, JetStreamApiException {
        return management
                .getStreamInfo(SCHEDULED, StreamInfoOptions.allSubjects())
                .getStreamState()
                .getSubjects()
                .stream()
                .allMatch(subject -> subject.getName().equals(TARGET));
    }
}
