package io.stanchion.node.server.jetstream;

import io.stanchion.gateway.core.OnDemandPoll;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.jetstream.JetStreamContext;
import io.stanchion.gateway.jetstream.JetStreamResources;
import io.stanchion.gateway.jetstream.JetStreamService;
import io.stanchion.gateway.jetstream.SystemAdvisories;
import io.stanchion.gateway.mqtt.MqttService;
import io.stanchion.gateway.net.MqttConfig;
import io.stanchion.gateway.service.JetStreamChannelView;
import io.stanchion.gateway.service.LeaderRpcClient;
import io.stanchion.gateway.service.MessageCounters;
import io.stanchion.node.calls.LeaderCallForwarder;
import io.stanchion.node.calls.LeaderCallServer;
import io.stanchion.node.config.JetStreamConfig;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.delivery.JetStreamDeliveryContext;
import io.stanchion.node.lifecycle.FailureLoggingTask;
import io.stanchion.proto.ChannelExposure;
import io.stanchion.proto.command.JetStreamSettings;
import io.stanchion.proto.jetstream.Advisory;
import io.stanchion.proto.jetstream.ClusterInfo;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.raftsm.model.ReplicaEvent;
import io.stanchion.raftsm.model.limits.JetStreamLimits;
import io.stanchion.raftsm.model.limits.ReplicatedSettings;
import java.util.Map;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * JetStream on one node. It offers this node's settings to the leader's term, and runs the services of the accounts while the replicated
 * settings have JetStream on. Thread-safe.
 */
