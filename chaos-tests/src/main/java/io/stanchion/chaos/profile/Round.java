package io.stanchion.chaos.profile;

import com.fasterxml.jackson.databind.JsonNode;
import io.stanchion.chaos.checker.Checkers;
import io.stanchion.chaos.checker.Finding;
import io.stanchion.chaos.checker.input.CheckerInput;
import io.stanchion.chaos.checker.input.NodeStore;
import io.stanchion.chaos.checker.input.ReplicaStatus;
import io.stanchion.chaos.checker.input.StopTimes;
import io.stanchion.chaos.checker.jetstream.BridgeCheckers;
import io.stanchion.chaos.checker.jetstream.JetStreamCheckers;
import io.stanchion.chaos.cluster.Await;
import io.stanchion.chaos.cluster.ClusterException;
import io.stanchion.chaos.cluster.ClusterRequirements;
import io.stanchion.chaos.cluster.Directories;
import io.stanchion.chaos.cluster.NodeException;
import io.stanchion.chaos.cluster.NodeProcess;
import io.stanchion.chaos.cluster.ProcessCluster;
import io.stanchion.chaos.history.Action;
import io.stanchion.chaos.history.Event;
import io.stanchion.chaos.history.History;
import io.stanchion.chaos.history.HistoryWriter;
import io.stanchion.chaos.history.Phase;
import io.stanchion.chaos.history.StallRecorder;
import io.stanchion.chaos.nemesis.model.FaultDuration;
import io.stanchion.chaos.nemesis.model.FaultLog;
import io.stanchion.chaos.nemesis.model.Nemesis;
import io.stanchion.chaos.workload.ClientPlan;
import io.stanchion.chaos.workload.ClientProcess;
import io.stanchion.chaos.workload.Limits;
import io.stanchion.chaos.workload.MqttWorkload;
import io.stanchion.chaos.workload.SubscriberPlan;
import io.stanchion.chaos.workload.jetstream.JetStreamWorkload;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One cluster and one history: start, load, one fault after the other, quiescence, checks. */
final class Round {
    private static final Logger log = LoggerFactory.getLogger(Round.class);
    private static final Duration REST_LIMIT = Duration.ofSeconds(60);

    /** Behind a link there is no prefetch. On a busy machine, a subscriber with a window of one then falls far behind. */
    private static final Duration REST_LIMIT_BEHIND_LINK = Duration.ofMinutes(3);

    /** Two ack waits, so that the first fault meets redeliveries. */
    private static final Duration WARM_UP = Duration.ofSeconds(4);

    private static final Duration BETWEEN_FAULTS = Duration.ofSeconds(2);

    private final RoundPlan plan;
    private final RoundSettings settings;
    private final ClusterRequirements requirements;
    private final List<ClientProcess> clients = new ArrayList<>();
    private final List<Finding> findings = new ArrayList<>();
    private final List<ReplicaStatus> replicas = new ArrayList<>();
    private final List<String> times = new ArrayList<>();
    private long phaseNanos = System.nanoTime();
    private long askedMillis;
    private long doneMillis;

    Round(RoundSettings settings) {
        this.plan = settings.plan();
        this.settings = settings;
        this.requirements = plan.requirements().andJetStreamIfPossible();
    }

    /** Leaves the histories in the directory of the settings, and the logs of the nodes beside them. */
    Verdict execute() throws InterruptedException {
        try {
            Directories.tryDelete(settings.directory());
            Files.createDirectories(settings.directory());
            return runCheckers(runCluster());
        } catch (IOException | RuntimeException e) {
            log.error("the round {} could not be run", plan, e);
            findings.add(new Finding(RoundFailure.CLUSTER, "the round could not be run: " + e, List.of()));
            return Verdict.of(settings, History.of(List.of()), findings, false, String.join(", ", times));
        }
    }

