package io.stanchion.node.raft;

import io.stanchion.proto.mark.RefusalMarks;
import java.io.IOException;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnknownFieldSet;

/** Carries {@link RefusalMarks} in the header of a Raft request, in a field that Ratis does not know. Without marks, the field is absent. */
final class RefusalMarksField {
    private static final int NUMBER = 1000;

    private RefusalMarksField() {}

    static RaftRpcRequestProto add(RaftRpcRequestProto header, RefusalMarks marks) {
        if (marks.getSerializedSize() == 0) {
            return header;
        }
        UnknownFieldSet.Field field = UnknownFieldSet.Field.newBuilder()
                .addLengthDelimited(ByteString.copyFrom(marks.toByteArray()))
                .build();
        return header.toBuilder()
                .mergeUnknownFields(
                        UnknownFieldSet.newBuilder().addField(NUMBER, field).build())
                .build();
    }

    static RefusalMarks read(RaftRpcRequestProto header) throws IOException {
        List<ByteString> values = header.getUnknownFields().getField(NUMBER).getLengthDelimitedList();
        return values.isEmpty()
                ? RefusalMarks.getDefaultInstance()
                : RefusalMarks.parseFrom(values.get(0).toByteArray());
    }
}
