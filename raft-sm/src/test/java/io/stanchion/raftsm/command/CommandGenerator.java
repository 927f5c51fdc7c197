package io.stanchion.raftsm.command;

import com.google.protobuf.ByteString;
import io.stanchion.proto.Login;
import io.stanchion.proto.command.OwnLimitsProto;
import io.stanchion.proto.record.SessionRecord;
import io.stanchion.proto.record.SubscriptionRecord;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.ClientSession;
import io.stanchion.raftsm.model.ConsumerName;
import io.stanchion.raftsm.model.EndReason;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.StartPosition;
import io.stanchion.raftsm.model.Subscription;
import io.stanchion.raftsm.model.SubscriptionOptions;
import io.stanchion.raftsm.model.limits.ChannelLimits;
import io.stanchion.raftsm.model.limits.ChannelPattern;
import io.stanchion.raftsm.model.limits.JetStreamLimits;
import io.stanchion.raftsm.model.limits.ReplicatedSettings;
import io.stanchion.raftsm.model.row.Digest;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Draws commands that mostly make sense to the machine as it stands, and sometimes do not. */
final class CommandGenerator {
    private static final List<String> CHANNELS =
            List.of("orders", "orders", "orders", "bills", "bills", "Orders", "mail", "moved", "dead.orders");
    private static final List<String> RESTORED = List.of("moved", "moved", "moved", "mail");
    private static final List<String> PATTERNS = List.of("orders", "*", ">", "Orders", "*.x", "mail");
    private static final List<String> CLIENTS = List.of("alice", "bob", "carol");
    private static final List<String> LINKS = List.of("hub", "routes");
    private static final List<String> USERS = List.of("", "ann", "ben");

    private final SplittableRandom random;
    /** Most messages and subscriptions are in one channel, and there are no queue groups: much happens to few subscribers. */
    private final boolean isNarrow;

    private int ackInboxes;

    CommandGenerator(SplittableRandom random) {
        this.random = random;
        this.isNarrow = random.nextInt(3) == 0;
    }

    Command next(MachineState state) {
        int dice = random.nextInt(100);
        if (dice < 33) {
            return append(state);
        } else if (dice < 34) {
            return assignLinks(state);
        } else if (dice < 36) {
            return moveDurable(state);
        } else if (dice < 50) {
            return subscribe();
        } else if (dice < 65) {
            return startDelivery(state);
        } else if (dice < 78) {
            return closeSubscription(state);
        } else if (dice < 89) {
            return openSession(state);
        } else if (dice < 91) {
            return new CloseSession(pick(CLIENTS));
        } else if (dice < 95) {
            return heartbeat(state);
        } else if (dice < 96) {
            return new PingSession(connId(pick(CLIENTS)), Login.ANONYMOUS);
        } else if (dice < 98) {
            return new BeginTerm(random.nextInt(5));
        }
        return switch (random.nextInt(17)) {
            case 0 -> new Tick();
            case 1 -> configure();
            case 2 -> new CompareDigests(Digest.VERSION, CLIENTS, random.nextInt(3) == 0);
            case 3 -> new CompareDigests(Digest.VERSION + 1, CLIENTS, false);
            case 4 ->
                new PurgeChannel(
                        pick(CHANNELS), random.nextInt(30), random.nextInt(3) * 5_000_000_000L, random.nextInt(3));
            case 5 -> new DeleteChannel(pick(CHANNELS), random.nextInt(3), random.nextBoolean());
            case 6 -> deleteDurable(state);
            case 7 -> importDurable();
            case 8, 9, 10 -> importMessages(state);
            case 11 -> new CreateChannel(pick(CHANNELS));
            case 12, 13 -> new SetChannelLimits(pick(CHANNELS), random.nextInt(3), ownLimits(), random.nextInt(4) == 0);
            case 14 -> new SetPatternLimits(pick(PATTERNS), ownLimits(), random.nextInt(3) == 0);
            default -> delete(state);
        };
    }

    private ChannelAppend append(MachineState state) {
        List<ChannelAppend.Publisher> publishers = new ArrayList<>();
        int total = 0;
        for (int i = random.nextInt(1, 4); i > 0; i--) {
            String client = random.nextInt(12) == 0 ? "mallory" : pick(CLIENTS);
            ByteString connId = random.nextInt(4) == 0 ? connId(client) : ByteString.EMPTY;
            int count = random.nextInt(1, random.nextInt(10) == 0 ? 20 : 4);
            long connectedNanos = count < 3 ? 0 : count;
            publishers.add(new ChannelAppend.Publisher(
                    connId,
                    client,
                    count,
                    random.nextInt(30) == 0,
                    Login.ANONYMOUS,
                    connectedNanos,
                    count % 2,
                    linkEpoch(state)));
            total += count;
        }
        return new ChannelAppend(channel(), publishers, Script.records(total, random.nextInt(2, 30)));
    }