    /** Returns what the nodes have stored; nothing if the round has ended early. */
    private List<NodeStore> runCluster() throws IOException, InterruptedException {
        StallRecorder stalls = StallRecorder.start(settings.directory(), History.CONTROLLER);
        try (stalls;
                HistoryWriter history = new HistoryWriter(
                        settings.directory().resolve(History.CONTROLLER + History.SUFFIX), History.CONTROLLER);
                ProcessCluster cluster = ProcessCluster.startFor(
                        requirements.andSettings(limits().toConfig(), SubscriberPlan.deadLetters(deliveriesMax())),
                        plan.variant(),
                        settings.environment());
                MqttWorkload mqtt = new MqttWorkload(cluster)) {
            endPhase("nodes");
            try {
                if (injectUnderLoad(cluster, mqtt, history)) {
                    mqtt.awaitProgress(REST_LIMIT);
                    mqtt.stop();
                    comeToRest(cluster);
                    weighHeaps(cluster, history);
                    endPhase("rest");
                }
            } catch (ClusterException e) {
                findings.add(RoundFailure.finding(e));
            } finally {
                for (ClientProcess client : clients) {
                    client.close();
                }
                for (NodeProcess node : cluster.nodes()) {
                    keepLog(node);
                }
                if (cluster.isLinked()) {
                    Files.writeString(
                            settings.directory().resolve("nats-server.log"),
                            cluster.linked().server().log());
                }
            }
            List<NodeStore> stores = findings.isEmpty() ? tryReadStores(cluster) : List.of();
            reportInternalErrors(cluster);
            mqtt.violations().forEach(what -> findings.add(new Finding("mqtt", what, List.of())));
            return stores;
        }
    }

    private void reportInternalErrors(ProcessCluster cluster) throws IOException {
        for (NodeProcess node : cluster.nodes()) {
            if (Files.exists(node.logFile())) {
                RoundFailure.internalErrorIn(node.id(), node.logFile()).ifPresent(findings::add);
            }
        }
    }

    private void endPhase(String name) {
        long now = System.nanoTime();
        times.add(name + " " + Math.round((now - phaseNanos) / 1e9) + " s");
        phaseNanos = now;
    }

    /** The limit grows with the round. Otherwise the messages of its first faults would be trimmed before the checkers read the disks. */
    private Limits limits() {
        Limits limits = Limits.OF_WORKLOAD;
        return new Limits(limits.messagesMax() * (plan.nemeses().size() + 1) / 2, limits.bytesMax(), limits.ageMax());
    }

    private boolean hasJetStream() {
        return requirements.has(ClusterRequirements.Part.JETSTREAM);
    }

    /** As few as possible, so that a delivery that is counted wrongly shows. But their ack waits must outlast a stalled connection. */
    private int deliveriesMax() {
        return plan.nemeses().stream().anyMatch(Nemesis::stallsClients) ? 8 : 2;
    }

    /** Returns false if a fault has ended the round. */
    private boolean injectUnderLoad(ProcessCluster cluster, MqttWorkload mqtt, HistoryWriter history)
            throws IOException, InterruptedException {
        Random random = new Random(plan.seed());
        weighHeaps(cluster, history);
        cluster.awaitReady(settings.readyMax());
        if (requirements.has(ClusterRequirements.Part.MQTT)) {
            mqtt.start(plan.seed());
        }
        startClients(cluster, random);
        mqtt.awaitProgress(settings.readyMax());
        endPhase("clients");
        pass(WARM_UP);
        sample(cluster, history);
        endPhase("warm-up");
        for (int i = 0; i < plan.nemeses().size(); i++) {
            Nemesis nemesis = plan.nemeses().get(i);
            note(history, FaultLog.NEXT + nemesis.name());
            try {
                long comparedIndex = inject(nemesis, cluster, random, history);
                if (i + 1 < plan.nemeses().size()) {
                    awaitHealed(cluster, comparedIndex);
                    mqtt.awaitProgress(settings.readyMax());
                }
            } catch (ClusterException e) {
                Finding failure = RoundFailure.finding(e);
                Event end = note(history, "the round ends early");
                findings.add(new Finding(failure.checker(), failure.what(), List.of(end)));
                reportFailedNodes(cluster, end);
                return false;
            }
        }
        endPhase("faults");
        return true;
    }

    /** The node that did not become ready may only have waited for these. */
    private void reportFailedNodes(ProcessCluster cluster, Event end) {
        for (NodeProcess node : cluster.nodes()) {
            if (node.hasFailed()) {
                String what = "node " + node.id() + " has exited with an error: " + node.logTail();
                findings.add(new Finding(RoundFailure.NODE, what, List.of(end)));
            }
        }
    }

