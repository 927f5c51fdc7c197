package io.stanchion.node.raft;

import io.stanchion.gateway.service.StreamPublication;
import io.stanchion.proto.LargeMessageUpload;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.stream.PublishProto;
import io.stanchion.proto.stream.StreamReply;
import org.jspecify.annotations.Nullable;

/** An atomic batch of JetStream, which is a command of its own. */
record AtomicAppend(StreamPublication commit, CommandProto command) implements BatchPart {
    /** @param upload null unless the records precede the command in chunks */
    static AtomicAppend of(StreamPublication commit, PublishProto run, @Nullable LargeMessageUpload upload) {
        CommandProto.Builder command = CommandProto.newBuilder()
                .setLinkEpoch(commit.linkEpoch())
                .setStream(commit.command().toBuilder().setPublish(run));
        if (upload != null) {
            command.setUpload(upload.toProto());
        }
        return new AtomicAppend(commit, command.build());
    }

    @Override
    public int seal() {
        return command.getSerializedSize();
    }

    @Override
    public int writeTo(byte[] target, int offset) {
        return BatchPart.write(command, target, offset);
    }

    @Override
    public void onReply(ReplyProto reply) {
        StreamReply result = reply.getStream();
        if (reply.hasRefusal()) {
            refuse(reply.getRefusal());
        } else if (result.hasError()) {
            commit.onError(result.getError());
        } else {
            StreamAppendBuilder.answerStored(commit, result.getFirstSequence(), result);
        }
    }

    @Override
    public void refuse(Refusal reason) {
        commit.onRefused(reason);
    }
}