    /** Mostly none, often a current one, and sometimes one that has just ended. */
    private long linkEpoch(MachineState state) {
        return random.nextInt(4) > 0
                ? 0
                : Math.max(0, state.linkAssignments().epochOf(pick(LINKS)) - random.nextInt(2));
    }

    private AssignLinks assignLinks(MachineState state) {
        String name = pick(LINKS);
        long replaces = random.nextInt(4) == 0
                ? random.nextInt(3)
                : state.linkAssignments().epochOf(name);
        return new AssignLinks(name, pick(List.of("a", "b", "c")), random.nextInt(3), replaces);
    }

    /** So many messages that a subscriber has to work for a while. */
    ChannelAppend burst() {
        int count = random.nextInt(20, 80);
        List<ChannelAppend.Publisher> publishers = List.of(
                new ChannelAppend.Publisher(ByteString.EMPTY, pick(CLIENTS), count, false, Login.ANONYMOUS, 0, 0, 0));
        return new ChannelAppend(channel(), publishers, Script.records(count, 2));
    }

    private Subscribe subscribe() {
        String queueGroup = isNarrow || random.nextInt(3) == 0 ? "" : random.nextInt(9) == 0 ? "d:g" : "g";
        String durable = random.nextInt(5) < 2 ? "" : random.nextInt(10) == 0 ? "x:y" : "d";
        String ackInbox = "ack." + (random.nextInt(40) == 0 ? random.nextInt(1 + ackInboxes) : ++ackInboxes);
        int window = random.nextInt(4) == 0 ? random.nextInt(50) : random.nextInt(1, 5);
        SubscriptionOptions options = new SubscriptionOptions(
                "in." + random.nextInt(3), ackInbox, window, random.nextInt(12) == 0 ? -1500 : random.nextInt(1, 9));
        long sequence = random.nextInt(20) == 0 ? -1 : random.nextLong(30);
        StartPosition start = new StartPosition(random.nextInt(5), sequence, random.nextLong(-5, 60) * 1_000_000_000L);
        String replaces = random.nextInt(4) > 0 ? "" : "ack." + random.nextInt(1 + ackInboxes);
        return new Subscribe(pick(CLIENTS), channel(), queueGroup, durable, options, start, replaces);
    }

    private StartDelivery startDelivery(MachineState state) {
        Subscription answered = state.subscription(subscriptionId(state));
        boolean isLate = random.nextInt(10) == 0;
        return answered == null
                ? new StartDelivery(random.nextLong(9), "")
                : new StartDelivery(answered.id(), isLate ? "ack.0" : answered.ackInbox());
    }

    private CloseSubscription closeSubscription(MachineState state) {
        List<Subscription> online = online(state);
        EndReason why = random.nextInt(3) == 0 ? EndReason.UNSUBSCRIBE : EndReason.CLOSE;
        if (online.isEmpty() || random.nextInt(8) == 0) {
            return new CloseSubscription(pick(CLIENTS), pick(CHANNELS), "in." + random.nextInt(3), why);
        }
        Subscription sub = pick(online);
        return new CloseSubscription(sub.clientId(), sub.channel().name(), sub.ackInbox(), why);
    }

    private OpenSession openSession(MachineState state) {
        String client = pick(CLIENTS);
        ClientSession registered = state.session(client);
        SessionRecord session = SessionRecord.newBuilder()
                .setClientId(client)
                .setHeartbeatInbox("hb." + client)
                .setUser(pick(USERS))
                .setSource(random.nextInt(3))
                .setBehindLink(random.nextInt(4) == 0)
                .setConnId(connId(random.nextInt(5) == 0 ? pick(CLIENTS) : client))
                .build();
        boolean replace = registered != null && random.nextInt(3) == 0;
        return new OpenSession(session, replace ? registered.number() : random.nextInt(3));
    }

    /** Mostly the next messages of the other store. Its timestamps are as much apart as their sequences. */
    private ImportMessages importMessages(MachineState state) {
        String name = pick(RESTORED);
        Channel channel = state.channel(name);
        long until = channel == null ? 0 : channel.restored().getUntil();
        long first = (until == 0 ? 3 : until + 1) + (random.nextInt(9) == 0 ? 1 : 0);
        List<Long> timestamps = new ArrayList<>();
        for (int i = random.nextInt(6); i > 0; i--) {
            timestamps.add(timestamps.isEmpty() ? first * 1_000_000_000L : random.nextInt(3) * 1_000_000_000L);
        }
        ByteString records =
                timestamps.isEmpty() ? ByteString.EMPTY : Script.records(timestamps.size(), random.nextInt(2, 30));
        long follows = channel == null ? 0 : channel.restored().getNanos();
        long deletedBefore = timestamps.isEmpty() ? Math.max(0, until + first % 7 - 3) : 0;
        return new ImportMessages(name, deletedBefore > 0 ? 0 : first, follows, timestamps, records, deletedBefore);
    }