    /** Returns the last log index at which replicas had been compared when all nodes were ready again. */
    private long inject(Nemesis nemesis, ProcessCluster cluster, Random random, HistoryWriter history)
            throws InterruptedException {
        long end = System.nanoTime() + plan.time().toNanos();
        long comparedIndex;
        do {
            RoundFailure.injectFault(
                    nemesis.name(), () -> nemesis.inject(cluster, random, what -> note(history, what)));
            cluster.awaitReady(settings.readyMax());
            note(history, FaultLog.HEALED);
            comparedIndex = cluster.nodes().stream()
                    .mapToLong(node -> node.monitor().equalIndex())
                    .max()
                    .orElse(0);
            pass(BETWEEN_FAULTS);
            sample(cluster, history);
        } while (System.nanoTime() - end < 0);
        return comparedIndex;
    }

    /**
     * Prepares for the next fault. That fault may rebuild a replica and so destroy the evidence of this one, so the replicas are compared now.
     * Clients return to their first nodes, or they would gather on one node and miss the faults of the others.
     */
    private void awaitHealed(ProcessCluster cluster, long comparedIndex) throws IOException, InterruptedException {
        if (!cluster.hasSharedStore()) {
            cluster.nodes().forEach(node -> requireEqualAfter(comparedIndex, node));
        }
        cluster.awaitReady(settings.readyMax());
        for (ClientProcess client : clients) {
            if (cluster.hasSharedStore() || cluster.isLinked()) {
                client.requestPublish(); // only one server accepts clients
            } else {
                client.requestReturn();
            }
        }
        for (ClientProcess client : clients) {
            client.awaitAnswer("published", settings.readyMax());
        }
    }

    private void requireEqualAfter(long index, NodeProcess node) {
        boolean isEqual =
                Await.tryUntil(settings.readyMax(), () -> node.monitor().equalIndex() > index);
        ReplicaStatus status = statementOf(node);
        if (!isEqual || status.mismatches() > 0) {
            throw new NodeException(
                    "node " + node.id() + " was not found equal to the others after the fault: " + status);
        }
    }

    private void startClients(ProcessCluster cluster, Random random) throws IOException, InterruptedException {
        for (int i = 0; i < ClientPlan.PROCESSES; i++) {
            NodeProcess preferred = cluster.nodes().get(i % cluster.nodes().size());
            clients.add(ClientProcess.start(new ClientPlan(
                    i,
                    cluster.clusterId(),
                    cluster.isLinked() ? List.of(cluster.linked().server().url()) : cluster.urlsFrom(preferred),
                    cluster.isLinked(),
                    hasJetStream(),
                    settings.directory().resolve("client-" + i + History.SUFFIX),
                    random.nextLong(),
                    settings.perSecond() / ClientPlan.PROCESSES,
                    settings.clientTimeoutSeconds())));
        }
        for (ClientProcess client : clients) {
            cluster.addClient(client.pid());
            client.awaitAnswer("ready", settings.readyMax());
        }
    }

    /** Stops the writers, then the subscribers. Then waits until the nodes are equal, and kills one client. */
    private void comeToRest(ProcessCluster cluster) throws IOException, InterruptedException {
        for (ClientProcess client : clients) {
            client.requestStop();
        }
        for (ClientProcess client : clients) {
            client.awaitAnswer("stopped", settings.readyMax());
        }
        for (ClientProcess client : clients) {
            client.requestDrain();
        }
        for (ClientProcess client : clients) {
            client.awaitAnswer("drained", JetStreamWorkload.DRAIN_LIMIT.plus(settings.readyMax()));
        }
        Duration limit = cluster.isLinked() ? REST_LIMIT_BEHIND_LINK : REST_LIMIT;
        if (!ClientProcess.tryAwaitRest(clients, limit)) {
            findings.add(new Finding(
                    "rest",
                    "deliveries went on for " + limit.toSeconds() + " s after the last publish was answered",
                    List.of()));
        }
        if (!cluster.hasSharedStore() && cluster.nodes().size() > 1) {
            awaitEqualCounts(cluster);
            readReplicaStatuses(cluster);
        }
        clients.get(new Random(plan.seed()).nextInt(clients.size())).kill();
    }

    private void awaitEqualCounts(ProcessCluster cluster) {
        boolean areEven = Await.tryUntil(
                settings.readyMax(),
                () -> cluster.nodes().stream()
                                .mapToLong(node -> node.monitor().storedMessages())
                                .distinct()
                                .count()
                        == 1);
        if (!areEven) {
            throw new NodeException("the nodes never reach the same number of messages");
        }
    }

