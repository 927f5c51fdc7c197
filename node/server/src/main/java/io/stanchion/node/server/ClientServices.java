package io.stanchion.node.server;

import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.jetstream.DefaultDomainForwarder;
import io.stanchion.gateway.mqtt.MqttService;
import io.stanchion.gateway.net.GatewayConfig;
import io.stanchion.gateway.net.NatsServer;
import io.stanchion.gateway.stan.StanCounters;
import io.stanchion.node.admin.ImportClientGate;
import io.stanchion.node.calls.LeaderCallEndpoint;
import io.stanchion.node.calls.ProbeResponder;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.delivery.LeaderTermLifecycle;
import io.stanchion.node.resolver.AccountResolver;
import io.stanchion.node.server.jetstream.JetStreamNode;
import io.stanchion.node.server.jetstream.JetStreamParts;
import io.stanchion.node.server.jetstream.SpoolDirectory;
import io.stanchion.proto.Refusals;
import io.stanchion.proto.StanErrors;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The third of the three assemblies: the components that serve clients. It builds and starts them in order. One thread does that; any thread
 * may call the other methods.
 *
 * <p>Invariants:
 *
 * <ul>
 *   <li>A component is built only from those before it. One callback leads to a later component: the streaming service may delay a term.
 *       It does not run in the state {@code BUILT}, because the peers and the replica start later.
 *   <li>The {@link State} only advances. The {@link CloseStack} stops the components in any state, in the reverse order of their start.
 * </ul>
 */
final class ClientServices {
    private enum State {
        /** The client port is reserved, and no service runs. */
        BUILT,
        /** The services run, and their requests wait for a leader. The {@link ReadinessGate} decides when the port opens. */
        STARTED,
        /** The port has opened, and the other nodes advertise it. The loss of the leader does not close it. */
        OPEN
    }

    private final NodeContext node;
    private final StanCounters counters = new StanCounters();
    private final ClientTransport transport;
    private final ClientAccounts accounts;
    private final DeliveryServices delivery;
    private final @Nullable JetStreamNode jetStream;
    private final MqttService mqtt;
    private final StanNode stan;
    private final RoleChangeNotifier role;
    private final AdminParts adminParts;

    private volatile State state = State.BUILT;

    /** @throws IOException if the client port is in use, or the external NATS server is unreachable */
    ClientServices(NodeContext node, NodeStorage storage, ReplicaEventDispatcher events, StartupBanner banner)
            throws IOException, InterruptedException {
        this.node = node;
        this.transport = new ClientTransport(node, counters);
        this.accounts = new ClientAccounts(
                node.config(),
                storage.data().root(),
                gateway(),
                node.accounts().system().router());
        this.delivery = new DeliveryServices(node, transport.paths(), counters);
        this.jetStream = newJetStream(events, storage.spools());
        this.mqtt = jetStream == null ? MqttService.withoutJetStream(node.accounts(), node.timers()) : jetStream.mqtt();
        gateway().state().serveMqtt(mqtt);
        this.stan = new StanNode(node, transport, delivery, jetStream, counters);
        this.role = new RoleChangeNotifier(banner, leadership(), node.replica(), access());
        this.adminParts = new AdminParts(node, transport, leadership(), stan, jetStream);
        leadership().beginOnlyIf(access()::mayBeginTerm);
        events.register(role);
        var unused = node.accounts().listen(this::applyDefaultDomain);
    }

    private void applyDefaultDomain(Account account) {
        String domain = node.config().jetStream().defaultDomains().get(account.name());
        if (domain != null) {
            DefaultDomainForwarder.install(
                    account, domain, () -> jetStream != null && jetStream.isEnabledIn(account.name()));
        }
    }

