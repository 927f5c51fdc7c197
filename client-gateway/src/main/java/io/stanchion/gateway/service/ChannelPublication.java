package io.stanchion.gateway.service;

import com.google.protobuf.ByteString;
import io.stanchion.proto.QualifiedName;

/**
 * A message for a channel of NATS Streaming. Its record has the fields 3 and 4 of pb.MsgProto. All names contain the account, see {@link
 * QualifiedName}.
 */
public interface ChannelPublication extends AppendableMessage {
    /** Empty if the publisher sent none. */
    ByteString connId();

    /** Empty if there is a connection ID, which is more precise. */
    String clientId();

    /** The client ID as sent in the message; it may be forged or empty. */
    @Override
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

    /** The memory retained for the PubAck, whose size depends on the message ID that the publisher chooses. */
    int answerBytes();

    @Override
    default int overheadBytes() {
        int chars = clientId().length() + channel().length() + restrictedUser().length();
        return answerBytes() + connId().size() + 3 * chars; // the worst case of UTF-8, so that a batch fits its entry
    }

    /** The message is stored by a majority. Called on any thread; must not block. */
    void onStored();

    /** The message does not reach the log, and gets no response. Frees its {@link #largeData}. Called on any thread; must not block. */
    default void onDropped() {}
}
