package io.stanchion.node.sql.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.node.sql.mirror.DatabaseCapacity;
import io.stanchion.proto.LargeRecord;
import io.stanchion.proto.Upload;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.DeadLetterProto;
import io.stanchion.proto.command.DeadLettersProto;
import io.stanchion.proto.command.ImportMessagesProto;
import io.stanchion.proto.command.Refusal;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SqlAdmissionTest {
    private final SqlAdmission admission = new SqlAdmission(new DatabaseCapacity(3_000_000, true), () -> false);

    @ParameterizedTest
    @CsvSource({"2000000, NONE", "3000000, TOO_LARGE"})
    void shouldCountTheDataOfALargeMessageThatIsNotInTheCommand(int bytes, Refusal.Code expected) {
        CommandProto imported = CommandProto.newBuilder()
                .setImportMessages(ImportMessagesProto.newBuilder().setChannel("orders"))
                .setUpload(Upload.of(bytes).toProto())
                .build();
        DeadLetterProto.Builder letter = DeadLetterProto.newBuilder()
                .setChannel("dead.orders")
                .setRecord(new LargeRecord(LargeRecord.DATA_ID_MIN, bytes, ByteString.EMPTY).toRun());
        CommandProto dead = CommandProto.newBuilder()
                .setDeadLetters(DeadLettersProto.newBuilder().addLetters(letter))
                .build();

        assertThat(admission.refusalOf(imported)).isEqualTo(expected);
        assertThat(admission.refusalOf(dead)).isEqualTo(expected);
    }
}
