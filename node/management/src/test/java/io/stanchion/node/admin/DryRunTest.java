package io.stanchion.node.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.admin.ChannelInfo;
import io.stanchion.proto.admin.ConsumerInfo;
import io.stanchion.proto.admin.MemberInfo;
import io.stanchion.proto.admin.MoveDurableRequest;
import io.stanchion.proto.admin.PurgeRequest;
import io.stanchion.proto.admin.StoredMessage;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A channel with the messages 11 to 110. One was stored each second, and the last one half a second ago. */
class DryRunTest {
    private static final ChannelInfo ORDERS = ChannelInfo.newBuilder()
            .setName("orders")
            .setChannelId(7)
            .setMessages(100)
            .setFirstSequence(11)
            .setLastSequence(110)
            .setLastMessageMillis(500)
            .build();

    private static AdminReply answer(AdminRequest.Builder question) {
        long from = sequenceOf(question);
        return AdminReply.newBuilder()
                .addChannels(ORDERS)
                .addConsumers(ConsumerInfo.newBuilder()
                        .setChannel("orders")
                        .setDurableName("archive")
                        .setConsumerId(3)
                        .addMembers(MemberInfo.newBuilder().setClientId("w")))
                .addMessages(
                        StoredMessage.newBuilder().setSequence(from).setTimeMillis(1_000 * (from == 0 ? 110 : from)))
                .build();
    }

    /** The message that a search by time finds; 0 for a peek at the newest message. */
    private static long sequenceOf(AdminRequest.Builder question) {
        return question.hasSearch()
                ? Math.max(ORDERS.getFirstSequence(), (question.getSearch().getSinceTimeMillis() + 999) / 1_000)
                : 0;
    }

    private static DryRun purge(PurgeRequest.Builder purge) throws IOException {
        return DryRun.of(
                AdminRequest.newBuilder().setPurge(purge.setChannel("orders")).build(), DryRunTest::answer);
    }

    @Test
    void shouldBindAPurgeToTheMessagesThatItHasCounted() throws IOException {
        DryRun preview = purge(PurgeRequest.newBuilder().setAll(true));

        assertThat(preview.effect()).isEqualTo("This deletes 100 of the 100 messages of channel orders.");
        assertThat(preview.request().orElseThrow().getPurge().getUpTo()).isEqualTo(110);
        assertThat(preview.request().orElseThrow().getPurge().getChannelId()).isEqualTo(7);
    }

    @ParameterizedTest
    @CsvSource({"500, 100", "501, 99", "10000, 90", "99500, 1", "99501, 0"})
    void shouldCountMessagesByTheirAgeOnTheClockOfTheCluster(long ageMillis, long messages) throws IOException {
        assertThat(purge(PurgeRequest.newBuilder().setOlderThanMillis(ageMillis))
                        .effect())
                .startsWith("This deletes " + messages + " of");
    }

    @Test
    void shouldHaveNoRequestForAPurgeThatDeletesNothing() throws IOException {
        ChannelInfo empty = ChannelInfo.newBuilder().setName("orders").build();
        AdminRequest all = AdminRequest.newBuilder()
                .setPurge(PurgeRequest.newBuilder().setChannel("orders").setAll(true))
                .build();
        DryRun.Cluster cluster =
                question -> AdminReply.newBuilder().addChannels(empty).build();

        assertThat(DryRun.of(all, cluster).request()).isEmpty();
        assertThat(purge(PurgeRequest.newBuilder().setUpTo(10)).request()).isEmpty();
    }

    /** The messages after 20 are deleted, and so are two before. */
    private static AdminReply answerWithGaps(AdminRequest.Builder question) {
        AdminReply.Builder reply =
                answer(question).toBuilder().setChannels(0, ORDERS.toBuilder().setMessages(8));
        long from = sequenceOf(question);
        return (from > 20
                        ? reply.clearMessages()
                        : reply.setMessages(
                                0,
                                StoredMessage.newBuilder()
                                        .setSequence(from)
                                        .setTimeMillis(1_000 * (from == 0 ? 20 : from))))
                .build();
    }

    @Test
    void shouldNeitherSkipNorPurgeTooMuchInAChannelWithGaps() throws IOException {
        AdminRequest toStart = AdminRequest.newBuilder()
                .setMoveDurable(MoveDurableRequest.newBuilder()
                        .setChannel("orders")
                        .setName("archive")
                        .setToStart(true))
                .build();
        AdminRequest old = AdminRequest.newBuilder()
                .setPurge(PurgeRequest.newBuilder().setChannel("orders").setOlderThanMillis(5_500))
                .build();

        assertThat(DryRun.of(toStart, DryRunTest::answerWithGaps).effect()).contains("to message 11.");
        assertThat(DryRun.of(old, DryRunTest::answerWithGaps)
                        .request()
                        .orElseThrow()
                        .getPurge()
                        .getUpTo())
                .isEqualTo(15);
    }

    @Test
    void shouldBindAMoveToThePositionThatItShows() throws IOException {
        MoveDurableRequest move = MoveDurableRequest.newBuilder()
                .setChannel("orders")
                .setName("archive")
                .build();
        AdminRequest toEnd = AdminRequest.newBuilder()
                .setMoveDurable(move.toBuilder().setToEnd(true))
                .build();

        DryRun preview = DryRun.of(toEnd, DryRunTest::answer);

        assertThat(preview.effect()).contains("to message 111.");
        assertThat(preview.request().orElseThrow().getMoveDurable())
                .isEqualTo(move.toBuilder().setConsumerId(3).setToSequence(111).build());
    }
}
