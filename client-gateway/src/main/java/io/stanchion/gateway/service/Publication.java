package io.stanchion.gateway.service;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.command.Refusal;
import org.jspecify.annotations.Nullable;

/** One message on its way into the log. All names contain the account, see {@link QualifiedName}. */
public interface Publication {
    /** The qualified name of the channel. */
    String channel();

    /** Empty if the publisher sent none. */
    ByteString connId();

    /** Empty if there is a connection ID, which is more precise. */
    String clientId();

    /** The client ID as sent in the message; it may be forged or empty. Publishers with different names need not wait for each other. */
    String publisher();

    /** The user of the publisher if permissions restrict it, otherwise empty. The session must belong to that user. */
    String restrictedUser();

    /** When the publisher's connection was accepted, in Unix nanoseconds on the cluster clock; 0 if that is not known. */
    long connectedNanos();

    /**
     * Distinguishes programs that publish under one client ID. The value is the same on all connections of a program and on all nodes; 0 if
     * there is a connection ID.
     */
    int instance();

    /** See {@link io.stanchion.gateway.core.LinkSender#epoch}; 0 for a client of this node. */
    long linkEpoch();

    /**
     * The data of a large message, which is not part of its record; null for an ordinary message. It can be read until the record is written or the
     * message is refused.
     */
    default @Nullable ByteBuf largeData() {
        return null;
    }

    /** Length of {@link #writeRecord}'s output. */
    int recordBytes();

    /** The memory retained for the PubAck, whose size depends on the message ID that the publisher chooses. */
    int answerBytes();

    /** Writes fields 3 and 4 of pb.MsgProto, without a length, at {@code offset}. Called once, on the log's thread. */
    void writeRecord(byte[] target, int offset);

    /** The message is stored by a majority. Called on any thread; must not block. */
    void onStored();

    /** The message is not stored and will not be, unless the code is DATABASE_COMMIT_UNKNOWN. Called on any thread; must not block. */
    void onRefused(Refusal reason);

    /** The message does not reach the log, and gets no response. Frees its {@link #largeData}. Called on any thread; must not block. */
    default void onDropped() {}
}