    /** The nodes compare their digests every few seconds, as long as the state changes. */
    private void readReplicaStatuses(ProcessCluster cluster) {
        boolean areCompared = Await.tryUntil(settings.readyMax(), () -> {
            replicas.clear();
            cluster.nodes().forEach(node -> replicas.add(statementOf(node)));
            return replicas.stream().allMatch(replica -> replica.equalIndex() > 0)
                    && replicas.stream()
                                    .map(ReplicaStatus::equalIndex)
                                    .distinct()
                                    .count()
                            == 1;
        });
        if (!areCompared) {
            findings.add(new Finding("rest", "the nodes were not compared with each other: " + replicas, List.of()));
        }
    }

    private static ReplicaStatus statementOf(NodeProcess node) {
        JsonNode said = node.monitor().tryReplicas();
        return said == null
                ? new ReplicaStatus(node.id(), 0, "", 0)
                : new ReplicaStatus(
                        node.id(),
                        said.path("equal_index").asLong(),
                        said.path("digest").asText(),
                        said.path("mismatches").asLong());
    }

    private List<NodeStore> tryReadStores(ProcessCluster cluster) throws IOException {
        try {
            return readStores(cluster);
        } catch (ClusterException e) {
            findings.add(RoundFailure.finding(e));
            return List.of();
        } finally {
            endPhase("stop");
        }
    }

    private List<NodeStore> readStores(ProcessCluster cluster) throws IOException {
        List<NodeStore> stores = new ArrayList<>();
        List<NodeProcess> standbys = cluster.hasSharedStore()
                ? cluster.followersOf(cluster.awaitActive(cluster.nodes(), settings.readyMax()))
                : List.of();
        standbys.forEach(NodeProcess::kill); // first, or they would take over
        List<NodeProcess> owners = cluster.nodes().stream()
                .filter(node -> !standbys.contains(node))
                .toList();
        askedMillis = System.currentTimeMillis();
        for (NodeProcess node : owners) {
            int status = node.terminate(Duration.ofSeconds(30));
            keepLog(node);
            if (status != 0) {
                findings.add(new Finding(
                        RoundFailure.NODE,
                        "node " + node.id() + " ended with status " + status + " after SIGTERM",
                        List.of()));
            }
        }
        doneMillis = System.currentTimeMillis();
        for (NodeProcess node : owners) {
            stores.add(NodeStore.read(node.id(), node.dataDirectory(), cluster.objectDirectory()));
        }
        return stores;
    }

    private Verdict runCheckers(List<NodeStore> stores) throws IOException {
        CheckerInput input = CheckerInput.of(
                History.read(settings.directory()),
                stores,
                replicas,
                new StopTimes(askedMillis, doneMillis, plan.nemeses().stream().noneMatch(Nemesis::movesClocks)),
                plan.guarantee(),
                limits(),
                settings.pauseMax());
        findings.addAll(Checkers.check(input));
        if (hasJetStream()) {
            findings.addAll(JetStreamCheckers.check(input));
            findings.addAll(BridgeCheckers.check(input));
        }
        endPhase("checks");
        times.add("lost in stalls " + Math.round(input.stalls().lostNanosMax() / 1e9) + " s");
        return Verdict.of(settings, input.history(), findings, !stores.isEmpty(), String.join(", ", times));
    }

    private void keepLog(NodeProcess node) throws IOException {
        if (Files.exists(node.logFile())) {
            Files.copy(
                    node.logFile(),
                    settings.directory().resolve("node-" + node.id() + ".log"),
                    StandardCopyOption.REPLACE_EXISTING);
        }
    }

    private static void sample(ProcessCluster cluster, HistoryWriter history) {
        cluster.nodes().stream()
                .filter(NodeProcess::isAlive)
                .forEach(node -> history.append(NodeSample.take(history.event(Phase.INFO, Action.SAMPLE, 0), node)));
    }

    /** Only without load: the full collections would be a fault of their own. */
    private static void weighHeaps(ProcessCluster cluster, HistoryWriter history) {
        cluster.nodes().parallelStream()
                .forEach(node -> NodeSample.heapBytes(node)
                        .ifPresent(bytes -> history.append(history.event(Phase.INFO, Action.HEAP, 0)
                                .on("", node.id())
                                .stored(Event.NONE, bytes, false))));
    }

    private static Event note(HistoryWriter history, String fault) {
        Event event = history.event(Phase.INFO, Action.FAULT, 0).withNote(fault);
        history.append(event);
        return event;
    }

    /** Lets the clients run for a while; there is no event to wait for. */
    private static void pass(Duration time) throws InterruptedException {
        FaultDuration.millis(time.toMillis());
    }
}
