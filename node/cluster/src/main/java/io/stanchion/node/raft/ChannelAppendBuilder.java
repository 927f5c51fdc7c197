package io.stanchion.node.raft;

import io.stanchion.gateway.service.ChannelPublication;
import io.stanchion.proto.LargeMessageUpload;
import io.stanchion.proto.command.AppendProto;
import io.stanchion.proto.command.AppendReply;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.PublisherProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.RefusedRecord;
import io.stanchion.proto.command.ReplyProto;

/** Messages of one channel, which become the command {@code ChannelAppend}. */
final class ChannelAppendBuilder extends AppendCommandBuilder<ChannelPublication> {
    private final String channel;

    /** The command without its records, and its length with them. Set when the run is sealed. */
    private AppendProto head = AppendProto.getDefaultInstance();

    private int appendBytes;

    /** The fields of the command besides the run. */
    private final CommandProto others;

    ChannelAppendBuilder(String channel) {
        this.channel = channel;
        this.others = CommandProto.getDefaultInstance();
    }

    /** A run of one large message. */
    ChannelAppendBuilder(ChannelPublication publication, LargeMessageUpload upload) {
        this.channel = publication.channel();
        this.others = CommandProto.newBuilder().setUpload(upload.toProto()).build();
        add(publication);
    }

    @Override
    public int seal() {
        AppendProto.Builder append = AppendProto.newBuilder().setChannel(channel);
        addPublishers(append);
        head = append.build();
        appendBytes = head.getSerializedSize() + recordsFieldBytes(AppendProto.RECORDS_FIELD_NUMBER);
        return BatchPart.fieldBytes(CommandProto.APPEND_FIELD_NUMBER, appendBytes) + others.getSerializedSize();
    }

    /** A long payload is copied twice on its way into the batch: out of the network buffer when it arrives, and here. */
    @Override
    public int writeTo(byte[] target, int offset) {
        int position = BatchPart.writeFieldHeader(CommandProto.APPEND_FIELD_NUMBER, appendBytes, target, offset);
        position = BatchPart.write(head, target, position);
        position = writeRecordsField(AppendProto.RECORDS_FIELD_NUMBER, target, position);
        return others.hasUpload() ? BatchPart.write(others, target, position) : position;
    }

    private void addPublishers(AppendProto.Builder append) {
        PublisherProto.Builder current = PublisherProto.newBuilder();
        int count = 0;
        for (ChannelPublication publication : publications) {
            boolean same = count > 0
                    && current.getConnectedNanos() == publication.connectedNanos()
                    && current.getLinkEpoch() == publication.linkEpoch()
                    && current.getConnId().equals(publication.connId())
                    && current.getClientId().equals(publication.clientId())
                    && current.getRestrictedUser().equals(publication.restrictedUser());
            if (!same) {
                if (count > 0) {
                    append.addPublishers(current.setCount(count));
                }
                current = PublisherProto.newBuilder()
                        .setConnId(publication.connId())
                        .setClientId(publication.clientId())
                        .setRestrictedUser(publication.restrictedUser())
                        .setConnectedNanos(publication.connectedNanos())
                        .setLinkEpoch(publication.linkEpoch())
                        .setInstance(publication.instance());
                count = 0;
            }
            count++;
        }
        append.addPublishers(current.setCount(count));
    }

    /** Answers the publishers of a sealed run now. The reply of the machine is then ignored. */
    void abandon(Refusal reason) {
        refuse(reason);
        publications.clear();
    }

    @Override
    public void onReply(ReplyProto reply) {
        if (reply.hasRefusal()) {
            refuse(reply.getRefusal());
            return;
        }
        AppendReply append = reply.getAppend();
        int refused = 0;
        for (int i = 0; i < publications.size(); i++) {
            RefusedRecord next = refused < append.getRefusedCount() ? append.getRefused(refused) : null;
            if (next != null && next.getIndex() == i) {
                refused++;
                publications.get(i).onRefused(next.getRefusal());
            } else {
                publications.get(i).onStored();
            }
        }
    }
}
