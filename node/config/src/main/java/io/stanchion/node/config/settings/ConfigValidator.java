package io.stanchion.node.config.settings;

import io.stanchion.node.config.syntax.ConfigErrors;
import io.stanchion.node.config.type.HostPort;
import io.stanchion.proto.GoDuration;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Validates constraints between several settings. */
final class ConfigValidator {
    private static final long PAYLOAD_BYTES_MAX = 64L << 20;
    private static final long CONTROL_LINE_BYTES_MAX = 1L << 20;

    private final SettingValues values;
    private final ConfigErrors errors;

    ConfigValidator(SettingValues values, ConfigErrors errors) {
        this.values = values;
        this.errors = errors;
    }

    void check() {
        values.check(() -> lower(SettingDefinitions.MAX_PAYLOAD, PAYLOAD_BYTES_MAX));
        values.check(() -> lower(SettingDefinitions.MAX_CONTROL_LINE, CONTROL_LINE_BYTES_MAX));
        values.check(this::checkPayload);
        values.check(this::checkElectionTimeouts);
        values.check(this::checkLameDuck);
        values.check(this::checkOwnPorts);
        values.check(this::checkChannels);
        values.check(() -> PartitionSettings.check(values, errors));
        values.check(() -> ExternalNatsSettings.checkUnused(values, errors));
        values.check(() -> ExternalNatsSettings.checkCertificate(values, errors));
        values.check(() -> AccountSettings.check(values, errors));
        values.check(() -> OperatorSettings.check(values, errors));
        values.check(() -> SyslogSettings.check(values, errors));
        values.check(() -> LoginSettings.check(values, errors));
        values.check(() -> AuthCalloutSettings.check(values, errors));
        values.check(() -> ServerTlsSettings.check(values, errors));
        values.check(() -> WebSocketSettings.check(values, errors));
        values.check(() -> MqttSettings.check(values, errors));
        LinkSettings.check(values, errors);
        values.check(() -> PeerSecuritySettings.checkFiles(values, errors));
        values.check(() -> PeerSecuritySettings.checkSecret(values, errors));
        values.check(this::checkCluster);
    }

    private void checkChannels() {
        PerChannelLimits sections = values.find(StoreLimitSettings.CHANNELS);
        if (sections != null) {
            sections.check(values, errors);
        }
    }

    /** Files of nats-server often have a far higher limit than their clients need. */
    private void lower(Setting<Long> limit, long bytesMax) {
        if (values.get(limit) > bytesMax) {
            errors.warn(
                    values.locationOf(limit),
                    limit.name() + ": lowered from " + values.show(limit) + " to "
                            + limit.type().show(bytesMax) + ", the most that this server supports");
            values.put(limit, bytesMax, values.locationOf(limit));
        }
    }

    private void checkPayload() {
        if (values.get(SettingDefinitions.MAX_PAYLOAD) > values.get(SettingDefinitions.MAX_PENDING)) {
            errors.add(
                    values.locationOf(
                            values.isSet(SettingDefinitions.MAX_PENDING)
                                    ? SettingDefinitions.MAX_PENDING
                                    : SettingDefinitions.MAX_PAYLOAD),
                    "max_pending",
                    "must not be less than max_payload; one message has to fit");
        }
    }

    private void checkElectionTimeouts() {
        if (values.get(ClusterSettings.ELECTION_TIMEOUT_MIN).compareTo(values.get(ClusterSettings.ELECTION_TIMEOUT_MAX))
                >= 0) {
            boolean minGiven = values.isSet(ClusterSettings.ELECTION_TIMEOUT_MIN);
            errors.add(
                    values.locationOf(
                            minGiven ? ClusterSettings.ELECTION_TIMEOUT_MIN : ClusterSettings.ELECTION_TIMEOUT_MAX),
                    "streaming.cluster.election_timeout_max",
                    "must be greater than election_timeout_min");
        }
    }

    private void checkLameDuck() {
        Duration all = values.get(SettingDefinitions.LAME_DUCK_DURATION);
        if (values.get(SettingDefinitions.LAME_DUCK_GRACE_PERIOD).compareTo(all) >= 0) {
            boolean graceGiven = values.isSet(SettingDefinitions.LAME_DUCK_GRACE_PERIOD);
            errors.add(
                    values.locationOf(
                            graceGiven
                                    ? SettingDefinitions.LAME_DUCK_GRACE_PERIOD
                                    : SettingDefinitions.LAME_DUCK_DURATION),
                    "lame_duck_grace_period",
                    "must be less than lame_duck_duration, which is " + GoDuration.print(all));
        }
    }

