package io.stanchion.node.raft;

import com.google.protobuf.WireFormat;
import io.stanchion.gateway.service.StreamPublication;
import io.stanchion.proto.Upload;
import io.stanchion.proto.Varints;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.PublishProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.proto.stream.UnstoredRecords;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Messages of one JetStream stream that are stored by one command, in order of arrival. Owned by the thread that works for {@link BatchingProposer}. */
final class StreamRun implements BatchPart {
    /** The state machine works on a run in one step. */
    private static final int MESSAGES_MAX = 4096;

    private final List<StreamPublication> publications = new ArrayList<>();
    private final StreamCommand stream;

    /** The fields of the command besides the run. */
    private final CommandProto others;

    private final PublishProto.Builder conditions = PublishProto.newBuilder();
    private int recordsBytes;

    // Set when the run is sealed
    private PublishProto allConditions = PublishProto.getDefaultInstance();
    private int publishBytes;
    private int streamBytes;

    /** @param upload null unless the first message is large, and so the only one */
    StreamRun(StreamPublication first, @Nullable Upload upload) {
        CommandProto.Builder command = CommandProto.newBuilder().setLinkEpoch(first.linkEpoch());
        this.stream = first.command();
        this.others = (upload == null ? command : command.setUpload(upload.toProto())).build();
        add(first);
    }

    /** Returns false if the message needs another command. */
    boolean tryAdd(StreamPublication publication) {
        boolean fits = publications.size() < MESSAGES_MAX && publication.linkEpoch() == others.getLinkEpoch();
        if (fits) {
            add(publication);
        }
        return fits;
    }

    private void add(StreamPublication publication) {
        PublishConditions.Builder own = publication.conditions();
        if (own != null) {
            conditions.addConditions(own.setIndex(publications.size()));
        }
        publications.add(publication);
        int bytes = publication.recordBytes();
        recordsBytes += Varints.size(bytes) + bytes;
    }

    @Override
    public int seal() {
        allConditions = conditions.build();
        publishBytes = fieldBytes(PublishProto.RECORDS_FIELD_NUMBER, recordsBytes) + allConditions.getSerializedSize();
        streamBytes = stream.getSerializedSize() + fieldBytes(StreamCommand.PUBLISH_FIELD_NUMBER, publishBytes);
        return others.getSerializedSize() + fieldBytes(CommandProto.STREAM_FIELD_NUMBER, streamBytes);
    }

    private static int fieldBytes(int field, int length) {
        return Varints.size(field << 3) + Varints.size(length) + length;
    }

    /** The generated classes would copy each payload once more. */
    @Override
    public int writeTo(byte[] target, int offset) {
        int position = BatchPart.write(others, target, offset);
        position = writeHead(CommandProto.STREAM_FIELD_NUMBER, streamBytes, target, position);
        position = BatchPart.write(stream, target, position);
        position = writeHead(StreamCommand.PUBLISH_FIELD_NUMBER, publishBytes, target, position);
        position = writeHead(PublishProto.RECORDS_FIELD_NUMBER, recordsBytes, target, position);
        position = BatchPart.writeRecords(publications, target, position);
        return BatchPart.write(allConditions, target, position);
    }

    private static int writeHead(int field, int length, byte[] target, int offset) {
        return Varints.write(
                length, target, Varints.write(field << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED, target, offset));
    }

    @Override
    public void refuse(Refusal reason) {
        publications.forEach(publication -> publication.onRefused(reason));
    }

    @Override
    public void onReply(ReplyProto reply) {
        StreamReply result = reply.getStream();
        if (reply.hasRefusal()) {
            refuse(reply.getRefusal());
        } else if (result.hasError()) {
            publications.forEach(publication -> publication.onError(result.getError()));
        } else {
            answer(result);
        }
    }

    private void answer(StreamReply result) {
        long sequence = result.getFirstSequence();
        int next = 0;
        for (UnstoredRecords unstored : result.getExceptionsList()) {
            while (next < unstored.getIndex()) {
                publications.get(next++).onStored(sequence++);
            }
            for (int i = 0; i < unstored.getCount(); i++) {
                StreamPublication publication = publications.get(next++);
                if (unstored.hasError()) {
                    publication.onError(unstored.getError());
                } else {
                    publication.onDuplicate(unstored.getDuplicateOf());
                }
            }
        }
        while (next < publications.size()) {
            publications.get(next++).onStored(sequence++);
        }
    }
}
