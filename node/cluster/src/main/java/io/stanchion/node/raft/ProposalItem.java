package io.stanchion.node.raft;

import static java.util.Objects.requireNonNull;

import com.google.protobuf.UnsafeByteOperations;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.stanchion.gateway.service.AppendableMessage;
import io.stanchion.gateway.service.ReplicatedLog;
import io.stanchion.proto.LargeMessageUpload;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.Refusal;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.stream.StreamCommand;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A piece of work that waits to be added to a batch. */
sealed interface ProposalItem {
    /** The largest item that fits into a log entry together with the batch header. */
    int BYTES_MAX = RatisProperties.ENTRY_BYTES_MAX - (64 << 10);

    /** A message of more bytes is {@link #isLarge large}. */
    int SMALL_BYTES_MAX = 8 << 10;

    /** Approximate size in bytes, in a batch and in memory. */
    int bytes();

    /** The bytes that count against {@link BatchSettings#bufferedBytesMax}. */
    default int bufferedBytes() {
        return bytes();
    }

    /** Whether this is a large message, or a chunk. Under overload, commands and small messages pass large ones. */
    default boolean isLarge() {
        return false;
    }

    /** Whether the item may wait for a moment, until other work goes into the same batch. */
    default boolean canWait() {
        return false;
    }

    /** Whether a client can send any number of such items. */
    boolean isClientRequest();

    /** When it was queued, by a monotonic clock. */
    long queuedNanos();

    /** The client whose messages stay in order with this item, see {@link ProposalQueue}; null for commands that need not wait for messages. */
    @Nullable
    String publisher();

    /** The account that has caused this work; null for the server and its administrators. */
    @Nullable
    String account();

    /** Why the store can never hold the result; NONE if it can. */
    Refusal.Code refusalBy(StoreAdmissionPolicy constraints);

    /** The work was refused and will never be done. */
    void refuse(Refusal reason);

    /** A published message, or a part of it. */
    sealed interface MessagePart extends ProposalItem {
        AppendableMessage publication();

        @Override
        default boolean isClientRequest() {
            return true;
        }

        @Override
        default String account() {
            return QualifiedName.accountOf(publication().channel());
        }

        @Override
        default String publisher() {
            return publication().publisher();
        }

        @Override
        default Refusal.Code refusalBy(StoreAdmissionPolicy constraints) {
            ByteBuf data = publication().largeData();
            return constraints.refusalOf(
                    publication().channel(), publication().recordBytes() + (data == null ? 0 : data.readableBytes()));
        }
    }

    /** @param upload null unless the data of the message precedes it in {@link Chunk}s */
    record Publish(
            AppendableMessage publication,
            int bytes,
            long queuedNanos,
            @Nullable LargeMessageUpload upload) implements MessagePart {
        /** Names and answer of usual length. */
        private static final int OVERHEAD_BYTES = 64;

        Publish(AppendableMessage publication, long queuedNanos) {
            this(
                    publication,
                    publication.recordBytes() + Math.max(OVERHEAD_BYTES, publication.overheadBytes()),
                    queuedNanos,
                    uploadOf(publication));
        }

        private static @Nullable LargeMessageUpload uploadOf(AppendableMessage publication) {
            ByteBuf data = publication.largeData();
            return data == null ? null : LargeMessageUpload.of(data.readableBytes());
        }

        @Override
        public boolean isLarge() {
            return bytes > SMALL_BYTES_MAX;
        }

        @Override
        public void refuse(Refusal reason) {
            publication.onRefused(reason);
        }
    }