    private void checkOwnPorts() {
        Map<Integer, String> taken = new HashMap<>();
        SettingDefinitions.ports().forEach((setting, purpose) -> {
            int port = values.get(setting);
            String earlier = port > 0 ? taken.putIfAbsent(port, purpose) : null;
            if (earlier != null && !earlier.equals(purpose)) { // two ports for monitoring have an error of their own
                errors.add(
                        values.locationOf(setting),
                        setting.path(),
                        port + " is the port for " + earlier + " already; choose another");
            }
        });
    }

    private void checkCluster() {
        String key = "streaming.cluster.peers";
        boolean isClustered = values.get(ClusterSettings.CLUSTERED);
        Peers peers = values.find(ClusterSettings.PEERS);
        boolean hasPeers = peers != null && !peers.members().isEmpty();
        if (!isClustered && hasPeers) {
            errors.add(
                    values.locationOf(ClusterSettings.PEERS),
                    "peers without a cluster; add -clustered, or remove them");
        } else if (isClustered && !hasPeers) {
            DiscoveryConfigBuilder.check(values, NodeConfigBuilder.directory(values), errors);
            return;
        } else if (isClustered && peers != null) {
            checkPeers(key, peers);
        }
        DiscoveryConfigBuilder.warnOfUnused(values, errors);
    }

    private void checkPeers(String key, Peers peers) {
        if (peers.members().stream().allMatch(Peers.Member::hasAddress)) {
            checkDuplicates(key, peers.members());
            checkOwnId(key, peers.members());
            return;
        }
        PeersSuggestion line = new PeersSuggestion(values, peers);
        errors.add(
                values.locationOf(ClusterSettings.PEERS),
                key,
                "the address of each node is missing. Write the same line on all nodes, and check which address is whose: "
                        + line.text());
        if (values.get(ClusterSettings.NODE_ID).isEmpty()) {
            reportMissingId(peers.members());
        }
        PeerSecuritySettings.checkPresence(line.anyHost(), values, errors);
    }

    private void reportMissingId(List<Peers.Member> members) {
        errors.add(
                values.locationOf(ClusterSettings.PEERS),
                "streaming.cluster.node_id",
                "is missing; specify which of the peers this is: -cluster_node_id "
                        + members.stream().map(Peers.Member::nodeId).collect(Collectors.joining("|")));
    }

    private void checkDuplicates(String key, List<Peers.Member> members) {
        Map<String, String> ids = new LinkedHashMap<>();
        Map<String, String> addresses = new LinkedHashMap<>();
        for (Peers.Member member : members) {
            if (ids.putIfAbsent(member.nodeId(), member.toString()) != null) {
                errors.add(
                        member.location(),
                        key,
                        "node " + member.nodeId() + " is listed twice; give each node its own name");
                continue;
            }
            int raftPort = NodeConfigBuilder.raftPort(values, member);
            checkAddress(key, member, member.peerPort(), addresses);
            checkAddress(key, member, raftPort, addresses);
        }
    }

    private void checkAddress(String key, Peers.Member member, int port, Map<String, String> addresses) {
        String address = new HostPort(member.host(), port).toString();
        String other = addresses.putIfAbsent(address, member.nodeId());
        if (other != null) {
            String owner = other.equals(member.nodeId()) ? "for two purposes" : "by node " + other + " too";
            errors.add(
                    member.location(),
                    key,
                    address + " of node " + member.nodeId() + " is used " + owner
                            + " (the Raft port is the peer port + 1 unless given); choose another port");
        }
    }

    private void checkOwnId(String key, List<Peers.Member> members) {
        String nodeId = values.get(ClusterSettings.NODE_ID);
        List<String> ids = members.stream().map(Peers.Member::nodeId).toList();
        if (nodeId.isEmpty()) {
            reportMissingId(members);
            return;
        }
        for (Peers.Member member : members) {
            if (member.nodeId().equals(nodeId)) {
                checkOwnAddress(key, member);
                String listen = values.get(ClusterSettings.CLUSTER_LISTEN);
                PeerSecuritySettings.checkPresence(listen.isEmpty() ? member.host() : listen, values, errors);
                return;
            }
        }
        errors.add(
                values.locationOf(ClusterSettings.NODE_ID),
                "streaming.cluster.node_id",
                nodeId + " is not among the peers " + String.join(", ", ids) + "; correct one of the two");
    }

    private void checkOwnAddress(String key, Peers.Member self) {
        SettingDefinitions.ports()
                .forEach((setting, purpose) -> checkOwnPort(key, self, values.get(setting), "port for " + purpose));
    }

    private void checkOwnPort(String key, Peers.Member self, int port, String what) {
        if (port == self.peerPort() || port == NodeConfigBuilder.raftPort(values, self)) {
            errors.add(
                    self.location(),
                    key,
                    port + " is the " + what + " of node " + self.nodeId() + " already; choose another");
        }
    }
}
