package io.stanchion.node.cli;

import io.stanchion.node.cli.logging.LogSetup;
import io.stanchion.node.cli.process.EndpointFile;
import io.stanchion.node.config.ClusterConfig;
import io.stanchion.node.config.InvalidConfigException;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.NodeConfig.EffectiveSetting;
import io.stanchion.node.config.NodeContact;
import io.stanchion.node.config.ReloadScope;
import io.stanchion.node.config.settings.Setting.Section;
import io.stanchion.node.server.HeapRequirement;
import io.stanchion.node.server.StanchionNode;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the configuration again and applies the settings that can change while the node runs. Settings that need a restart are logged at
 * each reload until the restart. Used by one thread at a time.
 */
final class ConfigReloader {
    private static final Logger log = LoggerFactory.getLogger(ConfigReloader.class);

    private static final String FAILED = "Failed to reload server configuration: {}";

    private final NodeProcess.ConfigSource source;
    private final Map<String, EffectiveSetting> inForce = new TreeMap<>();
    private final EndpointFile endpointFile;
    private NodeConfig latest;

    /** The configuration that the running node was started with. */
    private NodeConfig started;

    ConfigReloader(NodeConfig first, NodeProcess.ConfigSource source, EndpointFile endpointFile) {
        this.endpointFile = endpointFile;
        this.source = source;
        this.latest = first;
        this.started = first;
    }

    /** The most recently read configuration, for a node that starts in this process now. */
    NodeConfig begin() {
        inForce.clear();
        inForce.putAll(latest.report().settings());
        started = latest;
        endpointFile.publish(NodeContact.of(started), started.report().files());
        return latest;
    }

    /** Returns why nothing has changed; empty if the settings are in effect. */
    String run(StanchionNode node, PidAndPortsFiles files) {
        NodeConfig next;
        try {
            next = HeapRequirement.fitPayload(source.load(), log::warn);
            refuseLoginsBesideOpenPeerPort(next);
            Set<String> changed = changed(next);
            refuseRestartOfLinks(changed, next);
            refuseSwitchOfPartitioning(next);
            node.checkLinks(next);
            node.checkCertificates(next);
            Set<ReloadScope> reached = EnumSet.noneOf(ReloadScope.class);
            changed.forEach(key -> reached.add(scopeOf(key, next)));
            boolean mayHaveNewCertificate =
                    next.gateway().tls().isOn() // files may have changed although no setting has
                            || next.gateway().webSocket().tls().isOn()
                            || next.gateway().mqtt().tls().isOn();
            if (reached.contains(ReloadScope.CLIENTS)
                    || reached.contains(ReloadScope.WEBSOCKET)
                    || mayHaveNewCertificate) {
                node.reconfigureClients(next); // first, because it has no check of its own
            }
            node.renewCertificates(next);
            if (!isSwitched(next)) {
                endpointFile.publish(
                        NodeContact.of(started).with(next.cluster().security()),
                        started.report().files());
            }
            // Always, and after the clients: links use their users and inherit their timeouts.
            node.reconfigureLinks(next);
            if (reached.contains(ReloadScope.FILES)) {
                files.replace(next.files());
            }
            if (reached.contains(ReloadScope.LOG)) {
                LogSetup.apply(next.log());
            }
            if (reached.contains(ReloadScope.LEADER)
                    || next.streaming().partitioning()) { // it repeats a failed overlap check
                node.reconfigure(next);
            }
            changed.forEach(key -> logChange(key, next));
            next.report().warnings().stream()
                    .filter(warning -> !latest.report().warnings().contains(warning))
                    .forEach(log::warn);
            latest = next;
            node.onReloaded();
            log.info("Reloaded server configuration");
            return "";
        } catch (InvalidConfigException e) {
            e.errors().forEach(problem -> log.error(FAILED, problem));
            return String.join("; ", e.errors());
        } catch (IOException e) {
            log.error(FAILED, e.getMessage());
            return String.valueOf(e.getMessage());
        }
    }