public final class JetStreamNode implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(JetStreamNode.class);

    /** The changes within this time are followed together, such as the JWTs of many accounts. */
    private static final long CHANGE_DELAY_MILLIS = 20;

    private static final long MQTT_POLL_MILLIS = 2_000;
    private static final long FETCH_RETRY_MILLIS = 5_000;

    private final JetStreamParts parts;
    private final ConfiguredJetStream configured;
    private final StreamCatalog catalog;
    private final RaftGroupInfo group;
    private final LeaderQueryHandler queries;
    private final LeaderCallServer server;
    private final LeaderCallForwarder calls;
    private final StreamCopier copier;
    private final Republisher republisher;
    private final JetStreamResources resources;
    private final SystemAdvisories systemAdvisories;

    /** Also without a port for MQTT: as the leader, this node releases the sessions of dead nodes. */
    private final MqttService mqtt;

    private final ClusterAdvisories advisories;

    /** Requested when the settings of this node or of the log have changed, and when this node was elected. */
    private final OnDemandPoll changes;

    private volatile boolean isStarted;
    private final OwnTerm ownTerm = new OwnTerm(System::nanoTime);
    private final AtomicBoolean isProposalOutdated = new AtomicBoolean(true);

    /** The replicated settings, with this node's domain. */
    private volatile JetStreamSettings inForce = JetStreamSettings.getDefaultInstance();

    /** The source of {@link #inForce}. Owned by the timer thread. */
    private ReplicatedSettings replicated = ReplicatedSettings.NONE;

    private volatile ChannelExposure exposure = JetStreamLimits.OFF.exposure();

    /** Builds all components without starting them. */
    public JetStreamNode(NodeConfig config, JetStreamParts parts) {
        this.parts = parts;
        this.changes = FailureLoggingTask.onDemand(
                parts.calls().context().timers(),
                "following the settings of JetStream",
                this::followChanges,
                CHANGE_DELAY_MILLIS);
        this.resources =
                new JetStreamResources(config.memory(), config.jetStream().batchLimits());
        this.configured = new ConfiguredJetStream(config.jetStream(), this::onJwtChanged);
        this.systemAdvisories = new SystemAdvisories(
                parts.accounts().system().router(),
                parts.gateway().serverName(),
                parts.gateway().serverId(),
                configured.domain());
        this.catalog = new StreamCatalog(configured::isEnabledIn, this::newService);
        this.group = new RaftGroupInfo(
                config.cluster().isStandalone() ? "" : config.gateway().clusterName(), parts);
        this.advisories = new ClusterAdvisories(parts, group, catalog, systemAdvisories);
        this.copier = new StreamCopier(parts, configured.domain(), config.memory());
        this.republisher = new Republisher(parts, catalog, config.memory());
        this.queries = new LeaderQueryHandler(parts, catalog, group, configured, copier);
        this.server = parts.calls().server();
        this.calls = parts.calls().forwarder();
        String cluster = config.cluster().isStandalone()
                ? parts.gateway().serverId()
                : config.gateway().clusterName();
        this.mqtt = new MqttService(
                new MqttCluster(cluster + " " + configured.domain(), parts, catalog, group, configured),
                parts.accounts(),
                parts.calls().context().timers());
        MqttConfig port = config.gateway().mqtt();
        catalog.onChange(account -> mqtt.updateLinkInterest(account, port.isOn() ? port.options() : null));
        server.serveJetStream(queries);
        configured.follow(parts.gateway().authenticator().jwtVerifier());
        parts.leadership()
                .serveJetStream(() -> new JetStreamDeliveryContext(
                        account -> parts.accounts().named(account).router(),
                        parts.machine().streams(),
                        this::publish,
                        resources.traffic()));
    }

    private JetStreamService newService(Account account) {
        return new JetStreamService(new JetStreamContext(
                account.name(),
                account.subscriptions(),
                parts.log(),
                calls,
                parts.prefetched(),
                parts.calls().context().timers(),
                () -> inForce,
                configured::hasStrictPermissions,
                () -> Math.min(
                        parts.gateway().limits().payloadMaxBytes(),
                        account.limits().payloadMaxBytes()),
                group::describe,
                exposedIn(account.name()),
                systemAdvisories,
                resources));
    }

    /** @param account its name in JetStream, also for the home account of NATS Streaming */
    public JetStreamChannelView exposedIn(String account) {
        return new ExposedChannelLookup(account, catalog, () -> exposure);
    }

    /** Sends an advisory to the subscribers in an account. */
    private void publish(String account, Advisory advisory) {
        JetStreamService service = catalog.services().get(account);
        if (service != null) {
            service.publish(advisory);
            StreamConfig stream = advisory.getKind() == Advisory.Kind.CONSUMER_CREATED
                    ? catalog.find(account, advisory.getStream())
                    : null;
            if (stream != null && stream.getNumReplicas() > 1) {
                service.publish(advisory.toBuilder()
                        .setKind(Advisory.Kind.CONSUMER_LEADER_ELECTED)
                        .build());
            }
        }
    }

    private void onJwtChanged(String account) {
        catalog.update(account);
        isProposalOutdated.set(true);
        changes.request();
    }

    /** The services start later, when the replicated settings allow it. */
    public void start(ScheduledExecutorService timers) {
        Account system = parts.accounts().system();
        var unusedListener = parts.accounts().listen(account -> {
            if (!account.equals(system)) { // it may import the API of a nats-server
                catalog.add(account);
            } else {
                JetStreamService.refuseUnserved(account.router());
            }
        });

        FailureLoggingTask.schedule(
                timers, "publishing advisories", advisories::poll, 0, ClusterAdvisories.POLL_MILLIS);
        FailureLoggingTask.schedule(
                timers,
                "watching MQTT sessions",
                () -> services().keySet().forEach(mqtt::watch),
                MQTT_POLL_MILLIS,
                MQTT_POLL_MILLIS);
        isStarted = true;
        changes.request();
        FailureLoggingTask.schedule(
                timers,
                "fetching the accounts of JetStream",
                this::fetchAccounts,
                FETCH_RETRY_MILLIS,
                FETCH_RETRY_MILLIS);
    }

    private void fetchAccounts() {
        configured.fetchMissingAccounts(inForce, parts.gateway().authenticator().jwtVerifier());
    }

    private boolean followChanges() {
        if (!isStarted) {
            return false;
        }
        offerSettings();
        followSettings();
        advisories.announceChanges();
        return false;
    }

    private void followSettings() {
        ReplicatedSettings present = parts.machine().view().settings();
        if (present.equals(replicated)
                || present.equals(ReplicatedSettings.NONE)) { // a replica has none while it installs a checkpoint
            return;
        }
        replicated = present;
        JetStreamSettings settings = replicated.jetStream().settings().toBuilder()
                .setDomain(configured.domain())
                .build();
        if (settings.getEnabled() && !inForce.getEnabled()) {
            log.info("JetStream is served");
        } else if (!settings.getEnabled() && inForce.getEnabled()) {
            log.warn(
                    "JetStream is not served any more, because it is off on the leader; give all nodes the same settings");
        }
        inForce = settings;
        fetchAccounts();
        exposure = replicated.jetStream().exposure();
        catalog.serve(settings.getEnabled());
    }

    private synchronized void offerSettings() {
        if (isProposalOutdated.getAndSet(false)) {
            parts.leadership().configureJetStream(configured.proposal());
        }
    }

    /** Applies the limits and the accounts of a reloaded configuration, after the gateway has applied its part. */
    public void reconfigure(JetStreamConfig changed) {
        configured.reconfigure(changed);
        configured.follow(parts.gateway().authenticator().jwtVerifier());
        catalog.updateAll();
        isProposalOutdated.set(true);
        offerSettings();
    }

    /** Why JetStream is not served, in a few words; empty if it is. */
    public String unreadyReason() {
        return catalog.isServing() ? "" : "JetStream is not served until it is on in the settings of the leader";
    }

    /** Called on the apply thread, before the term proposes its settings. */
    public void onLeaderReady(long term) {
        offerSettings();
        group.onLeaderReady();
        queries.onLeaderReady();
        server.onLeaderReady(term);
        copier.onLeaderReady();
        republisher.setLeading(true);
        ownTerm.begin(term);
        changes.request();
    }

    public void onNotLeader() {
        server.onNotLeader();
        copier.onNotLeader();
        republisher.setLeading(false);
        ownTerm.end();
    }

    /** There may be a new leader, which needs the unanswered requests of this node. */
    public void resendCalls() {
        calls.retry();
    }

    /** Called on the apply thread. */
    public void onReplicaEvent(ReplicaEvent event, long entryTerm) {
        if (event instanceof ReplicaEvent.StreamChanged changed) {
            catalog.onStream(changed.account(), changed.name(), changed.config());
            copier.onStreamChanged(changed.account(), changed.id());
            if (changed.config() == null) {
                mqtt.onStreamDeleted(changed.account());
            }
        } else if (event instanceof ReplicaEvent.CopiesDue due) {
            copier.onDue(due.account(), due.streamIds());
        } else if (event instanceof ReplicaEvent.MessagesToRepublish stored && ownTerm.publishesFor(entryTerm)) {
            republisher.onStored(stored);
        } else if (event instanceof ReplicaEvent.AdvisoryDue due && ownTerm.publishesFor(entryTerm)) {
            publish(due.account(), due.advisory());
        } else if (event instanceof ReplicaEvent.Opened) {
            catalog.replaceAll(parts.machine().streams().all());
            changes.request();
        } else if (event instanceof ReplicaEvent.Configured) {
            changes.request();
        }
    }

    /** How long the publishers of a stream should wait, because republishing is behind; usually 0. */
    public int republishPauseMicros(long streamId) {
        return republisher.pauseMicros(streamId);
    }

    /** The size of the stored messages that are not republished yet. */
    public long unrepublishedBytes() {
        return republisher.waitingBytes();
    }

    /** The running services, by account. */
    public Map<String, JetStreamService> services() {
        return catalog.services();
    }

    /** Whether no ack or query is waiting for the leader, no response for a reconnecting client, and no event for its turn. */
    public boolean hasAnsweredAll() {
        return !resources.hasDelayedAcks()
                && calls.hasOnlyPulls()
                && services().values().stream().allMatch(JetStreamService::hasAnsweredAll);
    }

    public boolean isEnabledIn(String account) {
        return configured.isEnabledIn(account);
    }

    public MqttService mqtt() {
        return mqtt;
    }

    StreamCopier copier() {
        return copier;
    }

    String domain() {
        return configured.domain();
    }

    public MessageCounters traffic() {
        return resources.traffic();
    }

    public LeaderRpcClient calls() {
        return calls;
    }

    /** The Raft group, as this node sees it. */
    public ClusterInfo cluster() {
        return group.describe();
    }

    @Override
    public void close() {
        copier.close();
        republisher.close();
        catalog.close();
        calls.closeJetStream();
        server.close();
        resources.close();
    }
}
