package io.stanchion.gateway.stan;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.limit.RateLimitedLogger;
import io.stanchion.proto.StanErrors;
import io.stanchion.proto.stan.ConnectRequest;
import io.stanchion.proto.stan.SubscriptionRequest;
import io.stanchion.proto.stan.UnsubscribeRequest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The lines are those of nats-streaming-server 0.25.6, unless the test says that they are ours. */
class RefusalLoggerTest {
    private static final String SUB = "_STAN.sub.ref";
    private static final SubscriptionRequest REQUEST = SubscriptionRequest.newBuilder()
            .setClientId("w4")
            .setSubject("foo.*")
            .setDurableName("dur")
            .build();

    private final List<String> lines = new ArrayList<>();
    private final RefusalLogger refusals = new RefusalLogger(new RateLimitedLogger(lines::add), "");

    @Test
    void shouldNameTheClientAndTheChannelOfAPublish() {
        refusals.publish("w1", "g7", "foo.*", "stan: invalid publish request");
        refusals.publish("w1", "g8", "foo", "too many channels");

        assertThat(lines)
                .containsExactly(
                        "Received invalid client publish message clientID:\"w1\" guid:\"g7\" subject:\"foo.*\"",
                        "[Client:w1] Error processing message for subject \"foo\": too many channels");
    }

    @Test
    void shouldSayWhatIsWrongWithASubscription() {
        refusals.subscribe(REQUEST, SUB, "stan: invalid subject");
        refusals.subscribe(REQUEST, SUB, "stan: invalid ack wait time, should be >= 1s");
        refusals.subscribe(REQUEST, SUB, "stan: clientID missing");

        assertThat(lines)
                .containsExactly(
                        "[Client:w4] Invalid channel \"foo.*\" in subscription request from _STAN.sub.ref",
                        "[Client:w4] Invalid AckWait (0) in subscription request from _STAN.sub.ref",
                        "Missing ClientID in subscription request from _STAN.sub.ref");
    }

    @Test
    void shouldSayHowAUserCanTakeOverADurable() {
        refusals.durableOfAnotherUser(REQUEST, "bob");

        assertThat(lines).singleElement().asString().contains("durable \"dur\"", "user \"bob\"", "client_ids: \"w4\"");
    }

    /** nats-streaming-server omits the channel, or the client. */
    @Test
    void shouldAddWhatNatsStreamingServerOmits() {
        refusals.subscribe(REQUEST, SUB, "stan: duplicate durable registration");
        refusals.subscribe(REQUEST, SUB, "stan: unknown clientID");

        assertThat(lines)
                .containsExactly(
                        "[Client:w4] Duplicate durable subscription registration, subject=foo.*, durable=dur",
                        "[Client:w4] Unable to create subscription on \"foo.*\": stan: unknown clientID");
    }

    @Test
    void shouldNameTheClientOfAConnectAndOfAClose() {
        ConnectRequest connect = ConnectRequest.newBuilder().setClientId("a b").build();
        refusals.connect(connect, StanErrors.INVALID_CLIENT_ID);
        refusals.close("gone", "stan: unknown clientID");
        UnsubscribeRequest end = UnsubscribeRequest.newBuilder()
                .setClientId("w4")
                .setSubject("bar")
                .build();
        refusals.end(end, true, "stan: unknown channel");
        refusals.end(end, false, "stan: unknown channel");

        assertThat(lines)
                .containsExactly(
                        "[Client:a b] Invalid ClientID, only alphanumeric and `-` or `_` characters allowed",
                        "Unknown client \"gone\" in close request",
                        "[Client:w4] unsub request for unknown channel bar");
    }

    /** As in nats-streaming-server, where repeated connects of a client are not unusual. */
    @Test
    void shouldNotCallAClientIdInUseAnError() {
        refusals.connect(ConnectRequest.newBuilder().setClientId("w1").build(), StanErrors.DUPLICATE_CLIENT);

        assertThat(lines).isEmpty();
    }
}
