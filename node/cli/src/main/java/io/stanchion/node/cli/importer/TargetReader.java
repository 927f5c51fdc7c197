package io.stanchion.node.cli.importer;

import com.google.protobuf.ByteString;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.admin.ChannelInfo;
import io.stanchion.proto.admin.ConsumerInfo;
import io.stanchion.proto.admin.ListRequest;
import io.stanchion.proto.admin.PeekRequest;
import io.stanchion.proto.admin.Refused;
import io.stanchion.raftsm.model.ConsumerName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads what the cluster has stored for one account, with read-only admin requests. */
public final class TargetReader {
    private static final int PAGE_MESSAGES = 1_000;

    private final Queries cluster;
    private final String account;

    /** Asks any node of the cluster. */
    public interface Queries {
        AdminReply ask(AdminRequest.Builder question) throws IOException;
    }

    /** @param account empty for the home account */
    public TargetReader(Queries cluster, String account) {
        this.cluster = cluster;
        this.account = account;
    }

    /** Names of the channels, as many as the cluster lists. */
    public List<String> channels() throws IOException {
        AdminReply reply = cluster.ask(AdminRequest.newBuilder().setChannels(ListRequest.getDefaultInstance()));
        return accepted(reply).getChannelsList().stream()
                .map(channel -> QualifiedName.of(channel.getName()))
                .filter(name -> name.account().equals(account))
                .map(QualifiedName::name)
                .toList();
    }

    /** Null if there is no such channel. */
    public @Nullable ChannelInfo channel(String name) throws IOException {
        AdminReply reply = cluster.ask(AdminRequest.newBuilder().setChannels(about(name)));
        return reply.getRefused() == Refused.UNKNOWN ? null : accepted(reply).getChannels(0);
    }

    /** Some messages, beginning with the first one at or after {@code from}; none after the last. */
    public List<io.stanchion.proto.admin.StoredMessage> messages(String channel, long from) throws IOException {
        PeekRequest.Builder peek = PeekRequest.newBuilder()
                .setChannel(about(channel).getChannel())
                .setFrom(from)
                .setCount(PAGE_MESSAGES);
        List<io.stanchion.proto.admin.StoredMessage> messages = new ArrayList<>();
        for (var message : peek(peek)) {
            messages.add(completed(message, peek));
            if (message.getData().size() < message.getSize()) {
                break; // one large message at a time
            }
        }
        return messages;
    }

    /** Reads the rest of a large message. It stays incomplete if it is deleted meanwhile. */
    private io.stanchion.proto.admin.StoredMessage completed(
            io.stanchion.proto.admin.StoredMessage message, PeekRequest.Builder peek) throws IOException {
        ByteString data = message.getData();
        while (data.size() < message.getSize()) {
            var parts =
                    peek(peek.clone().setFrom(message.getSequence()).setCount(1).setOffset(data.size()));
            if (parts.isEmpty() || parts.get(0).getSequence() != message.getSequence()) {
                break;
            }
            data = data.concat(parts.get(0).getData());
        }
        return message.toBuilder().setData(data).build();
    }

    private List<io.stanchion.proto.admin.StoredMessage> peek(PeekRequest.Builder peek) throws IOException {
        return accepted(cluster.ask(AdminRequest.newBuilder().setPeek(peek))).getMessagesList();
    }

    public Map<ConsumerName, ConsumerInfo> durables(String channel) throws IOException {
        AdminReply reply = cluster.ask(AdminRequest.newBuilder().setConsumers(about(channel)));
        Map<ConsumerName, ConsumerInfo> durables = new TreeMap<>();
        for (ConsumerInfo consumer : accepted(reply).getConsumersList()) {
            if (!consumer.getDurableName().isEmpty()) {
                String client =
                        QualifiedName.of(consumer.getMembers(0).getClientId()).name();
                durables.put(ConsumerName.of(client, consumer.getDurableName(), consumer.getQueueGroup()), consumer);
            }
        }
        return durables;
    }

    private ListRequest about(String channel) {
        return ListRequest.newBuilder()
                .setChannel(new QualifiedName(account, channel).toString())
                .build();
    }

    static AdminReply accepted(AdminReply reply) throws IOException {
        if (!reply.getRefusal().isEmpty()) {
            throw new IOException(reply.getRefusal());
        }
        return reply;
    }
}
