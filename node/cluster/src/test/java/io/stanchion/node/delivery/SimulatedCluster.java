package io.stanchion.node.delivery;

import static io.stanchion.node.delivery.LeaderFixture.MILLI;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.RequestClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.core.router.IngressOrigin;
import io.stanchion.gateway.core.router.Peer;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.gateway.stan.StanCounters;
import io.stanchion.limit.IsolatedFaults.Unit;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.node.calls.LeaderCallContext;
import io.stanchion.node.calls.LeaderCallEndpoint;
import io.stanchion.node.calls.LeaderCallTransport;
import io.stanchion.node.peer.MeshConnection;
import io.stanchion.proto.Login;
import io.stanchion.proto.command.SettingsProto;
import io.stanchion.proto.jetstream.LeaderFrame;
import io.stanchion.proto.jetstream.StanAcks;
import io.stanchion.proto.peer.PrefetchFrame;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Three nodes in one thread, on a clock of their own. The machine, the leader's term, the routers, the calls, the uncommitted acks and the prefetch
 * buffers are the real ones; the connections between the nodes are queues that may stall and break.
 */
final class SimulatedCluster implements DeliveryGateways {
    private static final long LOOK_NANOS = 250 * MILLI;
    private static final int NEVER_MILLIS = 100_000_000;

    long now = 1_000_000_000_000_000_000L;
    final MemoryMachine machine = new MemoryMachine(() -> now);
    final List<Node> nodes = List.of(new Node("a"), new Node("b"), new Node("c"));

    /** Until then the leader hears no majority, its thread does not run, and the log commits nothing. */
    long unheardUntil;

    long frozenUntil;
    long uncommittedUntil;

    /** Frames with prefetched messages that the leaders have sent. */
    long prefetchFrames;

    /** Read when a leader is elected. */
    List<DeadLetterRules.Rule> deadLetterRules = List.of();

    private final Random random;
    private final MemoryPlan memory = MemoryPlan.ofWholeHeap();
    private Node leader = nodes.get(0);
    private @Nullable LeaderTerm term;
    private long termNumber;
    private long electionNanos;
    private long lookNanos;

    SimulatedCluster(Random random) {
        this.random = random;
        nodes.forEach(Node::restart);
        nodes.forEach(from ->
                nodes.stream().filter(to -> to != from).forEach(to -> from.links.put(to, new Link(from, to))));
    }

    /** One direction of a connection: what is sent arrives in order, and some steps later. */
    final class Wire {
        private final Queue<Runnable> sent = new ArrayDeque<>();
        long stalledUntil;

        void send(Runnable arrival) {
            sent.add(arrival);
        }

        boolean hasRoom() {
            return now >= stalledUntil || sent.size() < 2;
        }

        boolean tryFlush() {
            while (now >= stalledUntil && !sent.isEmpty()) {
                sent.remove().run();
            }
            return sent.isEmpty();
        }

        void step() {
            int count = now < stalledUntil ? 0 : random.nextInt(2 * sent.size() + 1);
            for (; count > 0 && !sent.isEmpty(); count--) {
                sent.remove().run();
            }
        }
    }

    /** The way from one node to another. */
    final class Link implements Peer {
        private final Node from;
        private final Node to;

        /** Both null while the nodes are not connected. */
        private @Nullable Wire wire;

        private @Nullable Path path;
        private long downUntil;

        Link(Node from, Node to) {
            this.from = from;
            this.to = to;
        }

        private Link back() {
            return to.links.get(from);
        }

        void send(Runnable arrival) {
            if (wire != null) {
                wire.send(arrival);
            }
        }

        void stall(long nanos) {
            if (wire != null) {
                wire.stalledUntil = now + nanos;
            }
        }

        /** Both directions lose what is on its way. */
        void cut(long nanos) {
            for (Link each : List.of(this, back())) {
                each.wire = null;
                each.path = null;
                each.downUntil = now + nanos;
                each.from.router.onPeerGone(each);
            }
        }

        private void step() {
            if (wire == null && now >= downUntil) {
                wire = new Wire();
                path = new Path() {
                    @Override
                    public boolean isWritable() {
                        return wire == null || wire.hasRoom();
                    }
                };
                from.interest.forEach(this::announce);
            } else if (wire != null) {
                wire.step();
            }
        }

