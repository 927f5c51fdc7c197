package io.stanchion.node.sql;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.LargeMessageUpload;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.DeadLetterProto;
import io.stanchion.proto.command.DeadLettersProto;
import io.stanchion.proto.command.ImportMessagesProto;
import io.stanchion.proto.command.Refusal;
import org.junit.jupiter.api.Test;

class SqlConstraintsTest {
    private static final int LARGE_BYTES = 2 << 20;

    private final SqlConstraints constraints = new SqlConstraints(new ColumnLimits(65_535, true), () -> false);

    private static CommandProto.Builder importOf(int... recordBytes) {
        ByteString run = ByteString.EMPTY;
        for (int bytes : recordBytes) {
            run = run.concat(RunRecordCursor.of(ByteString.copyFrom(new byte[bytes])));
        }
        return CommandProto.newBuilder()
                .setImportMessages(
                        ImportMessagesProto.newBuilder().setChannel("orders").setRecords(run));
    }

    @Test
    void shouldJudgeEachMessageOfAnImportByItself() {
        assertThat(constraints.refusalOf(importOf(60_000, 60_000).build())).isEqualTo(Refusal.Code.NONE);
        assertThat(constraints.refusalOf(importOf(1, 70_000, 1).build())).isEqualTo(Refusal.Code.TOO_LARGE);
    }

    @Test
    void shouldCountDataThatIsInChunks() {
        CommandProto imported = importOf(0)
                .setUpload(LargeMessageUpload.of(LARGE_BYTES).toProto())
                .build();
        DeadLetterProto letter = DeadLetterProto.newBuilder()
                .setChannel("dead")
                .setRecord(new LargeMessageReference(LargeMessageReference.DATA_ID_MIN, LARGE_BYTES, ByteString.EMPTY)
                        .toRun())
                .build();
        CommandProto letters = CommandProto.newBuilder()
                .setDeadLetters(DeadLettersProto.newBuilder().addLetters(letter))
                .build();

        assertThat(constraints.refusalOf(imported)).isEqualTo(Refusal.Code.TOO_LARGE);
        assertThat(constraints.refusalOf(letters)).isEqualTo(Refusal.Code.TOO_LARGE);
    }
}