    /** A part of the data of a large message. If a chunk is refused, the log refuses the message, so a chunk needs no answer. */
    record Chunk(AppendableMessage publication, LargeMessageUpload upload, int offset, long queuedNanos)
            implements MessagePart {
        private static final int OVERHEAD_BYTES = 64;

        @Override
        public int bytes() {
            return upload.chunkBytes(offset) + OVERHEAD_BYTES;
        }

        /** The data has reserved its own memory. If it counted here, one large message would pause all other publishers. */
        @Override
        public int bufferedBytes() {
            return OVERHEAD_BYTES;
        }

        @Override
        public boolean isLarge() {
            return true;
        }

        @Override
        public void refuse(Refusal reason) {}

        CommandProto toCommand() {
            ByteBuf data = requireNonNull(publication.largeData());
            byte[] bytes = ByteBufUtil.getBytes(data, data.readerIndex() + offset, upload.chunkBytes(offset));
            return upload.chunk(offset, UnsafeByteOperations.unsafeWrap(bytes));
        }
    }

    /** @param channel see {@link ReplicatedLog#append} */
    record Command(
            String channel,
            CommandProto proto,
            int bytes,
            boolean canWait,
            long queuedNanos,
            Consumer<ReplyProto> onReply)
            implements ProposalItem {
        Command(String channel, CommandProto proto, boolean canWait, long queuedNanos, Consumer<ReplyProto> onReply) {
            this(channel, proto, proto.getSerializedSize() + 16, canWait, queuedNanos, onReply);
        }

        @Override
        public @Nullable String account() {
            return switch (proto.getCommandCase()) {
                case OPEN_SESSION ->
                    QualifiedName.accountOf(proto.getOpenSession().getClientId());
                case CLOSE_SESSION ->
                    QualifiedName.accountOf(proto.getCloseSession().getClientId());
                case HEARTBEAT -> QualifiedName.accountOf(proto.getHeartbeat().getClientId());
                case EXPIRE_CHANNEL ->
                    QualifiedName.accountOf(proto.getExpireChannel().getChannel());
                case PING_SESSION, SUBSCRIBE, START_DELIVERY, ACK, CLOSE_SUBSCRIPTION ->
                    QualifiedName.accountOf(channel);
                case STREAM -> proto.getStream().getAccount();
                case PUT_CONSUMER -> proto.getPutConsumer().getAccount();
                case DELETE_CONSUMER -> proto.getDeleteConsumer().getAccount();
                case CHUNK -> channel.equals(ReplicatedLog.NO_CHANNEL) ? null : QualifiedName.accountOf(channel);
                default -> null;
            };
        }

        /** The stream whose later messages must not pass this command; empty if there is none. Copies and further steps of a purge have none. */
        String orderedStream() {
            StreamCommand stream = proto.getStream();
            return switch (proto.getCommandCase()) {
                case STREAM -> stream.hasPublish() || stream.getPurge().hasResume() ? "" : stream.getName();
                case PUT_CONSUMER -> proto.getPutConsumer().getStream();
                case DELETE_CONSUMER ->
                    isClientRequest() ? proto.getDeleteConsumer().getStream() : "";
                default -> "";
            };
        }

        /** Only mirrors, sources and restores propose the chunks of an account as commands. */
        boolean isOfJetStream() {
            return proto.hasStream() || proto.hasPutConsumer() || proto.hasDeleteConsumer() || proto.hasChunk();
        }

        @Override
        public boolean isClientRequest() {
            return switch (proto.getCommandCase()) {
                case OPEN_SESSION, PING_SESSION, CLOSE_SESSION, SUBSCRIBE, CLOSE_SUBSCRIPTION, STREAM, PUT_CONSUMER ->
                    true;
                case DELETE_CONSUMER -> proto.getDeleteConsumer().getTerm() == 0;
                default -> false;
            };
        }

        /** What a client has published before it closes its session must be stored before, and the next session must begin after that. */
        @Override
        public @Nullable String publisher() {
            return switch (proto.getCommandCase()) {
                case OPEN_SESSION -> proto.getOpenSession().getClientId();
                case CLOSE_SESSION -> proto.getCloseSession().getClientId();
                default -> null;
            };
        }

        @Override
        public Refusal.Code refusalBy(StoreAdmissionPolicy constraints) {
            return constraints.refusalOf(proto);
        }

        @Override
        public void refuse(Refusal reason) {
            onReply.accept(ReplyProto.newBuilder().setRefusal(reason).build());
        }
    }
}