    /** Returns null if JetStream is off. Such a node still answers a leader that asks it to confirm the term. */
    private @Nullable JetStreamNode newJetStream(ReplicaEventDispatcher events, SpoolDirectory spools) {
        LocalReplica replica = node.replica();
        LeaderCallEndpoint calls = delivery.calls();
        boolean isOn = node.config().jetStream().isOn();
        ProbeResponder responder = new ProbeResponder(calls.context(), () -> isOn && state == State.OPEN);
        node.peers().onLeaderFrames(responder::onFrame);
        events.afterEachEntry(responder::onApplied);
        if (!isOn) {
            return null;
        }
        JetStreamNode created = new JetStreamNode(
                node.config(),
                new JetStreamParts(
                        node.accounts(),
                        gateway(),
                        node.peers(),
                        replica.machine(),
                        replica.raft(),
                        replica.group(),
                        replica.log(),
                        leadership(),
                        delivery.prefetched(),
                        calls,
                        spools,
                        node.member().disk()::isShort,
                        node.member().reports()::onLeaderFault));
        events.register(created);
        return created;
    }

    void start() {
        assert state == State.BUILT : state;
        delivery.start(); // first, so that it sends the last acks after the clients are gone
        node.closeStack().add("streaming service", access()).start();
        if (jetStream != null) {
            node.closeStack().add("JetStream", jetStream).start(node.scheduler());
        }
        transport.start();
        accounts.start(node.scheduler(), node.closeStack());
        state = State.STARTED;
    }

    /** Opens the client port; may be repeated after a failure. Returns false if this node is already stopping. */
    boolean open() throws IOException, InterruptedException {
        assert state == State.STARTED : state;
        access().open();
        return gateway().open();
    }

    /** The port has opened, and was announced to the other nodes. */
    void onAnnounced() {
        assert state == State.STARTED : state;
        state = State.OPEN;
        role.onOpen();
    }

    /** Why clients are not served although the replica is healthy, in a few words; empty if they are. */
    String notReadyReason() {
        if (node.replica().importWait().isWaiting()) {
            return ImportClientGate.REASON;
        }
        return state == State.OPEN ? access().notReadyReason() : "the port for clients is not open yet";
    }

    /** Why clients that are served can't publish, in a few words; empty if they can. */
    String publishRefusal() {
        return StanErrors.of(Refusals.of(node.replica().log().publishRefusal())).replace("stan: ", "");
    }

    /** Why JetStream is configured but not served, in a few words; empty otherwise. */
    String jetStreamUnreadyReason() {
        return jetStream == null ? "" : jetStream.unreadyReason();
    }

    /** Whether no response is waiting for a reconnecting client. */
    boolean hasAnsweredAll() {
        return access().hasAnsweredAll() && mqtt.hasReleasedAll() && (jetStream == null || jetStream.hasAnsweredAll());
    }

    /** The size of what waits to be republished, for the log, and for the domain that stores the MQTT sessions. */
    long unstoredBytes() {
        long unrepublished =
                jetStream == null ? 0 : jetStream.unrepublishedBytes(); // first, because copies move to the log
        return unrepublished + node.replica().log().bufferedBytes() + mqtt.unansweredBytes();
    }

    /** Applies the settings that a leader can change during its term. */
    void reconfigureLeader(NodeConfig changed) {
        access().onChannelsListed(changed.streaming().limits().listedChannels());
        delivery.reconfigure(ComponentConfigs.leader(changed));
        reconfigureJetStream(changed);
    }

    /** Applies the settings that can change while clients are connected. */
    void reconfigureClients(NodeConfig changed) throws IOException {
        GatewayConfig running = node.config().gateway().toBuilder()
                .webSocket(gateway().webSocket())
                .build();
        accounts.reconfigure(
                ComponentConfigs.reloaded(running, changed.gateway()),
                changed.accounts().rules());
        adminParts.reconfigure(changed.admin());
        reconfigureJetStream(changed);
        stan.reconfigure(changed.accounts());
    }

    private void reconfigureJetStream(NodeConfig changed) {
        if (jetStream != null) {
            jetStream.reconfigure(changed.jetStream());
        }
    }

    ClientTransport transport() {
        return transport;
    }

    NatsServer gateway() {
        return transport.gateway();
    }

    @Nullable
    AccountResolver resolver() {
        return accounts.resolver();
    }

    LeaderTermLifecycle leadership() {
        return delivery.leadership();
    }

    /** Null if JetStream is off. */
    @Nullable
    JetStreamNode jetStream() {
        return jetStream;
    }

    StanFrontend access() {
        return stan.access();
    }

    RoleChangeNotifier role() {
        return role;
    }

    AdminParts adminParts() {
        return adminParts;
    }

    StanCounters counters() {
        return counters;
    }
}
