package io.stanchion.raftsm.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamSource;
import io.stanchion.proto.stream.PublishProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.raftsm.StreamLog;
import io.stanchion.raftsm.model.CopyStep;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** The stream {@code T} adds up the counters of {@code S}. */
class CounterTest {
    private final StreamLog log = new StreamLog(new SplittableRandom(1));

    @Test
    void shouldLimitTheSourcesThatTheIncrementsOfOneEntryStoreAgain() {
        log.apply(StreamLog.command(StreamCommand.newBuilder().setCreate(StreamLog.streamConfig())));
        log.publish(List.of("s.a"));
        apply(StreamCommand.newBuilder()
                .setCreate(StreamConfig.newBuilder()
                        .setName("T")
                        .setAllowMsgCounter(true)
                        .setAllowAtomic(true)
                        .addSources(StreamSource.newBuilder().setName(StreamLog.STREAM))));
        CopyStep step =
                log.state().streams().get(StreamLog.ACCOUNT, "T").origins().nextStep();
        apply(StreamCommand.newBuilder()
                .setPublish(PublishProto.newBuilder()
                        .setCopy(step.command().toBuilder().addSequences(1).addTimesNanos(1))
                        .setRecords(
                                increment("\r\nNats-Stream-Source: S 1 > > " + "a".repeat(8_170), "{\"val\":\"5\"}"))));

        assertThat(addAtomically(5_000).getError()).isEqualTo(JetStreamError.COUNTER_OVERLOADED.toProto());
        assertThat(addAtomically(1_000).getCounterValuesList()).containsExactly("1005");
    }

    private StreamReply addAtomically(int increments) {
        ByteString records = ByteString.copyFrom(Collections.nCopies(increments, increment("", "")));
        return apply(StreamCommand.newBuilder()
                .setPublish(PublishProto.newBuilder()
                        .setAtomic(true)
                        .setRecords(ByteString.copyFrom(records.toByteArray()))));
    }

    private static ByteString increment(String moreHeaders, String data) {
        return RunRecordCursor.of(StreamRecordCursor.of(
                ByteString.copyFromUtf8("t"),
                ByteString.copyFromUtf8("NATS/1.0\r\nNats-Incr: 1" + moreHeaders + "\r\n\r\n"),
                ByteString.copyFromUtf8(data)));
    }

    private StreamReply apply(StreamCommand.Builder action) {
        return log.apply(CommandProto.newBuilder()
                        .setStream(action.setAccount(StreamLog.ACCOUNT).setName("T"))
                        .build())
                .reply()
                .getStream();
    }
}
