package io.stanchion.chaos.workload;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Subscription;
import io.stanchion.chaos.cluster.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Asks whether a streaming service answers the clients of a server. Every service answers an empty connect request, and opens no session. */
public final class ServiceProbe {
    private static final Duration INTERVAL = Duration.ofMillis(50);

    private ServiceProbe() {}

    /** Repeats the request, because it may get lost. Returns true at the first answer, and false when the time is over. */
    public static boolean tryAwaitAnswer(String url, String clusterId, Duration limit)
            throws IOException, InterruptedException {
        BooleanSupplier isOver = Await.deadline(limit);
        Connection probe = Nats.connect(Connections.options("probe", List.of(url))
                .connectionTimeout(Duration.ofSeconds(10))
                .noNoResponders()
                .build());
        try {
            Subscription answers = probe.subscribe(probe.createInbox());
            Message answer = null;
            while (answer == null && !isOver.getAsBoolean()) {
                probe.publish("_STAN.discover." + clusterId, answers.getSubject(), new byte[0]);
                answer = answers.nextMessage(INTERVAL);
            }
            return answer != null;
        } finally {
            probe.close();
        }
    }
}