    private ImportDurable importDurable() {
        String group = random.nextBoolean() ? "" : "g";
        String client = group.isEmpty() ? pick(CLIENTS) : "";
        long sent = random.nextLong(15);
        return new ImportDurable(
                pick(RESTORED),
                ConsumerName.of(client, "d", group),
                SubscriptionRecord.newBuilder().setClientId(client).build(),
                sent,
                sent < 3 ? SequenceRanges.fromPairs(List.of()) : SequenceRanges.of(sent - random.nextLong(3), sent));
    }

    private Heartbeat heartbeat(MachineState state) {
        String client = pick(CLIENTS);
        ClientSession session = state.session(client);
        return new Heartbeat(client, session == null ? 1 : session.number(), random.nextInt(3) == 0);
    }

    private Configure configure() {
        TreeMap<ChannelPattern, ChannelLimits> special = new TreeMap<>();
        for (int i = random.nextInt(3); i > 0; i--) {
            special.put(ChannelPattern.of(pick(PATTERNS)), limits());
        }
        ReplicatedSettings settings = new ReplicatedSettings(
                random.nextInt(3) * 3L,
                limits(),
                special,
                random.nextInt(1, 6),
                random.nextBoolean(),
                random.nextBoolean(),
                random.nextInt(3) * 40_000L,
                false,
                JetStreamLimits.OFF);
        return new Configure(settings, random.nextInt(5));
    }

    private ChannelLimits limits() {
        return new ChannelLimits(
                random.nextInt(3) * 4L,
                random.nextInt(4) * 7L,
                random.nextInt(4) * 80L,
                random.nextInt(4) * 9_000_000_000L,
                random.nextInt(3) * 5_000_000_000L);
    }

    private OwnLimitsProto ownLimits() {
        OwnLimitsProto.Builder own = OwnLimitsProto.newBuilder();
        if (random.nextBoolean()) {
            own.setMaxMessages(random.nextInt(4) * 6L);
        }
        if (random.nextBoolean()) {
            own.setMaxBytes(random.nextInt(4) * 70L).setMaxSubscriptions(random.nextInt(3) * 3L);
        }
        if (random.nextBoolean()) {
            own.setMaxAgeNanos(random.nextInt(4) * 8_000_000_000L)
                    .setMaxInactivityNanos(random.nextInt(3) * 4_000_000_000L);
        }
        return own.build();
    }

    private ExpireChannel delete(MachineState state) {
        Channel channel = state.channel(pick(CHANNELS));
        return channel == null || random.nextInt(5) == 0
                ? new ExpireChannel(pick(CHANNELS), random.nextInt(5))
                : new ExpireChannel(channel.name(), channel.id());
    }

    private DeleteDurable deleteDurable(MachineState state) {
        String channel = pick(CHANNELS);
        return new DeleteDurable(channel, consumer(state.channel(channel)), 0, random.nextBoolean());
    }

    private MoveDurable moveDurable(MachineState state) {
        String channel = pick(CHANNELS);
        long time = Math.max(0, state.clockNanos() - random.nextLong(-5, 60) * 1_000_000_000L);
        return new MoveDurable(
                channel, consumer(state.channel(channel)), 0, random.nextInt(5), random.nextLong(30), time);
    }

    private ConsumerName consumer(@Nullable Channel channel) {
        return channel == null || channel.consumers().isEmpty()
                ? ConsumerName.of(pick(CLIENTS), "d", "")
                : pick(List.copyOf(channel.consumers())).name();
    }

    private long subscriptionId(MachineState state) {
        List<Subscription> online = online(state);
        return online.isEmpty() || random.nextInt(20) == 0
                ? random.nextInt(20)
                : pick(online).id();
    }

    private static List<Subscription> online(MachineState state) {
        List<Subscription> online = new ArrayList<>();
        for (Channel channel : state.channels()) {
            channel.subscriptions().stream().filter(Subscription::isOnline).forEach(online::add);
        }
        return online;
    }

    private static ByteString connId(String client) {
        return ByteString.copyFromUtf8("conn-" + client);
    }

    private String channel() {
        return isNarrow ? CHANNELS.get(0) : pick(CHANNELS);
    }

    private <T> T pick(List<T> list) {
        return list.get(random.nextInt(list.size()));
    }
}
