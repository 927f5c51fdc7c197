package io.stanchion.node.raft;

import io.stanchion.gateway.service.StreamPublication;
import io.stanchion.proto.LargeMessageUpload;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.PublishProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.proto.stream.UnstoredRecords;
import org.jspecify.annotations.Nullable;

/** Messages of one JetStream stream, which become the command {@code StreamAppend}. */
final class StreamAppendBuilder extends AppendCommandBuilder<StreamPublication> {
    /** The state machine works on a run in one step. */
    private static final int MESSAGES_MAX = 4096;

    private final StreamCommand stream;

    /** The fields of the command besides the run. */
    private final CommandProto others;

    private final PublishProto.Builder conditions = PublishProto.newBuilder();

    // Set when the run is sealed
    private PublishProto allConditions = PublishProto.getDefaultInstance();
    private int publishBytes;
    private int streamBytes;

    /** @param upload null unless the first message is large, and so the only one */
    StreamAppendBuilder(StreamPublication first, @Nullable LargeMessageUpload upload) {
        CommandProto.Builder command = CommandProto.newBuilder().setLinkEpoch(first.linkEpoch());
        this.stream = first.command();
        this.others = (upload == null ? command : command.setUpload(upload.toProto())).build();
        addWithConditions(first);
    }

    /** Returns false if the message needs another command. */
    boolean tryAdd(StreamPublication publication) {
        boolean fits = publications.size() < MESSAGES_MAX
                && publication.linkEpoch() == others.getLinkEpoch()
                && publication.command().getCreateChannel().equals(stream.getCreateChannel());
        if (fits) {
            addWithConditions(publication);
        }
        return fits;
    }

    private void addWithConditions(StreamPublication publication) {
        PublishConditions.Builder own = publication.conditions();
        if (own != null) {
            conditions.addConditions(own.setIndex(publications.size()));
        }
        add(publication);
    }

    @Override
    public int seal() {
        allConditions = conditions.build();
        publishBytes = recordsFieldBytes(PublishProto.RECORDS_FIELD_NUMBER) + allConditions.getSerializedSize();
        streamBytes =
                stream.getSerializedSize() + BatchPart.fieldBytes(StreamCommand.PUBLISH_FIELD_NUMBER, publishBytes);
        return others.getSerializedSize() + BatchPart.fieldBytes(CommandProto.STREAM_FIELD_NUMBER, streamBytes);
    }

    @Override
    public int writeTo(byte[] target, int offset) {
        int position = BatchPart.write(others, target, offset);
        position = BatchPart.writeFieldHeader(CommandProto.STREAM_FIELD_NUMBER, streamBytes, target, position);
        position = BatchPart.write(stream, target, position);
        position = BatchPart.writeFieldHeader(StreamCommand.PUBLISH_FIELD_NUMBER, publishBytes, target, position);
        position = writeRecordsField(PublishProto.RECORDS_FIELD_NUMBER, target, position);
        return BatchPart.write(allConditions, target, position);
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

    static void answerStored(StreamPublication publication, long sequence, StreamReply result) {
        if (result.getCounterValuesCount() == 0) {
            publication.onStored(sequence);
        } else {
            publication.onCounted(sequence, result.getCounterValues((int) (sequence - result.getFirstSequence())));
        }
    }

    private void answer(StreamReply result) {
        long sequence = result.getFirstSequence();
        int next = 0;
        for (UnstoredRecords unstored : result.getExceptionsList()) {
            while (next < unstored.getIndex()) {
                answerStored(publications.get(next++), sequence++, result);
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
            answerStored(publications.get(next++), sequence++, result);
        }
    }
}
