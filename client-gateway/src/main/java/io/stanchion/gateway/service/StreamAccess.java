package io.stanchion.gateway.service;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.account.AccountSubscriptions;
import io.stanchion.gateway.core.memory.MemoryCharge;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReplyProto;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The JetStream of one account, for another protocol that keeps its state in streams. Thread-safe; no call blocks. */
public interface StreamAccess {
    String account();

    /** The JetStream domain; empty if there is none. */
    String domain();

    Router router();

    AccountSubscriptions subscriptions();

    /** Sends the PubAck of a stream with this name, or the failure, if the borrowed message has a reply subject. */
    void answer(Message published, String stream, CompletableFuture<Long> sequence);

    StreamLog log();

    LeaderRpcClient leader();

    /** Appends a command in the turn of the client's user, as for an API request. The caller limits how many wait. */
    void append(CommandProto command, PublishingClient client, Consumer<ReplyProto> onReply);

    /** The lower of the server's and the account's {@code max_payload}. */
    int payloadMaxBytes();

    /** Whether all accounts together have a limit for file storage. */
    boolean hasClusterStorageLimit();

    /** Whether the replica of this node knows the stream. */
    boolean hasStream(String name);

    /** The {@link AppendableMessage#publisher} of the messages that streams capture from this client. */
    String publisherOf(PublishingClient client);

    /** Acknowledges a delivery. The acks of one event loop iteration go to the leader together. */
    void acknowledge(String stream, String consumer, long sequence, PublishingClient client);

    /** A charge to the memory for open requests. */
    MemoryCharge newCharge(PublishingClient client);
}
