package io.stanchion.node.config.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.stanchion.node.config.ClusterConfig;
import io.stanchion.node.config.InvalidConfigException;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.ProgramName;
import io.stanchion.node.config.StreamingConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every flag and key of nats-streaming-server is effective, ignored with a log line, or refused with a remedy. */
class UnsupportedSettingsTest {
    private static final String EFFECTIVE = "effective";
    private static final String WARNED = "warned";

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cid cluster_id                 | orders    | effective
            st store                       | file      | effective
            dir                            | data      | effective
            hbi hb_interval hbt hb_timeout | 5s        | effective
            hbf hb_fail_count              | 3         | effective
            replace_durable SD stan_debug SV stan_trace SDV | true | effective
            mc max_channels msu max_subs mm max_msgs | 5 | effective
            mb max_bytes                   | 5MB       | effective
            ma max_age mi max_inactivity   | 1h30m     | effective
            ns nats_server                 | nats://127.0.0.1:4222 | effective
            cluster_allow_add_remove_node  | true      | effective
            encryption_key                 | sesame    | effective
            io_batch_size                  | 500       | effective
            a addr net                     | 127.0.0.1 | effective
            p port                         | 4333      | effective
            m http_port                    | 8333      | effective
            n name server_name client_advertise P pid ports_file_dir l log | x | effective
            log_size_limit max_traced_msg_len | 100    | effective
            T logtime logtime_utc D debug V trace VV DV DVV | true | effective
            cluster_raft_logging           | true      | effective
            syslog_name                    | x         | effective
            s syslog                       | true      | effective
            r remote_syslog                | udp://a:1 | effective
            io_sleep_time                  | 5         | warned
            cluster_bootstrap cluster_proceed_on_restore_failure | true | warned
            cluster_log_path               | x         | warned
            cluster_log_cache_size cluster_log_snapshots cluster_trailing_logs | 5 | warned
            cluster_sync                   | false     | warned
            cluster_sync                   | true      | effective
            file_compact_enabled | true | warned
            file_crc file_sync             | false     | warned
            file_crc file_sync             | true      | effective
            file_compact_frag file_compact_interval file_slice_max_msgs file_fds_limit file_parallel_recovery | 5 | warned
            file_compact_min_size file_buffer_size file_slice_max_bytes file_read_buffer_size | 1MB | warned
            file_crc_poly                  | 3988292384 | warned
            file_slice_max_age file_auto_sync | 1m     | warned
            file_slice_archive_script      | x.sh      | warned
            sql_driver                     | mysql     | warned
            sql_no_caching                 | true      | warned
            sql_max_open_conns sql_bulk_insert_limit | 5 | warned
            cluster_name cluster_advertise | x         | warned
            connect_retries profile        | 5         | warned
            no_advertise                   | true      | warned
            st store                       | tape      | unsupported store type: TAPE
            ft_group                       | g         | effective
            sql_source                     | x         | warned
            r remote_syslog                | x         | must be a URL
            ms https_port                  | 8444      | needs the certificate
            tls tlsverify                  | true      | add -tlscert and -tlskey
            tlscert tlskey                 | x         | must be set together
            js jetstream                   | true      | effective
            sd store_dir                   | x         | effective
            routes                         | nats://x  | streaming.cluster.peers
            cluster cluster_listen         | nats://0.0.0.0:6222 | effective
            """)
    void shouldKnowEachFlag(String flags, String value, String fate) throws Exception {
        for (String flag : flags.split(" ", -1)) {
            check(fate, "-" + flag + "=" + value);
            check(fate, "--" + flag + "=" + value);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            streaming { %s: orders }   | id cluster_id cid Cluster_ID | effective
            streaming { %s: memory }   | store store_type storetype st | effective
            streaming { %s: data }     | dir datastore | effective
            streaming { %s: "_X.c" }   | discover_prefix | effective
            streaming { %s: "5s" }     | hb_interval hbi server_to_client_hb_interval hb_timeout hbt server_to_client_hb_timeout | effective
            streaming { %s: 3 }        | hb_fail_count hbf server_to_client_hb_fail_count | effective
            streaming { %s: true }     | replace_durable replace_durables replace_duplicate_durable replace_duplicate_durables sd stan_debug sv stan_trace | effective
            streaming { store_limits { %s: 5 } } | max_channels maxchannels mc max_subs max_subscriptions maxsubscriptions msu max_msgs maxmsgs max_count maxcount mm max_bytes maxbytes mb | effective
            streaming { store_limits { %s: "1h" } } | max_age maxage ma max_inactivity maxinactivity mi | effective
            streaming { store_limits { %s { foo { mm: 1 } } } } | channels channels_limits channelslimits per_channel per_channel_limits | effective
            streaming { %s: "nats://127.0.0.1:4222" } | nats_server_url nats_server ns | effective
            streaming { %s: true } | secure | warned
            streaming { tls { %s: "x.pem" } } | client_ca client_cacert | warned
            streaming { %s { max_age: "1h" } } | store_limits limits storelimits | effective
            streaming { file { %s: true } } | compact compact_enabled | warned
            streaming { %s { compact: true } } | file_options file | warned
            streaming { file { %s: 5 } } | compact_fragmentation compact_frag compact_interval file_descriptors_limit fds_limit parallel_recovery slice_max_msgs slice_max_count slice_msgs slice_count | warned
            streaming { file { %s: 1MB } } | compact_min_size buffer_size slice_max_bytes slice_max_size slice_bytes slice_size read_buffer_size file_read_buffer_size | warned
            streaming { file { %s: false } } | crc do_crc sync_on_flush sync do_sync | warned
            streaming { file { %s: true } } | crc do_crc sync_on_flush sync do_sync | effective
            streaming { file { %s: 3988292384 } } | crc_poly | warned
            streaming { file { %s: "1m" } } | slice_max_age slice_age slice_max_time slice_time_limit auto_sync file_auto_sync | warned
            streaming { file { %s: "x.sh" } } | slice_archive_script slice_archive slice_script | warned
            streaming { %s { driver: mysql } } | sql_options sql | warned
            streaming { sql { %s: 5 } } | max_open_conns max_conns bulk_insert_limit | warned
            streaming { sql { %s: true } } | no_caching | warned
            streaming { sql { %s: "root@/x" } } | source | warned
            streaming { %s: x } | syslog_name | effective
            streaming { %s: g } | ft_group ft_group_name | effective
            streaming { %s: true } | partitioning | no configured channel
            streaming { %s: tape } | store store_type | unknown store type: tape
            tls { %s: "x.pem" } | cert_file key_file | must be set together
            %s { users: [{ user: a, password: b }] } | authorization | effective
            %s { store_dir: x } | jetstream | effective
            jetstream { %s: 1 } | sync_interval unique_tag max_outstanding_catchup request_queue_limit | warned
            %s: false | jetstream | effective
            %s { routes: ["nats://x:6222"] }, streaming {} | cluster | streaming.cluster.peers
            %s { port: 7422 } | leafnodes leaf | effective
            %s { port: 7222, name: east } | gateway | effective
            %s { port: 7422 } | mqtt | MQTT clients
            %s { port: 7422 } | websocket ws | no_tls: true
            %s { port: 7422, no_tls: true } | websocket ws | effective
            %s { port: 7422, no_tls: true, jwt_cookie: a } | websocket | needs an operator
            %s: MEMORY | resolver account_resolver accounts_resolver | warned
            %s: 5 | prof_port | warned
            %s: 100 | log_size_limit logfile_size_limit log_max_num logfile_max_num max_traced_msg_len | effective
            """)
    void shouldKnowEachKey(String text, String keys, String fate) throws Exception {
        for (String key : keys.split(" ", -1)) {
            check(fate, "-c", write(text.formatted(key)).toString());
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            bootstrap: true | warned
            log_path: x | warned
            log_cache_size: 5 | warned
            log_snapshots: 5 | warned
            trailing_logs: 5 | warned
            sync: false | warned
            sync: true | effective
            raft_logging: true | effective
            proceed_on_restore_failure: true | warned
            raft_heartbeat_timeout: "1s" | effective
            raft_election_timeout: "1s" | warned
            raft_lease_timeout: "1s" | warned
            raft_commit_timeout: "50ms" | warned
            bolt_free_list_sync: true | warned
            bolt_free_list_map: true | warned
            nodes_connections: true | warned
            """)
    void shouldKnowEachKeyOfTheCluster(String line, String fate) throws Exception {
        Path file =
                write("streaming { dir: data, cluster { node_id: a\n peers: [\"a=127.0.0.1:6222\"]\n" + line + " } }");
        check(fate, "-c", file.toString());
    }

    private void check(String fate, String... arguments) throws InvalidConfigException {
        if (fate.equals(EFFECTIVE) || fate.equals(WARNED)) {
            assertThat(load(ProgramName.STANCHION, arguments).report().warnings())
                    .as(String.join(" ", arguments))
                    .hasSize(fate.equals(WARNED) ? 1 : 0)
                    .allMatch(warning -> warning.contains("no effect here: "));
        } else {
            assertRefused(ProgramName.STANCHION, fate, arguments);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "jetstream: disabled",
                "jetstream: false",
                "jetstream { enabled: false, store_dir: x }",
                "accounts {}",
                "accounts { A {}, B { users: [] } }",
                "authorization {}",
                "authorization { timeout: 2 }",
                "authorization { users: [] }",
                "tls {}",
                "tls { timeout: 2 }",
                "mqtt {}",
                "websocket { no_tls: true }",
                "leafnodes {}",
                "leafnodes { remotes: [] }",
                "gateway {}",
                "cluster {}",
                "cluster { routes: [] }",
                "https_port: 0",
                "syslog: off",
                "mappings {}",
                "streaming { partitioning: false, ft_group: \"\" }",
                "streaming { sql_options {} }",
                "streaming { tls {} }"
            })
    void shouldStartWithWhatIsTurnedOff(String line) throws Exception {
        assertThat(load(ProgramName.STANCHION, "-c", write(line).toString())
                        .report()
                        .warnings())
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"jetstream { tpm { keys_file: x } }"})
    void shouldRefuseWhatItDoesNotHave(String line) throws Exception {
        assertRefused(ProgramName.STANCHION, "remove it", "-c", write(line).toString());
    }

    /** The configuration file of the NATS images, without its comments. */
    @Test
    void shouldStartWithTheFileOfTheDockerImage() throws Exception {
        Path file = write("""
                port: 4222
                monitor_port: 8222
                cluster {
                  port: 6222
                  authorization {
                    user: ruser
                    password: T0pS3cr3t
                    timeout: 0.75
                  }
                  routes = []
                }
                """);
        assertThat(load(ProgramName.NATS_STREAMING_SERVER, "-c", file.toString())
                        .report()
                        .warnings())
                .singleElement()
                .asString()
                .contains(":3:1: cluster: no effect here: this is a single server, which does not listen for routes");
    }

    @Test
    void shouldReadStreamingKeysAtTheTopOfAFileWithoutTheirBlock() throws Exception {
        NodeConfig config = load(
                ProgramName.STANCHION,
                "-c",
                write(
                                "port: 4333\nid: orders\nlimits { mc: 7 }\ndir: d\ncluster { node_id: a, peers: [\"a=127.0.0.1:6222\"] }")
                        .toString());

        assertThat(config.gateway().port()).isEqualTo(4333);
        assertThat(config.streaming().clusterId()).isEqualTo("orders");
        assertThat(config.streaming().limits().channelsMax()).isEqualTo(7);
        assertThat(config.cluster().nodeId()).isEqualTo("a");
    }

    @Test
    void shouldNotReadStreamingKeysAtTheTopBesideTheirBlock() throws Exception {
        assertRefused(
                ProgramName.STANCHION,
                "it belongs in the block streaming",
                "-c",
                write("id: orders\nstreaming { hbf: 3 }").toString());
    }

    @Test
    void shouldTakeStreamingFromAFileOfItsOwn() throws Exception {
        Path nats = write("port: 4333");
        Path streaming = Files.writeString(directory.resolve("stan.conf"), "id: orders");

        NodeConfig config =
                load(ProgramName.STANCHION, "-c", nats.toString(), "-sc", streaming.toString(), "-cid", "flags-win");

        assertThat(config.gateway().port()).isEqualTo(4333);
        assertThat(config.streaming().clusterId()).isEqualTo("flags-win");
    }

    @Test
    void shouldLeaveOutTheStreamingBlockOfTheNatsFileIfStreamingHasAFileOfItsOwn() throws Exception {
        Path nats = write("port: 4333\nstreaming { id: other, limits { mc: 7 } }");
        Path streaming = Files.writeString(directory.resolve("stan.conf"), "streaming { id: orders }");

        NodeConfig config = load(ProgramName.STANCHION, "-c", nats.toString(), "-sc", streaming.toString());

        assertThat(config.streaming().clusterId()).isEqualTo("orders");
        assertThat(config.streaming().limits().channelsMax()).isEqualTo(100);
        assertThat(config.report().warnings())
                .containsExactly(nats + ":2:1: streaming: no effect here: -sc names another file for it");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "-hbf=0",
                "-hbi=0s",
                "-hbt=0s",
                "-ms=0",
                "-user=",
                "-pass=",
                "-auth=",
                "-cluster_peers=",
                "-cluster_node_id="
            })
    void shouldTakeNothingAsNatsStreamingServerDoes(String flag) throws Exception {
        assertThat(load(ProgramName.NATS_STREAMING_SERVER, flag).report().warnings())
                .isEmpty();
    }

    @Test
    void shouldTakeZeroForHeartbeatsInAFile() throws Exception {
        Path file = write("https_port: 0\nstreaming { hb_fail_count: 0, hb_interval: 0, hb_timeout: \"0s\" }");

        StreamingConfig.Heartbeats heartbeats =
                load(ProgramName.STANCHION, "-c", file.toString()).streaming().heartbeats();

        assertThat(heartbeats).isEqualTo(new StreamingConfig.Heartbeats(0, 0, 0));
    }

    @Test
    void shouldShowInItsHelpWhatHoldsUnderItsName() {
        assertThat(FlagHelp.help(ProgramName.STANCHION))
                .containsPattern("--store <value> +FILE, MEMORY or SQL \\(FILE\\)\n")
                .containsPattern("--max_bytes <value> +bytes of a channel \\(1024000000\\)\n");
        assertThat(FlagHelp.help(ProgramName.NATS_STREAMING_SERVER))
                .containsPattern("--store <value> +FILE, MEMORY or SQL \\(MEMORY\\)\n")
                .doesNotContain("--routes", "--cluster_listen", "--cluster ");
    }

    @Test
    void shouldTakeTheStoreThatGoesWithTheNameOfTheProgram() throws Exception {
        assertThat(load(ProgramName.STANCHION).store()).isEqualTo(NodeConfig.Store.FILE);
        assertThat(load(ProgramName.NATS_STREAMING_SERVER).store()).isEqualTo(NodeConfig.Store.MEMORY);
        assertThat(load(ProgramName.NATS_STREAMING_SERVER, "-dir", "data").store())
                .isEqualTo(NodeConfig.Store.MEMORY);
        assertThat(load(ProgramName.STANCHION, "-store", "memory").store()).isEqualTo(NodeConfig.Store.MEMORY);
        assertThat(load(ProgramName.NATS_STREAMING_SERVER, "-store", "file", "-dir", "data")
                        .store())
                .isEqualTo(NodeConfig.Store.FILE);
        assertRefused(
                ProgramName.NATS_STREAMING_SERVER,
                "for FILE stores, root directory must be specified",
                "-store",
                "file");
        assertRefused(
                ProgramName.NATS_STREAMING_SERVER,
                "stan: clustering mode not supported with MEMORY store type",
                "-clustered",
                "-cluster_node_id=a",
                "-cluster_peers=a=127.0.0.1:6222");
    }

    @ParameterizedTest
    @ValueSource(strings = {"1s", "500ms"})
    void shouldDeriveElectionTimeoutsFromTheRaftHeartbeatTimeout(String timeout) throws Exception {
        Path file = write("streaming { dir: d, cluster { node_id: a, peers: [\"a=127.0.0.1:6222\"],"
                + " raft_heartbeat_timeout: \"" + timeout + "\" } }");
        ClusterConfig cluster =
                load(ProgramName.STANCHION, "-c", file.toString()).cluster();
        assertThat(cluster.elections().maxMillis())
                .isEqualTo(2 * cluster.elections().minMillis());
    }

    @Test
    void shouldWarnOfRoutesInAClusterBecauseItsNodesAreLinkedAnyway() throws Exception {
        Path file = write("cluster { listen: \"0.0.0.0:6248\", routes: [\"nats://x:6248\"] }\n"
                + "streaming { dir: d, cluster { node_id: a, peers: [\"a=127.0.0.1:6222\"] } }");
        assertThat(load(ProgramName.STANCHION, "-c", file.toString()).report().warnings())
                .singleElement()
                .asString()
                .contains(":1:", "cluster: no effect here");
    }

    @Test
    void shouldShowHelpWithEachFlagThatIsAccepted() throws Exception {
        ConfigLoader.Action action = loader(ProgramName.NATS_STREAMING_SERVER).load("-help");
        String help = ((ConfigLoader.ShowHelp) action).text();
        assertThat(help).startsWith("Usage: nats-streaming-server [options]").doesNotContain("bench");
        SettingDefinitions.ALL.stream()
                .flatMap(setting -> setting.flags().stream())
                .forEach(flag -> assertThat(help).contains("-" + flag));
        assertThatCode(() -> loader(ProgramName.STANCHION).load("-sl", "reload=1"))
                .doesNotThrowAnyException();
    }

    private static ConfigLoader loader(ProgramName program) {
        return new ConfigLoader(program, name -> null);
    }

    private static NodeConfig load(ProgramName program, String... arguments) throws InvalidConfigException {
        return ((ConfigLoader.Run) loader(program).load(arguments)).config();
    }

    private static void assertRefused(ProgramName program, String reason, String... arguments) {
        assertThatThrownBy(() -> load(program, arguments))
                .as(List.of(arguments).toString())
                .isInstanceOf(InvalidConfigException.class)
                .hasMessageContaining(reason)
                .satisfies(refusal -> assertThat(refusal.getMessage()).hasLineCount(1));
    }

    private Path write(String text) throws IOException {
        return Files.writeString(directory.resolve("node.conf"), text);
    }
}
