package io.stanchion.raftsm.model;

import io.stanchion.proto.ExposedNames;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.JetStreamMemberRecord;
import io.stanchion.proto.jetstream.Requester;
import io.stanchion.proto.record.SubscriptionRecord;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Shows the durables of an exposed channel as consumers of JetStream. Each gets a {@link JetStreamMember} beside its subscriptions, so both
 * protocols share one position. Such a consumer always has a subscription too, if only the record of an offline one. Owned by the apply thread.
 */
public final class SharedDurables {
    private static final long MAX_WAITING = 512;

    /** For a durable whose client is unknown, as in the libraries of NATS Streaming. */
    private static final int MAX_IN_FLIGHT = 1_024;

    private static final int ACK_WAIT_SECONDS = 30;

    private SharedDurables() {}

    /** Gives a consumer its JetStream member, if it is a durable of an exposed channel. The member follows the options of the newest client. */
    public static void share(MachineState state, Consumer consumer, EffectCollector out) {
        Stream stream = consumer.channel().stream();
        if (stream == null) {
            return;
        }
        ConsumerName own = consumer.name();
        String name = new ExposedNames.Durable(
                        QualifiedName.of(own.clientId()).name(), own.durableName(), own.queueGroup())
                .consumerName();
        JetStreamMember known = consumer.jetStreamMember();
        if (name == null || (known != null && known.record().getConfigured())) {
            return;
        }
        JetStreamMemberRecord wanted = JetStreamMemberRecord.newBuilder()
                .setName(name)
                .setConfig(
                        configOf(name, consumer.members().get(consumer.members().size() - 1)))
                .setCreatedNanos(out.timeNanos())
                .setRequester(Requester.newBuilder().setUser(consumer.owner().user()))
                .setSource(consumer.owner().source())
                .build();
        if (known == null) {
            JetStreamMembers.of(state, stream).join(consumer, wanted, out);
        } else {
            JetStreamMembers.of(stream).update(known, wanted, out);
        }
    }

    private static ConsumerConfig configOf(String name, Subscription newest) {
        return ConsumerConfig.newBuilder()
                .setDurableName(name)
                .setName(name)
                .setAckPolicy(ConsumerConfig.AckPolicy.ACK_EXPLICIT)
                .setAckWaitNanos(
                        newest.ackWaitNanos() > 0 ? newest.ackWaitNanos() : TimeUnit.SECONDS.toNanos(ACK_WAIT_SECONDS))
                .setMaxAckPending(newest.maxInFlight() > 0 ? newest.maxInFlight() : MAX_IN_FLIGHT)
                .setMaxDeliver(-1)
                .setMaxWaiting(MAX_WAITING)
                .build();
    }

    /** Gives a durable that an administrator has moved the member that it had before. */
    public static void move(JetStreamMember former, Consumer moved, EffectCollector out) {
        JetStreamMembers.of(former.stream())
                .join(moved, former.recordAfterMove().build(), out);
    }

    /** The durable that a consumer of this name is, or would be; null if it is an ordinary consumer. */
    public static @Nullable ConsumerName durableOf(Stream stream, String consumer) {
        ExposedNames.Durable durable = stream instanceof ChannelBackedStream ? ExposedNames.durableOf(consumer) : null;
        if (durable == null) {
            return null;
        }
        String clientId =
                new QualifiedName(QualifiedName.of(stream.channel().name()).account(), durable.clientId()).toString();
        return ConsumerName.of(clientId, durable.durableName(), durable.queueGroup());
    }

    /**
     * Refuses a new consumer that a program has named like its durable of NATS Streaming, or else returns null. Without a durable name, client
     * libraries take that of the queue group.
     */
    public static @Nullable ApiError checkNewName(MachineState state, Stream stream, ConsumerConfig config) {
        String name = config.getDurableName();
        String escaped = new ExposedNames.Durable("", name, "").consumerName();
        if (escaped == null || stream.defaultSubject().isEmpty()) {
            return null;
        }
        String group = config.getDeliverGroup();
        for (JetStreamMember member : JetStreamMembers.of(state, stream).all()) {
            ExposedNames.Durable old = member.name().contains(escaped) ? ExposedNames.durableOf(member.name()) : null;
            if (old != null
                    && (group.isEmpty() || group.equals(name) || group.equals(old.queueGroup()))
                    && (name.equals(old.durableName()) || (name.equals(group) && name.equals(old.queueGroup())))) {
                return JetStreamError.DURABLE_HAS_OTHER_NAME.with(member.name());
            }
        }
        return null;
    }

    /** @param restrictedUser empty if the user may use all durables */
    public static boolean isOfAnotherUser(JetStreamMember member, String restrictedUser) {
        return member.isShared() && !member.consumer().state().mayBeUsedBy(restrictedUser);
    }

    /** Why a durable cannot have this configuration; null if it can. Its subscriptions must get the same messages as before. */
    public static @Nullable ApiError check(Stream stream, ConsumerConfig config) {
        String field = "";
        if (config.getDurableName().isEmpty() || config.getInactiveThresholdNanos() > 0) {
            field = "an inactive threshold";
        } else if (!config.getDeliverSubject().isEmpty()) {
            field = "a deliver subject";
        } else if (config.getPauseUntilNanos() != 0) {
            field = "a pause";
        } else if (!config.getDeadLetterSubject().isEmpty()) {
            field = "other dead letters than those of streaming.dead_letters";
        } else if (config.getPriorityGroupsCount() > 0) {
            field = "priority groups";
        } else if (config.getAckPolicy() != ConsumerConfig.AckPolicy.ACK_EXPLICIT) {
            field = "another ack policy than explicit";
        } else if (config.getReplayPolicy() != ConsumerConfig.ReplayPolicy.REPLAY_INSTANT) {
            field = "another replay policy than instant";
        } else if (config.getDeliverPolicy() == ConsumerConfig.DeliverPolicy.DELIVER_LAST
                || config.getDeliverPolicy() == ConsumerConfig.DeliverPolicy.DELIVER_LAST_PER_SUBJECT) {
            field = "a deliver policy that selects the last message";
        } else if (!SubjectFilter.of(JetStreamMemberState.filtersOf(config))
                .matches(stream.channel().subject())) {
            field = "a filter that does not match its channel";
        }
        return field.isEmpty() ? null : JetStreamError.DURABLE_FIELD_NOT_SUPPORTED.with(field);
    }

    /** Creates a durable without a client of NATS Streaming, which may resume it later. */
    public static void create(
            MachineState state, Stream stream, ConsumerName name, JetStreamMemberRecord wanted, EffectCollector out) {
        JetStreamMembers members = JetStreamMembers.of(state, stream);
        SubscriptionRecord offline = SubscriptionRecord.newBuilder()
                .setClientId(name.clientId())
                .setMaxInFlight(MAX_IN_FLIGHT)
                .setAckWaitSecs(ACK_WAIT_SECONDS)
                .setUser(wanted.getRequester().getUser())
                .setSource(wanted.getSource())
                .build();
        new ChannelImport(state, stream.channel(), out)
                .putDurable(name, offline, members.startOf(wanted.getConfig()) - 1, SequenceRanges.EMPTY);
        members.update(Objects.requireNonNull(members.get(wanted.getName())), wanted, out);
    }
}
