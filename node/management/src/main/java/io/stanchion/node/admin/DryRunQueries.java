package io.stanchion.node.admin;

import io.stanchion.proto.admin.AdminReply;
import io.stanchion.proto.admin.AdminRequest;
import io.stanchion.proto.admin.ChannelInfo;
import io.stanchion.proto.admin.ClientInfo;
import io.stanchion.proto.admin.ConsumerInfo;
import io.stanchion.proto.admin.ListRequest;
import io.stanchion.proto.admin.PeekRequest;
import io.stanchion.proto.admin.SearchRequest;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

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
        long now = newestTimeOf(channel) + channel.getLastMessageMillis();
        return firstSince(channel, now - ageMillis + 1);
    }

    /** The sequence of the first message that was stored at that Unix time or later; of the next message if there is none. */
    long firstSince(ChannelInfo channel, long timeMillis) throws IOException {
        AdminReply reply = cluster.ask(AdminRequest.newBuilder()
                .setSearch(SearchRequest.newBuilder()
                        .setChannel(channel.getName())
                        .setSinceTimeMillis(Math.max(0, timeMillis))
                        .setOldestFirst(true)
                        .setCount(1)
                        .setBytes(1)));
        long found = reply.getMessagesCount() > 0 ? reply.getMessages(0).getSequence() : reply.getNextSequence();
        return found == 0 ? channel.getLastSequence() + 1 : Math.min(found, channel.getLastSequence() + 1);
    }

    /** 0 without messages. */
    private long newestTimeOf(ChannelInfo channel) throws IOException {
        AdminReply reply = cluster.ask(AdminRequest.newBuilder()
                .setPeek(PeekRequest.newBuilder()
                        .setChannel(channel.getName())
                        .setCount(1)
                        .setBytes(1)));
        return reply.getMessagesCount() == 0 ? 0 : reply.getMessages(0).getTimeMillis();
    }
}