        private void announce(Subject inbox, int count) {
            send(() -> to.router.onPeerInterest(back(), inbox, null, Login.ANONYMOUS, count));
        }

        @Override
        public String nodeId() {
            return to.id;
        }

        @Override
        public @Nullable Path path() {
            return path;
        }

        @Override
        public void forward(Message message, List<Subject> queueGroups, IngressOrigin origin) {
            byte[] content = ByteBufUtil.getBytes(message.content());
            Message copy = new Message(message.subject(), null, 0, Unpooled.wrappedBuffer(content), message.term());
            send(() -> to.router.deliverFromPeer(copy, queueGroups, IngressOrigin.MESH));
        }

        @Override
        public void forward(MessagePage page) {
            page.forEach(message -> forward(message, List.of(), IngressOrigin.LOCAL));
        }
    }

    private record Due(long nanos, Runnable task) {}

    /** A gateway. */
    final class Node implements UncommittedAcks.LeaderPath, LeaderCallTransport, Timers {
        final String id;
        final Map<Node, Link> links = new LinkedHashMap<>();
        Router router;
        SimulatedAcks acks;
        private final Map<Subject, Integer> interest = new HashMap<>();
        private final Queue<Due> timers = new PriorityQueue<>(Comparator.comparingLong(Due::nanos));
        private LeaderCallEndpoint calls;
        private Wire tasks;

        Node(String id) {
            this.id = id;
        }

        /** The process dies, and another one starts without its memory. */
        void restart() {
            links.values().forEach(link -> link.cut(random.nextLong(3_000 * MILLI)));
            router = new Router();
            acks = new SimulatedAcks(router, this, () -> now);
            calls = newCalls();
            timers.clear();
            tasks = new Wire();
            interest.clear();
            if (this == leader) {
                depose(300 * MILLI);
            }
        }

        /** Tells the other nodes that this one has more subscribers of an inbox, or fewer. */
        void announce(Subject inbox, int change) {
            int count = interest.merge(inbox, change, Integer::sum);
            links.values().forEach(link -> link.announce(inbox, count));
        }

        /** Lets everything arrive that other nodes have sent to this one. Returns false if a stalled connection prevents that. */
        boolean tryReceiveAll() {
            return links.values().stream()
                    .map(link -> link.back().wire)
                    .allMatch(wire -> wire == null || wire.tryFlush());
        }

        private void tell(Node receiver, Consumer<Node> frame) {
            if (receiver == this) {
                frame.accept(this);
            } else {
                links.get(receiver).send(() -> frame.accept(receiver));
            }
        }

        @Override
        public boolean execute(Runnable task) {
            boolean isReachable = term != null && (leader == this || links.get(leader).wire != null);
            if (isReachable) {
                tasks.send(task);
            }
            return isReachable;
        }

        @Override
        public boolean execute(String nodeId, Runnable task) {
            tasks.send(task);
            return true;
        }

        @Override
        public void executeSoon(Runnable task) {
            tasks.send(task);
        }

        @Override
        public void enqueue(StanAcks merged, Runnable onCommitted) {
            calls.forwarder().enqueue(merged, onCommitted);
        }

        @Override
        public void flush() {
            calls.forwarder().flush();
        }

        private LeaderCallEndpoint newCalls() {
            LeaderCallContext context = new LeaderCallContext(
                    id,
                    this,
                    () -> term == null ? "" : leader.id,
                    () -> termNumber,
                    voters -> false,
                    () -> 0,
                    () -> {},
                    this,
                    () -> now,
                    MemoryPlan.ofWholeHeap());
            return new LeaderCallEndpoint(context, this::onAcks, 0, now);
        }

        private boolean onAcks(String gateway, StanAcks received, Runnable onCommitted) {
            if (this != leader || term == null) {
                return false;
            }
            term.acknowledge(gateway, received, onCommitted);
            return true;
        }

        private void answer(Node asking, long leading) {
            acks.fence(leading);
            calls.forwarder().onLeaderAnnounced(asking.id, leading);
            acks.book().answerNewLeader(leading);
        }

        @Override
        public Set<String> connected() {
            Set<String> peers = new LinkedHashSet<>();
            links.keySet().forEach(peer -> peers.add(peer.id));
            peers.removeIf(peer -> connection(peer) == null);
            return peers;
        }

