package io.stanchion.node.config.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.node.config.ConfigFile;
import io.stanchion.node.config.NodeConfig;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whole configurations of JetStream clusters, in the forms that charts, tutorials and Compose files have. */
class NatsServerClusterFilesTest {
    private static final String VARIABLE = "STANCHION_CLUSTER_SECRET";

    private final Map<String, String> environment = new HashMap<>(
            Map.of("SERVER_NAME", "n1", "CLUSTER_ADVERTISE", "n1.nats.default.svc", "PASSWORD", "sesame"));

    @TempDir
    private Path directory;

    @ParameterizedTest
    @ValueSource(strings = {"""
            {
              "cluster": {
                "authorization": { "user": "route", "password": $PASSWORD },
                "name": "nats", "no_advertise": true, "port": 6222,
                "routes": ["tls://route:sesame@10.0.0.1:6222", "tls://route:sesame@10.0.0.2:6222"],
                "tls": { "ca_file": "ca.crt", "cert_file": "tls.crt", "key_file": "tls.key", "verify": true }
              },
              "jetstream": { "max_file_store": 10Gi, "max_memory_store": 1Gi, "store_dir": "/data" },
              "leafnodes": { "no_advertise": true, "port": 7422 },
              "websocket": { "compression": true, "no_tls": true, "port": 8080 },
              "lame_duck_duration": "30s", "lame_duck_grace_period": "10s", "server_name": $SERVER_NAME
            }
            """, """
            server_name=n1-c1
            listen=4222
            accounts { $SYS { users = [ { user: "admin", pass: "sesame" } ] } }
            jetstream { store_dir=/nats/storage }
            cluster {
              name: C1
              listen: 0.0.0.0:6222
              routes: [
                nats-route://localhost:6223
                nats-route://localhost:6224
              ]
            }
            """, """
            server_name: n1, server_tags: ["az:1", "ssd"], server_metadata { rack: a }, max_payload: 8MB
            system_account: SYS
            accounts { SYS { users: [{user: s, password: s}] }, APP { jetstream: enabled, users: [{user: a, password: a}] } }
            jetstream {
              store_dir: "/data", max_mem: 1G, max_file: 100G, unique_tag: "az:", sync_interval: always
              max_outstanding_catchup: 64MB, limits { max_ha_assets: 2000, duplicate_window: "10m" }
            }
            cluster {
              name: c, host: 10.0.0.1, port: 6222, pool_size: 5, accounts: [APP], connect_retries: 120
              compression { mode: s2_auto, rtt_thresholds: [10ms, 50ms] }
              ping_interval: "10s", ping_max: 3, write_deadline: "10s", connect_backoff: true
              authorization { user: r, password: $PASSWORD, timeout: 2 }
              routes: ["nats://r:sesame@10.0.0.2:6222"]
            }
            """, """
            server_name: e1, jetstream: enabled
            accounts { $SYS { users: [{user: s, password: s}] } }
            cluster { name: east, listen: "localhost:6222", compression: s2_fast, routes: ["nats://localhost:6223"] }
            gateway {
              name: east, port: 7222, reject_unknown_cluster: true, connect_retries: 3, authorization { user: g, password: g }
              gateways: [{name: east, urls: ["nats://g:g@e1:7222"]}, {name: west, urls: ["nats://g:g@w1:7222", "nats://g:g@w2:7222"]}]
            }
            """, """
            server_name: spoke-1, system_account: SYS
            accounts { SYS { users: [{user: s, password: s}] }, ACC { jetstream: enable, users: [{user: a, password: a}] } }
            jetstream { store_dir: "./store", domain: spoke }
            cluster { name: spoke, listen: "127.0.0.1:4253", routes: [nats-route://127.0.0.1:4263] }
            leafnodes { remotes: [
              { urls: ["nats-leaf://a:a@hub1:7422", "nats-leaf://a:a@hub2:7422"], account: ACC, compression: off }
              { url: "nats-leaf://s:s@hub1:7422", account: SYS }
            ] }
            """, """
            server_name: n1, jetstream: true, http: 8222, lame_duck_grace_period: "10s"
            cluster { name: c, listen: "0.0.0.0:4248", routes: ["nats://0.0.0.0:4249", "nats://0.0.0.0:4250"] }
            """, """
            server_name: n1, jetstream {}
            cluster { name: c, port: 6222, routes: ["nats://127.0.0.1:6223"], permissions {}, pool_size: -1 }
            """, """
            server_name: n1, jetstream {}
            cluster { name: c, port: 6222, routes: ["nats://127.0.0.1:6223"], permissions { import: ">", export { allow: [">"], deny: [] } } }
            """, """
            server_name: n1, jetstream { store_dir: d, cipher: aes, key: $PASSWORD }
            accounts { A { jetstream { max_mem: 1G, max_streams: 10, cluster_traffic: owner }, users: [{user: a, password: a}] } }
            cluster { name: c, port: 6222, routes: ["nats://10.0.0.2:6222"], tls { cert_file: c, key_file: k, ca_file: a, timeout: 5 } }
            """})
    void shouldFormAClusterFromTheFileAlone(String text) throws Exception {
        assertCluster(text);
    }

    @ParameterizedTest
    @ValueSource(strings = {"""
            port: 4222, http: 8222, pid_file: "/var/run/nats/nats.pid"
            server_name: $SERVER_NAME
            jetstream { max_mem: 1Gi, store_dir: /data, max_file:10Gi }
            cluster {
              port: 6222
              name: nats
              routes = [
                nats://n0.nats.default.svc:6222,nats://n1.nats.default.svc:6222,nats://n2.nats.default.svc:6222,
              ]
              cluster_advertise: $CLUSTER_ADVERTISE
              connect_retries: 120
            }
            lame_duck_grace_period: 10s
            lame_duck_duration: 30s
            """, """
            server_name: n1, jetstream {}
            cluster { name: c, port: 6222, routes: ["tls://10.0.0.2:6222"], tls { cert_file: c, key_file: k } }
            """})
    void shouldAskOnlyForTheVariable(String text) throws Exception {
        assertThat(file().problems(text)).singleElement().asString().contains(VARIABLE);
        environment.put(VARIABLE, "known-only-to-the-nodes");
        assertCluster(text);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "--cluster_name NATS --cluster nats://0.0.0.0:6222 --routes=nats://ruser:sesame@10.0.0.2:6222 --http_port 8222 -js --server_name n1",
                "-js -sd /data -n n1 -p 4222 -m 8222 -cluster_name c -cluster nats://localhost:4248 -routes nats://localhost:5248 -DV",
                "--jetstream --store_dir=/data --name=n1 --cluster_name=c --cluster=nats://r:p@0.0.0.0:6222 --routes=nats-route://r:p@n2:6222"
                        + " --cluster_advertise=n1:6222 --connect_retries=30 --user=u --pass=p"
            })
    void shouldFormAClusterFromACommandLine(String line) throws Exception {
        assertCluster("", line.split(" "));
    }

    private void assertCluster(String text, String... flags) throws Exception {
        assertThat(file().problems(text, flags)).isEmpty();
        NodeConfig config = file().load(text, flags);
        assertThat(config.cluster().discovery().isJetStreamCluster()).isTrue();
        assertThat(config.streaming().servesLinks()).isFalse();
    }

    private ConfigFile file() {
        return new ConfigFile(directory.resolve("node.conf"), environment);
    }
}
