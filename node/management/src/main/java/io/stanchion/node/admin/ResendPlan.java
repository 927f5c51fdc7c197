package io.stanchion.node.admin;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import io.stanchion.gateway.wire.Json;
import io.stanchion.node.delivery.StreamDeadLetter;
import io.stanchion.proto.ExposedNames;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.TimerHeaders;
import io.stanchion.proto.admin.Refused;
import io.stanchion.proto.admin.ResendRequest;
import io.stanchion.proto.command.ResendProto;
import io.stanchion.proto.command.ResentLetter;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.record.DeadLetterStatsRecord;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.raftsm.model.Resending;
import io.stanchion.raftsm.model.view.ChannelStatus;
import io.stanchion.raftsm.model.view.ReplicaView;
import io.stanchion.raftsm.model.view.SubscriptionStatus;
import io.stanchion.raftsm.store.MessageReader;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The consumer that gets its dead letters back, and where they are.
 *
 * @param command names the consumer
 * @param resentUntil the letters up to this sequence were sent back before
 */
record ResendPlan(
        String title,
        ResendProto command,
        String lettersName,
        MessageSource letters,
        long resentUntil,
        Decoder decoder) {
    /** Reads a stored message. */
    interface Decoder {
        /** Returns null unless the message is a dead letter of the consumer. */
        ResentLetter.@Nullable Builder decode(ByteString record, @Nullable LargeMessageReference large);
    }

    static ResendPlan ofStream(ResendRequest request, StreamInventory inventory)
            throws AdminException, InterruptedException {
        StreamQueries queries = new StreamQueries(inventory);
        StoredStream stream = queries.findOne(
                request.getStream().isEmpty() ? request.getChannel() : request.getStream(), request.getStreamId());
        String name = request.getName();
        String title = "consumer " + name + " of stream " + stream.qualifiedName();
        StreamConsumerSnapshot consumer = queries.consumerOf(stream, name);
        if (!stream.config().getChannel().isEmpty() && ExposedNames.durableOf(name) != null) {
            throw new AdminException(
                    Refused.INVALID, title + " is a durable of NATS Streaming; name its channel and its durable name");
        } else if (consumer.config().getAckPolicy() != ConsumerConfig.AckPolicy.ACK_EXPLICIT) {
            throw new AdminException(
                    Refused.INVALID, title + " has no dead letters, because its ack policy is not explicit");
        }
        DeadLetterStatsRecord stats = consumer.info().getActivity().getDeadLetters();
        StoredStream letters = queries.findOne(stream.account() + "/" + lettersName(request, stats, title));
        boolean needsCopy = stream.config().getRetention() != StreamConfig.Retention.LIMITS;
        return new ResendPlan(
                title,
                ResendProto.newBuilder().setStreamId(stream.id()).setName(name).build(),
                letters.qualifiedName(),
                new MessageSource.OfStream(
                        letters,
                        request.getLetters().isEmpty() ? SubjectFilter.of(stats.getSubject()) : SubjectFilter.ALL,
                        inventory.view()),
                Resending.resentUntil(stats, letters.id()),
                (record, large) -> {
                    StreamDeadLetter letter = new StreamDeadLetter(record, large);
                    return letter.isOf(stream.name(), name)
                            ? letter.origin().setRecord(needsCopy ? letter.toCopy() : ByteString.EMPTY)
                            : null;
                });
    }

    static ResendPlan ofChannel(ResendRequest request, ReplicaView replica, MessageReader reader)
            throws AdminException {
        String channel = request.getChannel();
        List<SubscriptionStatus> members = replica.subscriptionsOn(channel);
        List<DurableName> names = members.stream().map(DurableName::of).toList();
        DurableName durable = DurableName.find(names, channel, request.getName(), request.getClientId());
        String title = durable + " of channel " + channel;
        DeadLetterStatsRecord stats = members.get(names.indexOf(durable)).deadLetters();
        String lettersName =
                new QualifiedName(QualifiedName.of(channel).account(), lettersName(request, stats, title)).toString();
        ChannelStatus letters = replica.channel(lettersName);
        if (letters == null) {
            throw NameSuggestions.unknownChannel(replica, lettersName);
        }
        return new ResendPlan(
                title,
                ResendProto.newBuilder()
                        .setChannel(channel)
                        .setClientId(durable.clientId())
                        .setDurableName(durable.durableName())
                        .setQueueGroup(durable.queueGroup())
                        .build(),
                lettersName,
                new MessageSource.OfChannel(letters, reader),
                Resending.resentUntil(stats, letters.id()),
                (record, large) -> decode(record, QualifiedName.of(channel).name(), durable));
    }

    /** Without an account, because dead letters are always in that of their consumer. */
    private static String lettersName(ResendRequest request, DeadLetterStatsRecord stats, String title)
            throws AdminException {
        String name = request.getLetters().isEmpty() ? stats.getChannel() : request.getLetters();
        if (name.isEmpty()) {
            throw new AdminException(
                    Refused.INVALID,
                    title + " has had no dead letters. For those of a predecessor, say where they are with --letters");
        }
        return QualifiedName.of(name).name();
    }

    private static ResentLetter.@Nullable Builder decode(ByteString record, String channel, DurableName durable) {
        try (JsonParser json =
                Json.FACTORY.createParser(MsgProto.parseFrom(record).getReply())) {
            if (json.nextToken() != JsonToken.START_OBJECT) {
                return null;
            }
            ObjectNode origin = Json.readObject(json);
            boolean isOwn = origin.path("channel").asText().equals(channel)
                    && origin.path("durable").asText().equals(durable.durableName())
                    && origin.path("queue").asText().equals(durable.queueGroup())
                    && (durable.clientId().isEmpty()
                            || origin.path("client")
                                    .asText()
                                    .equals(QualifiedName.of(durable.clientId()).name()));
            return isOwn
                    ? ResentLetter.newBuilder()
                            .setSequence(origin.path("sequence").asLong())
                            .setTimeNanos(
                                    TimerHeaders.parseTime(origin.path("time").asText()))
                    : null;
        } catch (IOException e) {
            return null; // a client has published this message
        }
    }
}
