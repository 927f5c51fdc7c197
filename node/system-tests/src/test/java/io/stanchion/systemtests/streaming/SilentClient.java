package io.stanchion.systemtests.streaming;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.stanchion.proto.stan.PingResponse;
import io.stanchion.systemtests.fixture.RawNatsClient.RawMessage;
import io.stanchion.systemtests.fixture.RawSession;
import io.stanchion.systemtests.fixture.RawStanClient;
import java.io.IOException;
import java.util.concurrent.BlockingQueue;

/** A session that receives its heartbeats and does not answer them. */
record SilentClient(RawSession session, String inbox, BlockingQueue<RawMessage> heartbeats) {
    static final int INTERVAL_MILLIS = 300;
    static final String SETTINGS = "hb_interval: \"%1$dms\", hb_timeout: \"%1$dms\"".formatted(INTERVAL_MILLIS);

    static SilentClient connect(RawStanClient stan, String clientId) throws IOException {
        String inbox = stan.newInbox();
        BlockingQueue<RawMessage> heartbeats = stan.nats().subscribe(inbox);
        assertThat(stan.connect(RawStanClient.connectRequest(clientId, inbox).build())
                        .getError())
                .isEmpty();
        return new SilentClient(new RawSession(stan, clientId), inbox, heartbeats);
    }

    /** Returns when the leader has counted a miss: it sends the second heartbeat after the timeout of the first. */
    void awaitMiss() {
        await().until(() -> heartbeats.size() >= 2);
    }

    /** Sends a ping, which makes the leader send the next heartbeat early. */
    boolean isRegistered() throws IOException {
        return PingResponse.parseFrom(session.stan().ping("conn-" + session.clientId()))
                .getError()
                .isEmpty();
    }
}
