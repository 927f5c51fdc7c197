package io.stanchion.node.operate;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.operate.ChannelInfo;
import io.stanchion.proto.operate.OperatorReply;
import io.stanchion.proto.operate.OperatorRequest;
import io.stanchion.proto.operate.PurgeRequest;
import io.stanchion.proto.operate.StoredMessage;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A channel with the messages 11 to 110. One was stored each second, and the last one half a second ago. */
class PreviewTest {
    private static final ChannelInfo ORDERS = ChannelInfo.newBuilder()
            .setName("orders")
            .setChannelId(7)
            .setMessages(100)
            .setFirstSequence(11)
            .setLastSequence(110)
            .setLastMessageMillis(500)
            .build();

    private static OperatorReply answer(OperatorRequest.Builder question) {
        return OperatorReply.newBuilder()
                .addChannels(ORDERS)
                .addMessages(StoredMessage.newBuilder()
                        .setTimeMillis(1_000 * question.getPeek().getFrom()))
                .build();
    }

    private static Preview purge(PurgeRequest.Builder purge) throws IOException {
        return Preview.of(
                OperatorRequest.newBuilder()
                        .setPurge(purge.setChannel("orders"))
                        .build(),
                PreviewTest::answer);
    }

    @Test
    void shouldBindAPurgeToTheMessagesThatItHasCounted() throws IOException {
        Preview preview = purge(PurgeRequest.newBuilder().setAll(true));

        assertThat(preview.effect()).isEqualTo("This deletes 100 of the 100 messages of channel orders.");
        assertThat(preview.request().getPurge().getUpTo()).isEqualTo(110);
        assertThat(preview.request().getPurge().getChannelId()).isEqualTo(7);
    }

    @ParameterizedTest
    @CsvSource({"500, 100", "501, 99", "10000, 90", "99500, 1", "99501, 0"})
    void shouldCountMessagesByTheirAgeOnTheClockOfTheCluster(long ageMillis, long messages) throws IOException {
        assertThat(purge(PurgeRequest.newBuilder().setOlderThanMillis(ageMillis))
                        .effect())
                .startsWith("This deletes " + messages + " of");
    }
}
