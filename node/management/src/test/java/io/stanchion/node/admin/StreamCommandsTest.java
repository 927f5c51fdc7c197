package io.stanchion.node.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.DeleteConsumerRequest;
import io.stanchion.proto.admin.DeleteStreamRequest;
import io.stanchion.proto.admin.LimitStreamRequest;
import io.stanchion.proto.admin.PurgeStreamRequest;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.stream.PurgeProgress;
import io.stanchion.proto.stream.StreamReply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class StreamCommandsTest {
    private final StoredStreams streams = new StoredStreams();
    private final List<CommandProto> appended = new ArrayList<>();
    private final Queue<StreamReply.Builder> replies = new ArrayDeque<>();
    private final StreamCommands commands = new StreamCommands(streams.inventory(), command -> {
        appended.add(command.build());
        return ReplyProto.newBuilder().setStream(replies.remove()).build();
    });

    @Test
    void shouldDeleteNothingIfTheStreamIsNotClearlyNamed() {
        streams.add("A", "S");
        long otherId = streams.add("B", "S").id();

        assertThatThrownBy(() -> commands.deleteStream(
                        DeleteStreamRequest.newBuilder().setStream("S").build()))
                .hasMessage("the accounts A and B have a stream S; write ACCOUNT/S");
        assertThatThrownBy(() -> commands.deleteStream(DeleteStreamRequest.newBuilder()
                        .setStream("A/S")
                        .setStreamId(otherId)
                        .build()))
                .hasMessageContaining("was deleted in the meantime");
        assertThatThrownBy(() -> commands.deleteStream(DeleteStreamRequest.getDefaultInstance()))
                .hasMessage("name a stream");
        assertThat(appended).isEmpty();
    }

    @Test
    void shouldLetApplyCheckTheIdOfTheStream() throws Exception {
        long id = streams.add("A", "S").id();
        replies.addAll(Collections.nCopies(2, StreamReply.newBuilder()));
        DeleteStreamRequest delete =
                DeleteStreamRequest.newBuilder().setStream("S").build();

        commands.deleteConsumer(
                DeleteConsumerRequest.newBuilder().setStream("S").setName("C").build());
        commands.deleteStream(delete);

        assertThat(appended.get(0).getDeleteConsumer().getExpectedStreamId()).isEqualTo(id);
        assertThat(appended.get(1).getStream().getExpectedStreamId()).isEqualTo(id);
    }

    @Test
    void shouldContinueAPurgeThatTakesSeveralEntries() throws Exception {
        streams.add("A", "S");
        PurgeProgress progress =
                PurgeProgress.newBuilder().setFirst(3).setLast(4).build();
        replies.add(StreamReply.newBuilder().setPurged(2).setResume(progress));
        replies.add(StreamReply.newBuilder().setPurged(2));
        PurgeStreamRequest request =
                PurgeStreamRequest.newBuilder().setStream("S").setUpTo(4).build();

        assertThat(commands.purge(request, TimeUnit.HOURS.toNanos(1), AdminReply.newBuilder()))
                .isEqualTo("deleted 4 messages of stream A/S");
        assertThat(appended.get(0).getStream().getPurge().getSequence()).isEqualTo(5);
        assertThat(appended.get(1).getStream().getPurge().getResume()).isEqualTo(progress);
    }

    @Test
    void shouldChangeOnlyTheGivenLimitsAndKeepTheConfigurationValid() throws Exception {
        StreamConfig before = streams.add("A", "S").config();
        replies.add(StreamReply.newBuilder());
        LimitStreamRequest.Builder request = LimitStreamRequest.newBuilder().setStream("S");

        assertThatThrownBy(() -> commands.limit(request.build())).hasMessage("specify the limits to set");
        assertThatThrownBy(() -> commands.limit(request.setMaxAgeMillis(99).build()))
                .hasMessageContaining("at least 100ms");
        assertThat(commands.limit(request.setMaxMsgs(0).setMaxAgeMillis(1_000).build()))
                .isEqualTo(
                        "set limits of stream A/S: max_msgs is unlimited instead of 10 and max_age is 1s instead of unlimited");

        long second = TimeUnit.SECONDS.toNanos(1);
        assertThat(appended)
                .extracting(command -> command.getStream().getUpdate())
                .containsExactly(before.toBuilder()
                        .setMaxMsgs(-1)
                        .setMaxAgeNanos(second)
                        .setDuplicateWindowNanos(second)
                        .build());
    }
}
