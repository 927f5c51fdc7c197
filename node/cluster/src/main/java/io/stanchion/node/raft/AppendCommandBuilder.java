package io.stanchion.node.raft;

import io.stanchion.gateway.service.AppendableMessage;
import io.stanchion.proto.Varints;
import io.stanchion.proto.command.Refusal;
import java.util.ArrayList;
import java.util.List;

/**
 * Messages that one command stores, in order of arrival. Their records are written directly into the batch, because the generated protobuf
 * classes would copy each payload once more. Owned by the thread that works for {@link BatchingProposer}.
 */
abstract class AppendCommandBuilder<M extends AppendableMessage> implements BatchPart {
    final List<M> publications = new ArrayList<>();
    private int recordsBytes;

    final void add(M publication) {
        publications.add(publication);
        int bytes = publication.recordBytes();
        recordsBytes += Varints.size(bytes) + bytes;
    }

    final int recordsFieldBytes(int field) {
        return BatchPart.fieldBytes(field, recordsBytes);
    }

    /** Writes one field with all records, each behind its length. Returns the index after it. */
    final int writeRecordsField(int field, byte[] target, int offset) {
        int position = BatchPart.writeFieldHeader(field, recordsBytes, target, offset);
        for (M publication : publications) {
            int bytes = publication.recordBytes();
            position = Varints.write(bytes, target, position);
            publication.writeRecord(target, position);
            position += bytes;
        }
        return position;
    }

    @Override
    public final void refuse(Refusal reason) {
        publications.forEach(publication -> publication.onRefused(reason));
    }

    @Override
    public int clientRequests() {
        return publications.size();
    }
}