        @Override
        public @Nullable MeshConnection connection(String nodeId) {
            for (Link link : links.values()) {
                Wire incoming = link.back().wire;
                if (link.to.id.equals(nodeId) && link.path != null && incoming != null) {
                    return new MeshConnection(link.path, incoming);
                }
            }
            return null;
        }

        @Override
        public void send(String nodeId, LeaderFrame frame) {
            tell(named(nodeId), receiver -> receiver.calls.onFrame(id, frame));
        }

        @Override
        public Timer schedule(long delayMillis, Runnable task) {
            Due due = new Due(now + delayMillis * MILLI, task);
            timers.add(due);
            return () -> timers.remove(due);
        }

        private void step() {
            while (!timers.isEmpty() && timers.element().nanos <= now) {
                timers.remove().task.run();
            }
            tasks.step();
        }
    }

    /** The leader's term ends. Any node leads after this time. */
    void depose(long electionTakesNanos) {
        if (term != null) {
            term.close();
            term.deliveries().close();
            term = null;
        }
        electionNanos = now + electionTakesNanos;
    }

    void step(long nanos) {
        now += nanos;
        if (term == null && now >= electionNanos) {
            elect();
        }
        for (Node node : nodes) {
            node.step();
            node.links.values().forEach(Link::step);
        }
        if (now >= lookNanos) {
            lookNanos = now + LOOK_NANOS;
            nodes.forEach(node -> node.acks.book().poll());
        }
        LeaderTerm leading = term;
        if (leading == null || now < frozenUntil) {
            return;
        }
        if (now >= Math.max(unheardUntil, uncommittedUntil) && random.nextBoolean()) {
            machine.commit(termNumber, (number, effects) -> leading.submit(effects));
        }
        boolean unused = leading.runOnce();
        assert memory.limitCounters().faults().count(Unit.CONSUMER) == 0 : "a consumer has failed; see the log";
    }

    private void elect() {
        if (random.nextBoolean()) {
            machine.commit(termNumber, (number, effects) -> {}); // otherwise they are entries of the next term
        }
        leader = nodes.get(random.nextInt(nodes.size()));
        frozenUntil = 0;
        unheardUntil = 0;
        AccountBuses.Path clients =
                new AccountBuses.Path(leader.router, new RequestClient(leader.router, (delay, task) -> () -> {}, 100));
        LeaderContext context = new LeaderContext(
                new AccountBuses(clients, account -> clients),
                machine,
                this,
                () -> now >= unheardUntil,
                machine,
                new StanCounters(),
                new LeaderClocks(() -> now, () -> now, () -> now / MILLI),
                id -> "",
                (what, cause) -> {
                    throw new AssertionError(what, cause);
                },
                memory);
        SettingsProto settings =
                SettingsProto.newBuilder().setHeartbeatFailCount(10).build();
        LeaderSettings leaderSettings =
                LeaderSettings.of(settings, NEVER_MILLIS, NEVER_MILLIS, 300).with(new DeadLetterRules(deadLetterRules));
        term = new LeaderTerm(++termNumber, leaderSettings, context);
        term.begin();
    }

    private Node named(String nodeId) {
        return nodes.stream().filter(node -> node.id.equals(nodeId)).findFirst().orElseThrow();
    }

    @Override
    public Set<String> sendBarrier(long number) {
        return Set.of();
    }

    @Override
    public Set<String> ask(long leading) {
        Node asking = leader;
        Set<String> asked = new LinkedHashSet<>();
        for (Node node : nodes) {
            if (node == asking || asking.links.get(node).wire != null) {
                asked.add(node.id);
                asking.tell(node, at -> at.answer(asking, leading));
            }
        }
        return asked;
    }

    @Override
    public @Nullable String prefetchNode(Prefetcher.Target target) {
        Subject subject = Subject.of(target.inbox());
        return leader.router.isOnSeveralNodes(subject)
                ? null
                : leader.router.nodeOf(subject, target.recipient(), leader.id);
    }

    @Override
    public void sendPrefetch(String nodeId, PrefetchFrame frame) {
        prefetchFrames++;
        leader.tell(named(nodeId), node -> node.acks.take(frame));
    }
}
