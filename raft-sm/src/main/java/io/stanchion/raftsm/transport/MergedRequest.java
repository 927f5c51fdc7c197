package io.stanchion.raftsm.transport;

import com.google.protobuf.InvalidProtocolBufferException;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.BatchReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedOutputStream;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.thirdparty.com.google.protobuf.WireFormat;

/** The requests whose batches share one entry. A single request and its reply stay unchanged. */
record MergedRequest(List<RaftClientRequest> parts) {
    /** Reads {@code Batch.mergeable} without parsing the commands. A malformed batch is not mergeable, so that only it is refused. */
    static boolean isMergeable(RaftClientRequest request) {
        CodedInputStream in = request.getMessage().getContent().newCodedInput();
        try {
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                if (WireFormat.getTagFieldNumber(tag) == Batch.MERGEABLE_FIELD_NUMBER) {
                    return in.readBool();
                }
                in.skipField(tag);
            }
            return false;
        } catch (IOException e) {
            return false;
        }
    }

    /**
     * The request for Ratis. The batches are copied without parsing them. It has the IDs of the first part, so a gateway must never use a call ID
     * twice: Ratis would return the cached reply of an entry with other parts.
     */
    RaftClientRequest toRequest() throws IOException {
        RaftClientRequest first = parts.get(0);
        if (parts.size() == 1) {
            return first;
        }
        int bytes = 0;
        for (RaftClientRequest part : parts) {
            bytes += CodedOutputStream.computeBytesSize(
                    Batch.MERGED_FIELD_NUMBER, part.getMessage().getContent());
        }
        byte[] entry = new byte[bytes];
        CodedOutputStream out = CodedOutputStream.newInstance(entry);
        for (RaftClientRequest part : parts) {
            out.writeBytes(Batch.MERGED_FIELD_NUMBER, part.getMessage().getContent());
        }
        return RaftClientRequest.newBuilder()
                .setClientId(first.getClientId())
                .setServerId(first.getServerId())
                .setGroupId(first.getRaftGroupId())
                .setCallId(first.getCallId())
                .setMessage(messageOf(entry))
                .setType(first.getType())
                .build();
    }

    /**
     * Returns the reply to each part. If the entry has failed, all parts get that failure. But a rejection concerns only one of them, so they
     * get a plain failure then. That ends their streaks, and their gateways submit them again in separate entries.
     */
    List<RaftClientReply> split(RaftClientReply reply) {
        if (parts.size() > 1 && reply.getStateMachineException() != null) {
            return parts.stream()
                    .map(part -> RaftClientReply.newBuilder().setRequest(part).build())
                    .toList();
        } else if (parts.size() == 1 || !reply.isSuccess()) {
            return Collections.nCopies(parts.size(), reply);
        }
        BatchReply ofEntry = parse(reply.getMessage());
        List<RaftClientReply> replies = new ArrayList<>();
        for (int i = 0; i < parts.size(); i++) {
            replies.add(RaftClientReply.newBuilder()
                    .setRequest(parts.get(i))
                    .setSuccess()
                    .setLogIndex(reply.getLogIndex())
                    .setMessage(messageOf(ofEntry.getMerged(i).toByteArray()))
                    .build());
        }
        return replies;
    }

    private static Message messageOf(byte[] bytes) {
        return Message.valueOf(UnsafeByteOperations.unsafeWrap(bytes));
    }

    private static BatchReply parse(Message reply) {
        try {
            return BatchReply.parseFrom(reply.getContent().toByteArray());
        } catch (InvalidProtocolBufferException e) {
            throw new IllegalStateException("the reply of the state machine is malformed", e);
        }
    }
}
