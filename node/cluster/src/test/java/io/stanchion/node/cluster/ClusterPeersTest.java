package io.stanchion.node.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.security.tls.CertificateAuthority;
import io.stanchion.gateway.security.tls.TlsIdentity;
import io.stanchion.node.config.InvalidConfigException;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.settings.ConfigLoader;
import io.stanchion.node.peer.PeerStatus;
import io.stanchion.raftsm.ratis.GroupMember;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which nodes are the others. */
class ClusterPeersTest {
    @Test
    void shouldShowTheMembersInPlaceOfTheNodesOfTheConfiguration() throws Exception {
        try (ClusterPeers links = links()) {
            assertThat(links.peers()).extracting(PeerStatus::nodeId).containsExactly("b", "c");
            assertThat(links.size()).isEqualTo(2);
            links.peerAddresses().follow(members("a", "b", "d", "e"));
            assertThat(links.peers()).extracting(PeerStatus::nodeId).containsExactly("b", "d", "e");
            assertThat(links.peers()).extracting(PeerStatus::host).containsOnly("127.0.0.2");
            assertThat(links.size()).isEqualTo(3);
        }
    }

    @Test
    void shouldKeepTheOldCertificateIfTheNewOneIsOfNoUse(@TempDir Path directory) throws Exception {
        CertificateAuthority.create(directory, Instant.now()).issue("a", directory);
        String text = """
                streaming { cluster {
                  node_id: a, peers: ["a=127.0.0.1:6222", "b=127.0.0.1:6322"]
                  tls { cert_file: "%1$s/node.pem", key_file: "%1$s/node-key.pem", ca_file: "%1$s/ca.pem" }
                } }
                """.formatted(directory);
        Path file = Files.writeString(directory.resolve("node.conf"), text);
        NodeConfig config = load("-c", file.toString());
        TlsIdentity first = config.cluster().security().identity().orElseThrow();
        try (ClusterPeers links = new ClusterPeers(config, new Accounts(), 1)) {
            CertificateAuthority.create(directory.resolve("other"), Instant.now())
                    .issue("a", directory);
            Files.writeString(directory.resolve("node-key.pem"), "no key");

            assertThatThrownBy(() -> links.renewCertificates(config))
                    .hasMessageContaining("does not contain a private key");

            assertThat(links.tls().renew(first, config.gateway().ocsp().stapling()))
                    .as("another certificate is in force")
                    .isFalse();
        }
    }

    private static NodeConfig load(String... arguments) throws InvalidConfigException {
        return ((ConfigLoader.Run) new ConfigLoader(ProgramName.STANCHION).load(arguments)).config();
    }

    private static ClusterPeers links() throws IOException, InvalidConfigException {
        String peers = "a=127.0.0.1:6222,b=127.0.0.1:6322,c=127.0.0.1:6422";
        NodeConfig config = load("-cluster_node_id", "a", "-cluster_peers", peers, "-clustered");
        return new ClusterPeers(config, new Accounts(), 1);
    }

    private static List<GroupMember> members(String... ids) {
        return Stream.of(ids)
                .map(id -> new GroupMember(id, "127.0.0.2", 4300, 4301))
                .toList();
    }
}