    /** The file has a secret or certificates then, but only a restart applies them. */
    private void refuseLoginsBesideOpenPeerPort(NodeConfig next) throws IOException {
        ClusterConfig running = started.cluster();
        // The file of a JetStream cluster may stay without a secret, and has a warning then.
        boolean staysOpen = running.discovery().isJetStreamCluster()
                && !next.cluster().security().isOn();
        if (next.admin().needsLogin()
                && !staysOpen
                && !running.isStandalone()
                && !running.security().isOn()) {
            throw new IOException(
                    "the configuration has logins now, but this node runs without a secret, so any user of"
                            + " this machine could bypass them at the peer port; restart all nodes");
        }
    }

    /** The setting changes what the list of channels means, and so does the first link of a partition. */
    private void refuseSwitchOfPartitioning(NodeConfig next) throws IOException {
        if (next.streaming().partitioning() != started.streaming().partitioning()) {
            throw new IOException("streaming.partitioning has changed; restart this node to put that in force");
        }
        if (next.streaming().partitioning()
                && next.links().isOn()
                && !started.links().isOn()) {
            throw new IOException("this partition has started without links, so it would not check its channels against"
                    + " those of other partitions; restart this node to put leafnodes.remotes in force");
        }
    }

    /** The file was checked with its own ports. A port that it no longer has would stay open, perhaps without the new logins. */
    private void refuseRestartOfLinks(Set<String> changed, NodeConfig next) throws IOException {
        for (String key : changed) {
            if (Section.isOfLinks(key) && scopeOf(key, next) == ReloadScope.RESTART) {
                throw new IOException(key + " has changed; restart this node to put that in force");
            }
        }
        if (next.links().isOn() && started.streaming().external().isOn()) {
            throw new IOException("this node has started with an external NATS server, so it cannot have links;"
                    + " restart this node to put leafnodes.remotes in force");
        }
    }

    private Set<String> changed(NodeConfig next) {
        Set<String> keys = new TreeSet<>(inForce.keySet());
        keys.addAll(next.report().settings().keySet());
        keys.removeIf(
                key -> Objects.equals(inForce.get(key), next.report().settings().get(key)));
        return keys;
    }

    /** A setting that was removed appears only in the current configuration. */
    private ReloadScope scopeOf(String key, NodeConfig next) {
        EffectiveSetting setting = next.report().settings().getOrDefault(key, inForce.get(key));
        if (setting == null
                || (setting.reloadScope() == ReloadScope.PEERS && isSwitched(next))
                || (key.startsWith("mqtt.")
                        && started.gateway().mqtt().isOn()
                                != next.gateway().mqtt().isOn())
                || (setting.reloadScope() == ReloadScope.WEBSOCKET && isWebSocketSwitched(next))) {
            return ReloadScope.RESTART;
        }
        return setting.reloadScope();
    }

    /** Whether peer TLS is enabled in only one of the two configurations. Open connections cannot switch. */
    private boolean isSwitched(NodeConfig next) {
        return started.cluster().security().isOn() != next.cluster().security().isOn();
    }

    /** Whether the WebSocket port is enabled in only one of the two configurations. */
    private boolean isWebSocketSwitched(NodeConfig next) {
        return started.gateway().webSocket().isOn()
                != next.gateway().webSocket().isOn();
    }

    private void logChange(String key, NodeConfig next) {
        if (scopeOf(key, next) == ReloadScope.RESTART) {
            boolean isOneOfABlock = key.startsWith("websocket.") && isWebSocketSwitched(next);
            if (!isOneOfABlock || key.equals("websocket.port")) {
                log.warn("{} has changed in the configuration; restart this node to put that in force", key);
            }
            return;
        }
        EffectiveSetting setting = next.report().settings().get(key);
        log.info("Reloaded: {} = {}", key, setting == null ? "" : setting.text());
        if (setting == null) {
            inForce.remove(key);
        } else {
            inForce.put(key, setting);
        }
    }
}
