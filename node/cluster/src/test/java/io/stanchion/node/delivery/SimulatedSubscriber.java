package io.stanchion.node.delivery;

import static io.stanchion.node.delivery.LeaderFixture.MILLI;

import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Subscriber;
import io.stanchion.gateway.core.SubscriptionHandle;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.node.delivery.SimulatedCluster.Node;
import io.stanchion.node.delivery.SimulatedCluster.Wire;
import io.stanchion.proto.command.AckProto;
import io.stanchion.proto.command.CloseSubscriptionProto;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.command.StartDeliveryProto;
import io.stanchion.proto.command.SubscribeProto;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.proto.stan.StartPosition;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.IntPredicate;

/**
 * The client of a durable subscription, or a member of a durable queue group, in a {@link SimulatedCluster}. It fails if a message that it
 * has seen comes again without the flag, or if messages without the flag do not ascend.
 */
final class SimulatedSubscriber {
    static final String CLIENT = "me";
    static final String CHANNEL = "orders";

    /** Until then the application acknowledges nothing. */
    long busyUntil;

    /** The application omits one of so many acks; none if this is 0. */
    int omitsOneIn;

    /** The application never acknowledges these sequences. */
    IntPredicate rejects = sequence -> false;

    private final SimulatedCluster cluster;
    private final Random random;
    private final int window;
    private final int ackWaitSeconds;

    /** Empty for a plain subscription. */
    private final String memberName;

    private final Consumer<MsgProto> observer;
    private final BitSet seen = new BitSet();

    private final Queue<Long> unacknowledged = new ArrayDeque<>();

    /** Connections that the client has given up, and that their nodes still take for open. */
    private final List<Socket> halfOpen = new ArrayList<>();

    /** The highest sequences that the present subscription has received: of all messages, and of those without the flag. */
    private long highest;

    private long highestUnflagged;

    private int unacknowledgedMax;
    private Socket socket;
    private long offlineUntil;

    /** Counts the subscribes. Each has its own inboxes. */
    private int life;

    private boolean isSubscribed;

    SimulatedSubscriber(SimulatedCluster cluster, Random random, int window, int ackWaitSeconds) {
        this(cluster, random, window, ackWaitSeconds, "", message -> {});
    }

    /** @param observer receives each message that arrives */
    SimulatedSubscriber(
            SimulatedCluster cluster,
            Random random,
            int window,
            int ackWaitSeconds,
            String memberName,
            Consumer<MsgProto> observer) {
        this.memberName = memberName;
        this.observer = observer;
        this.cluster = cluster;
        this.random = random;
        this.window = window;
        this.ackWaitSeconds = ackWaitSeconds;
        this.socket = new Socket();
        subscribe();
    }

    /** A connection to any node. */
    private final class Socket implements Subscriber {
        final Node node = cluster.nodes.get(random.nextInt(cluster.nodes.size()));
        final Router router = node.router;
        final Wire toClient = cluster.new Wire();
        final Wire toNode = cluster.new Wire();
        Runnable unsubscribe = () -> {};
        long closedNanos;

        void listen(Subject inbox) {
            unsubscribe.run();
            SubscriptionHandle interest = router.subscribe(inbox, null, SubscriptionScope.CLUSTER, this);
            node.announce(inbox, 1);
            unsubscribe = () -> {
                interest.close();
                if (isNodeAlive()) {
                    node.announce(inbox, -1);
                }
            };
        }

        boolean isNodeAlive() {
            return node.router == router;
        }

        @Override
        public boolean deliver(Message message) {
            MsgProto delivered = LeaderFixture.parsed(message);
            Subject to = message.subject();
            toClient.send(() -> {
                if (to.equals(inbox())) {
                    receive(delivered);
                }
            });
            return true;
        }

        @Override
        public boolean isWritable() {
            return toClient.hasRoom();
        }
    }

    private Subject inbox() {
        return Subject.of("_INBOX.delivery." + memberName + life);
    }

    private String ackInbox() {
        return "_INBOX.ack." + memberName + life;
    }

    private void receive(MsgProto message) {
        int sequence = (int) message.getSequence();
        observer.accept(message);
        if (!message.getRedelivered()) {
            if (seen.get(sequence)) {
                throw new AssertionError("message " + sequence + " has come again without the redelivered flag");
            }
            if (sequence < highestUnflagged) {
                throw new AssertionError("message " + sequence + " has come after " + highestUnflagged
                        + " without the redelivered flag");
            }
            highestUnflagged = sequence;
        }
        highest = Math.max(highest, sequence);
        seen.set(sequence);
        if (!rejects.test(sequence) && (omitsOneIn == 0 || random.nextInt(omitsOneIn) > 0)) {
            unacknowledged.add(message.getSequence());
        }
        unacknowledgedMax = Math.max(unacknowledgedMax, unacknowledged.size());
    }

