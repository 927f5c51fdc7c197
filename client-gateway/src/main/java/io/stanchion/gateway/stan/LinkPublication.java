package io.stanchion.gateway.stan;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.stanchion.gateway.core.LinkAsSender;
import io.stanchion.gateway.service.ChannelPublication;
import io.stanchion.gateway.service.FencedRefusalSender;
import io.stanchion.gateway.service.LinkRequestAdmission;
import io.stanchion.proto.command.Refusal;
import org.jspecify.annotations.Nullable;

/** A publish that came through a link, see {@link LinkFencingAppender}. Owned by the log, one thread at a time. */
final class LinkPublication implements ChannelPublication {
    private final PendingChannelPublication publication;
    private final LinkAsSender link;
    private final FencedRefusalSender refusals;
    private final long epoch;

    LinkPublication(PendingChannelPublication publication, LinkAsSender link, FencedRefusalSender refusals) {
        this.publication = publication;
        this.link = link;
        this.refusals = refusals;
        this.epoch = link.epoch();
    }

    int pendingBytes() {
        return recordBytes() + answerBytes() + LinkRequestAdmission.REQUEST_BYTES;
    }

    @Override
    public long linkEpoch() {
        return epoch;
    }

    /**
     * Only links to the same server fence each other. A client may move to a server whose link is older, and its messages must not be refused
     * there.
     */
    @Override
    public int instance() {
        return publication.instance() + (link.serverKey() << 2 | 2);
    }

    @Override
    public void onStored() {
        link.addPendingBytes(-pendingBytes());
        publication.onStored();
    }

    @Override
    public void onRefused(Refusal reason) {
        link.addPendingBytes(-pendingBytes());
        publication.releaseContent();
        refusals.send(
                link,
                epoch,
                reason,
                answerBytes() + LinkRequestAdmission.REQUEST_BYTES,
                () -> publication.onRefused(reason));
    }

    @Override
    public void onDropped() {
        link.addPendingBytes(-pendingBytes());
        publication.onDropped();
    }

    @Override
    public String channel() {
        return publication.channel();
    }

    @Override
    public ByteString connId() {
        return publication.connId();
    }

    @Override
    public String clientId() {
        return publication.clientId();
    }

    @Override
    public String publisher() {
        return publication.publisher();
    }

    @Override
    public String restrictedUser() {
        return publication.restrictedUser();
    }

    @Override
    public long connectedNanos() {
        return publication.connectedNanos();
    }

    @Override
    public @Nullable ByteBuf largeData() {
        return publication.largeData();
    }

    @Override
    public int recordBytes() {
        return publication.recordBytes();
    }

    @Override
    public int answerBytes() {
        return publication.answerBytes();
    }

    @Override
    public void writeRecord(byte[] target, int offset) {
        publication.writeRecord(target, offset);
    }
}
