package io.stanchion.node.admin;

import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.admin.ChannelInfo;
import io.stanchion.proto.admin.ClientInfo;
import io.stanchion.proto.admin.ConsumerInfo;
import io.stanchion.proto.admin.ListRequest;
import io.stanchion.proto.admin.PeekRequest;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** The read-only requests from which a {@link DryRun} is made. */
final class DryRunQueries {
    private final DryRun.Cluster cluster;

    DryRunQueries(DryRun.Cluster cluster) {
        this.cluster = cluster;
    }

    /** The sequence of the oldest stored message, or of the next message if none is stored. */
    static long firstSequence(ChannelInfo channel) {
        return channel.getMessages() == 0 ? channel.getLastSequence() + 1 : channel.getFirstSequence();
    }

    ChannelInfo channel(String name) throws IOException {
        return channels(name).getChannelsList().stream()
                .filter(channel -> channel.getName().equals(name))
                .findFirst()
                .orElseThrow(() -> new IOException("there is no channel \"" + name + "\"; name a single channel"));
    }

    AdminReply channels(String pattern) throws IOException {
        return cluster.ask(
                AdminRequest.newBuilder().setChannels(ListRequest.newBuilder().setChannel(pattern)));
    }

    /** @param name as for {@link DurableName#find} */
    ConsumerInfo consumer(String channel, String name, String clientId) throws IOException {
        List<ConsumerInfo> consumers = cluster.ask(AdminRequest.newBuilder()
                        .setConsumers(ListRequest.newBuilder().setChannel(channel)))
                .getConsumersList();
        List<DurableName> names = consumers.stream().map(DurableName::of).toList();
        try {
            return consumers.get(names.indexOf(DurableName.find(names, channel, name, clientId)));
        } catch (AdminException e) {
            throw new IOException(e.getMessage(), e);
        }
    }

    /** Empty if there are too many clients to list them all, and this one may be among the rest. */
    Optional<ClientInfo> client(String clientId) throws IOException {
        AdminReply reply = cluster.ask(AdminRequest.newBuilder().setClients(ListRequest.getDefaultInstance()));
        List<String> known =
                reply.getClientsList().stream().map(ClientInfo::getClientId).toList();
        if (known.contains(clientId)) {
            return Optional.of(reply.getClients(known.indexOf(clientId)));
        } else if (reply.getLeftOut() > 0) {
            return Optional.empty();
        }
        throw new IOException(NameSuggestions.unknownClient(known, clientId).getMessage());
    }

    /** As {@link #firstSince}. The age is measured with the clock of the cluster, which may differ from the local one. */
    long firstYoungerThan(ChannelInfo channel, long ageMillis) throws IOException {
        long last = channel.getLastSequence();
        if (channel.getMessages() == 0 || channel.getLastMessageMillis() >= ageMillis) {
            return last + 1;
        }
        // If JetStream has deleted the last message, this time is too early. Then fewer messages count as old.
        long now = timeOf(channel, 0).orElse(0) + channel.getLastMessageMillis();
        return firstSince(channel, now - ageMillis + 1);
    }

    /** The sequence of the first message that was stored at that Unix time or later; of the next message if there is none. */
    long firstSince(ChannelInfo channel, long timeMillis) throws IOException {
        long low = firstSequence(channel);
        long high = channel.getLastSequence() + 1;
        while (low < high) {
            long middle = low + (high - low) / 2;
            if (timeOf(channel, middle).orElse(Long.MAX_VALUE) < timeMillis) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** The time of the first message from this sequence on, or for 0 of the newest message; empty if there is none. */
    private OptionalLong timeOf(ChannelInfo channel, long sequence) throws IOException {
        AdminReply reply = cluster.ask(AdminRequest.newBuilder()
                .setPeek(PeekRequest.newBuilder()
                        .setChannel(channel.getName())
                        .setFrom(sequence)
                        .setCount(1)
                        .setBytes(1)));
        return reply.getMessagesCount() == 0
                ? OptionalLong.empty()
                : OptionalLong.of(reply.getMessages(0).getTimeMillis());
    }
}