    /** Whether it has ever had more messages to acknowledge than its window allows. */
    boolean hasExceededWindow() {
        return unacknowledgedMax > window;
    }

    boolean hasReceivedLaterThan(long sequence) {
        return highest > sequence;
    }

    /** How many different messages have arrived. */
    int seen() {
        return seen.cardinality();
    }

    void step() {
        halfOpen.removeIf(old -> {
            if (cluster.now >= old.closedNanos) {
                old.unsubscribe.run();
            }
            return cluster.now >= old.closedNanos;
        });
        if (offlineUntil == 0 && !socket.isNodeAlive()) {
            disconnect(0, 10 * MILLI);
        }
        if (offlineUntil != 0) {
            reconnect();
            return;
        }
        socket.toClient.step();
        while (cluster.now >= busyUntil && !unacknowledged.isEmpty() && random.nextInt(3) > 0) {
            long sequence = unacknowledged.remove();
            String ackInbox = ackInbox();
            Node node = socket.node;
            socket.toNode.send(() -> node.acks.book().ack(ackInbox, sequence, ""));
        }
        socket.toNode.step();
    }

    /** The client reads nothing from its socket for this time. */
    void stall(long nanos) {
        socket.toClient.stalledUntil = cluster.now + nanos;
    }

    /** The connection breaks and loses what is on its way. */
    void disconnect(long noticedAfterNanos, long offlineNanos) {
        if (offlineUntil == 0) {
            socket.closedNanos = cluster.now + noticedAfterNanos;
            halfOpen.add(socket);
            offlineUntil = cluster.now + offlineNanos;
        }
    }

    /** Reconnects to another node at once. The old connection stays half-open. */
    void moveUnnoticed() {
        Node former = socket.node;
        while (socket.node == former) {
            socket = new Socket();
        }
        socket.listen(inbox());
    }

    /**
     * Messages are addressed to an inbox, not to a connection. So one that is still on its way to a node when the client connects there reaches
     * the new connection, whatever the client has seen elsewhere. No leader can prevent that, and this client avoids it.
     */
    private void reconnect() {
        Socket next = new Socket();
        if (cluster.now >= offlineUntil && next.node.tryReceiveAll()) {
            offlineUntil = 0;
            socket = next;
            socket.listen(inbox());
        }
    }

    /** Closes the durable and subscribes again, with the commands that a gateway makes of these requests. */
    void resubscribe() {
        if (!isSubscribed || offlineUntil != 0 || !socket.isNodeAlive()) {
            return;
        }
        isSubscribed = false;
        AckProto last = socket.node.acks.book().uncommitted(ackInbox());
        if (last.getRangesCount() > 0) {
            append(CommandProto.newBuilder().setAck(last), reply -> {});
        }
        CloseSubscriptionProto.Builder close = CloseSubscriptionProto.newBuilder()
                .setClientId(CLIENT)
                .setChannel(CHANNEL)
                .setInbox(ackInbox());
        append(CommandProto.newBuilder().setCloseSubscription(close), reply -> subscribe());
    }

    private void subscribe() {
        life++;
        highest = 0;
        highestUnflagged = 0;
        unacknowledged.clear();
        if (offlineUntil == 0 && socket.isNodeAlive()) {
            socket.listen(inbox());
        }
        SubscribeProto.Builder subscribe = SubscribeProto.newBuilder()
                .setClientId(CLIENT)
                .setChannel(CHANNEL)
                .setDurableName("durable")
                .setQueueGroup(memberName.isEmpty() ? "" : "workers")
                .setInbox(inbox().toString())
                .setAckInbox(ackInbox())
                .setMaxInFlight(window)
                .setAckWaitSecs(ackWaitSeconds)
                .setStartPosition(StartPosition.First.getNumber());
        append(CommandProto.newBuilder().setSubscribe(subscribe), this::onSubscribed);
    }

    private void onSubscribed(ReplyProto reply) {
        if (reply.hasRefusal()) {
            throw new AssertionError("the subscribe was refused: " + reply.getRefusal());
        }
        isSubscribed = true;
        socket.node.acks.book().onSubscribeAnswered(ackInbox());
        StartDeliveryProto.Builder start = StartDeliveryProto.newBuilder()
                .setSubscription(reply.getSubscribe().getSubscription());
        append(CommandProto.newBuilder().setStartDelivery(start), started -> {});
    }

    private void append(CommandProto.Builder command, Consumer<ReplyProto> onReply) {
        cluster.machine.append(CHANNEL, command.build(), onReply);
    }
}
