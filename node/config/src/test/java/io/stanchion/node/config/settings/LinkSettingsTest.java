package io.stanchion.node.config.settings;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.link.LinkTimeouts;
import io.stanchion.gateway.link.LinkUrl;
import io.stanchion.gateway.link.leaf.LeafConfig;
import io.stanchion.gateway.link.route.RouteConfig;
import io.stanchion.gateway.link.supercluster.SuperClusterConfig;
import io.stanchion.gateway.net.GatewayConfig;
import io.stanchion.gateway.security.Password;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.gateway.security.tls.TlsSettings.ClientCertificate;
import io.stanchion.node.config.ConfigFile;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.type.HostPort;
import io.stanchion.node.config.type.Secret;
import io.stanchion.testkit.TestOperator;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LinkSettingsTest {
    private static final String PEERS =
            "streaming { cluster { node_id: a, peers: [\"a=127.0.0.1:6222\", \"b=127.0.0.1:6232\"] } }\n";
    private static final String AUTO =
            "streaming { cluster { bootstrap: true, secret: \"known to the nodes only\"%s } }\n";
    private static final String OLD_ROUTES = "cluster { listen: \"127.0.0.1:6248\", routes: [\"nats://x:6248\"]%s }\n";
    private static final String LEAF_NODES = """
            accounts { SHOP {} }
            leaf {
              listen: "127.0.0.1:7422", advertise: hub.example, min_version: "2.10.0", reconnect: 5, dial_timeout: "3s", ping_max: 4
              tls { cert_file: c, key_file: k, handshake_first: true }
              authorization { timeout: 0.5, users: [{ user: edge, password: "hush", account: SHOP }] }
              remotes: [
                { urls: ["nats-leaf://me:hu,sh@a", "tls://b:1"], local: SHOP, creds: a.creds, deny_imports: "a.>", deny_exports: [b, c]
                  tls { ca_file: ca, first: true }, no_randomize: true }
                { url: "nats://off", disabled: true }
              ]
            }
            """;
    private static final String GATEWAY_AND_ROUTES = """
            ping_interval: "20s"
            gateway {
              name: east, port: 7222, reject_unknown: true, authorization { user: g, password: hush }
              tls { cert_file: c, key_file: k, ca_file: ca }
              gateways: [{ name: west, url: "nats://g:hush@w", tls { insecure: true } }]
            }
            cluster {
              nats_routes: true, listen: 6222, routes: ["nats-route://r:hush@a", "nats://b:1"], connect_retries: 3
              authorization { user: r, password: hush, timeout: 1 }
              permissions { import: "in.>", export { allow: ">", deny: "private.>" } }
            }
            """;

    private ConfigFile file;

    @BeforeEach
    void setUp(@TempDir Path directory) {
        file = ConfigFile.in(directory);
    }

    @Test
    void shouldReadLeafNodes() throws Exception {
        LeafConfig leaf = file.load(LEAF_NODES).links().leaf();

        assertThat(leaf.listener().host() + ":" + leaf.listener().port()).isEqualTo("127.0.0.1:7422");
        assertThat(leaf.listener().tls().firstMillis()).isEqualTo(TlsSettings.ALWAYS);
        assertThat(leaf.listener().authorization().timeoutMillis()).isEqualTo(500);
        assertThat(leaf.listener().authorization().users())
                .containsExactly(User.withPassword("edge", Password.of("hush")).in("SHOP"));
        assertThat(leaf.reconnectMillis()).isEqualTo(5_000);
        assertThat(leaf.remotes()).singleElement().satisfies(remote -> {
            assertThat(remote.urls()).extracting(LinkUrl::address).containsExactly("a:7422", "b:1");
            assertThat(remote.urls().get(0).password()).isEqualTo("hu,sh");
            assertThat(remote.account()).isEqualTo("SHOP");
            assertThat(remote.denyImports()).containsExactly(Subject.of("a.>"));
            assertThat(remote.denyExports()).containsExactly(Subject.of("b"), Subject.of("c"));
            assertThat(remote.tls().isFirst()).isTrue();
            assertThat(remote.dialTimeoutMillis()).isEqualTo(3_000);
        });
    }

    @Test
    void shouldReadGatewaysAndRoutes() throws Exception {
        NodeConfig config = file.load(GATEWAY_AND_ROUTES);
        SuperClusterConfig gateway = config.links().superCluster();
        RouteConfig routes = config.links().routes();

        assertThat(config.natsClusterName()).isEqualTo("east");
        assertThat(gateway.tls().clientCertificate()).isEqualTo(ClientCertificate.REQUIRED);
        assertThat(gateway.rejectsUnknown()).isTrue();
        assertThat(gateway.remotes().get(0).urls().get(0).address()).isEqualTo("w:7222");
        assertThat(gateway.timeouts()).isEqualTo(new LinkTimeouts(2_000, 15_000, 0, 0));
        assertThat(routes.timeouts()).isEqualTo(new LinkTimeouts(1_000, 20_000, 0, 0));
        assertThat(routes.routes()).extracting(LinkUrl::address).containsExactly("a:6222", "b:1");
        assertThat(routes.imports().permits(Subject.of("other"))).isFalse();
        assertThat(routes.exports().permits(Subject.of("other"))).isTrue();
        assertThat(routes.exports().permits(Subject.of("private.a"))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {LEAF_NODES, GATEWAY_AND_ROUTES})
    void shouldPrintBlocksWithoutPasswordsThatItCanReadAgain(String text) throws Exception {
        NodeConfig config = file.load(text);
        String shown = String.join("\n", config.report().effective());

        assertThat(shown + config.links()).doesNotContain("hush", "hu,sh");
        assertThat(file.load(shown.replace(Secret.SHOWN, "hush")).report().effective())
                .isEqualTo(config.report().effective());
    }

    @Test
    void shouldNoticeAChangedPasswordThatItDoesNotPrint() throws Exception {
        var before = file.load(GATEWAY_AND_ROUTES).report().settings();
        var after =
                file.load(GATEWAY_AND_ROUTES.replace("hush", "new")).report().settings();

        assertThat(before.keySet())
                .filteredOn(key -> !before.get(key).equals(after.get(key)))
                .containsExactlyInAnyOrder(
                        "gateway.authorization", "gateway.gateways", "cluster.authorization", "cluster.routes");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ", nats_routes: false"})
    void shouldLeaveAnOldClusterBlockToItsOtherUses(String key) throws Exception {
        String old = OLD_ROUTES.formatted(key);
        NodeConfig withPeers = file.load(old + PEERS);
        NodeConfig group = file.load(old + "streaming { ft_group: g }");
        NodeConfig discovering = file.load(old + AUTO.formatted(""));

        assertThat(List.of(withPeers, group, discovering))
                .noneMatch(config -> config.links().isOn());
        assertThat(group.faultTolerance().routeListener().port()).isEqualTo(6248);
        assertThat(discovering.cluster().self().peerPort()).isEqualTo(6248);
        assertThat(discovering.report().warnings()).isEmpty();
        assertThat(file.problems(old + "streaming {}"))
                .singleElement()
                .asString()
                .contains("nats_routes: true");
    }

    @Test
    void shouldOpenRoutesForAClusterOfCoreNats() throws Exception {
        NodeConfig seed = file.load("", "--cluster", "nats://127.0.0.1:6248");
        NodeConfig member =
                file.load("cluster { name: file, port: 6249, routes: [nats://a:6248] }", "--cluster_name=flag");

        assertThat(seed.links().routes().port()).isEqualTo(6248);
        assertThat(member.links().routes().routes()).hasSize(1);
        assertThat(member.natsClusterName()).isEqualTo("flag");
        assertThat(member.report().warnings()).isEmpty();
        assertThat(List.of(seed, member)).noneMatch(config -> config.streaming().servesLinks());
        assertThat(file.load("cluster { port: 6248, routes: [] }").links().isOn())
                .isTrue();
        assertThat(file.load("cluster { port: 6248 }, authorization { user: u, password: p }")
                        .links()
                        .isOn())
                .isFalse();
        assertThat(file.load("cluster { name: c, port: 6248, nats_routes: false }")
                        .links()
                        .isOn())
                .isFalse();
    }

    @Test
    void shouldKeepRoutesAndSeedsApartInAutoConfiguration() throws Exception {
        String routes = OLD_ROUTES.formatted(", nats_routes: true");
        assertThat(file.problems(routes + AUTO.formatted("")))
                .singleElement()
                .asString()
                .contains("streaming.cluster.peer_port: is missing");
        assertThat(file.problems(routes + AUTO.formatted(", peer_port: 6248")))
                .singleElement()
                .asString()
                .contains("cluster.port: 6248 is a port for the other nodes already");

        NodeConfig config = file.load(
                routes + AUTO.formatted(", peer_port: 6300, seeds: \"127.0.0.2:6300\""), "-routes", "nats://y:1");

        assertThat(config.cluster().self().peerPort()).isEqualTo(6300);
        assertThat(config.cluster().discovery().seeds()).containsExactly(new HostPort("127.0.0.2", 6300));
        assertThat(config.links().routes().routes())
                .extracting(LinkUrl::address)
                .containsExactly("y:1");
    }

    @Test
    void shouldLetFlagsOverrideTheBlockOfRoutes() throws Exception {
        NodeConfig config = file.load(
                "cluster { nats_routes: true, name: file, port: 1 }",
                "-cluster=nats://r:hush@127.0.0.1:6248",
                "-routes=nats://a:1, nats://b:2",
                "-cluster_name=flag",
                "-cluster_advertise=out:9",
                "-connect_retries=4",
                "-no_advertise");
        RouteConfig routes = config.links().routes();

        assertThat(config.report().warnings()).isEmpty();
        assertThat(config.natsClusterName()).isEqualTo("flag");
        assertThat(List.of(routes.host(), routes.user(), routes.password(), routes.advertise()))
                .containsExactly("127.0.0.1", "r", "hush", "out:9");
        assertThat(List.of(
                        routes.port(), routes.connectRetries(), routes.routes().size()))
                .containsExactly(6248, 4, 2);
        assertThat(routes.noAdvertise()).isTrue();
    }

    @Test
    void shouldNotUseTheNodeIdAsServerNameWhereOtherClustersMayHaveIt() throws Exception {
        assertThat(file.load("leafnodes { port: 7422 }\n" + PEERS).gateway().serverName())
                .isEqualTo("a");
        GatewayConfig withGateway =
                file.load("gateway { name: east, port: 7222 }\n" + PEERS).gateway();
        assertThat(withGateway.serverName()).isEmpty();
        assertThat(withGateway.clusterName()).isEqualTo("east");
    }

    @ParameterizedTest
    @ValueSource(strings = {"gateway { name: g, port: 7222, %s }", "cluster { nats_routes: true, port: 7222, %s }"})
    void shouldRefuseATrustedPortWithoutALoginIfClientsNeedOne(String block) {
        String users = "authorization { user: a, password: b }\n";
        String publicAuthorities = "tls { cert_file: c, key_file: k }";

        assertThat(file.problems(block.formatted(""))).isEmpty();
        for (String open : List.of("", "authorization { timeout: 1 }", publicAuthorities)) {
            assertThat(file.problems(users + block.formatted(open)))
                    .singleElement()
                    .asString()
                    .contains("anybody could use all accounts at this port");
        }
        for (String login : List.of(users, "tls { cert_file: c, key_file: k, ca_file: ca }")) {
            assertThat(file.problems(users + block.formatted(login))).isEmpty();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            leaf { port: 4222 }                                               | leafnodes.port: 4222 is the port for clients already
            leaf { port: 7222 }, gateway { name: g, port: 7222 }              | gateway.port: 7222 is the port for leaf nodes already
            cluster { nats_routes: true, port: 6222 }, PEERS                  | 6222 is the port for routes of node a already
            gateway { name: g, port: 6223 }, PEERS                            | 6223 is the port for other clusters of node a already
            gateway { port: 7222 }                                            | gateway.name: is missing
            gateway { name: g }                                               | gateway.port: is missing
            cluster { nats_routes: true }                                     | cluster.port: is missing
            cluster { nats_routes: perhaps, port: 1 }                         | must be true or false
            gateway { name: "a b", port: 1 }                                  | choose one without blanks
            gateway { name: g, port: 1 }, accounts { "a b" {} }               | cannot carry the account "a b"
            server_name: "a b", leaf { port: 1 }                              | choose one without blanks
            gateway { name: a, port: 1 }, cluster { nats_routes: true, name: b, port: 2 } | make them equal
            cluster { nats_routes: true, port: 1 }, streaming { ft_group: g } | link the active server with leafnodes
            leaf { port: 1 }, streaming { ns: "nats://x" }                    | nats_server_url names an external one
            leaf { remotes: [{ url: x }, { url: "nats://u:p@x:7422" }] }      | two remotes have the same account and addresses
            leaf { remotes: [{ url: x, account: NONE }] }                     | there is no account NONE
            leaf { remotes: [{ account: "$G" }] }                             | url: is missing
            leaf { remotes: [{ urls: ["wss://x", y] }] }                      | mixes WebSocket URLs with others
            leaf { remotes: ["nats://x"] }                                    | each entry must be a block in { }
            leaf { remotes: [{ url: x, token: t }] }                          | put the login into the URL
            leaf { port: 1, authorization { token: t } }                      | so that leaf nodes log in like clients
            leaf { remotes: [{ url: x, proxy { url: p } }] }                  | proxy: url must be like
            leaf { remotes: [{ url: x, nkey: SUBAD }] }                       | is not the seed of a user
            leaf { remotes: [{ url: x, deny_imports: "a..b" }] }              | has an invalid subject
            leaf { port: 1, min_version: "2.7.4" }                            | from "2.8.0" up
            leaf { port: 1, advertise: "nats://x" }                           | must be "host" or "host:port"
            leaf { port: 1, authorization { user: a, password: b, account: X } } | there is no account X
            leaf { port: 1 }, tls { cert_file: c, key_file: k, verify: true } | anybody could connect at this port
            gateway { name: g, port: 1, authorization { token: t } }          | token: is not supported
            gateway { name: g, port: 1, authorization { user: u, password: "" } } | is empty
            gateway { name: g, port: 1, gateways: [{ name: h, url: "tls://x" }] } | add the block gateway.tls
            cluster { nats_routes: true, port: 1, routes: ["tls://x"] }       | add the block cluster.tls
            gateway { name: g, port: 1, gateways: [{ url: x }] }              | name: is missing
            """)
    void shouldRefuseWhatCannotWork(String text, String error) {
        assertThat(file.problems(text.replace("PEERS", PEERS)))
                .singleElement()
                .asString()
                .contains(error);
    }

    @Test
    void shouldWarnOfStreamingWithoutUsersOnlyIfNobodyCanReachIt() throws Exception {
        String users = "accounts { %s { users: [{ user: u, password: p }] } }\n";
        String others = users.formatted("APP");

        assertThat(file.load(others).report().warnings())
                .singleElement()
                .asString()
                .contains("no client can use streaming");
        for (String text : List.of(
                users.formatted("$SYS"),
                others + "leaf { remotes: [{ url: x }] }",
                others + "leaf { port: 1, authorization { user: a, password: b } }",
                others + "gateway { name: g, port: 1, authorization { user: a, password: b } }")) {
            assertThat(file.load(text).report().warnings()).as(text).isEmpty();
        }
    }

    @Test
    void shouldRefuseUsersAndAccountNamesInOperatorMode() throws Exception {
        TestOperator operator = new TestOperator();
        String trusted =
                "operator: \"%s\", resolver: MEMORY, streaming { account: %s }, resolver_preload { %s: \"%s\" }\n"
                        .formatted(
                                operator.operatorJwt(""),
                                operator.accountId(),
                                operator.accountId(),
                                operator.accountJwt());

        assertThat(file.problems(
                        trusted + "leaf { port: 1, remotes: [{ url: x, account: " + operator.accountId() + " }] }"))
                .isEmpty();
        assertThat(file.problems(trusted + "leaf { remotes: [{ url: x }] }"))
                .singleElement()
                .asString()
                .contains("the public key of an account");
        assertThat(file.problems(trusted + "leaf { port: 1, authorization { user: a, password: b } }"))
                .singleElement()
                .asString()
                .contains("leaf nodes log in with JWTs");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "leaf { port: 1, compression: s2_auto }",
                "leaf { authorization { user: u, password: p }, remotes: [{ url: x }] }",
                "leaf { remotes: [{ url: x, compression: on }] }",
                "leaf { remotes: [{ url: x, jetstream_cluster_migrate: true }] }",
                "cluster { nats_routes: true, port: 1, pool_size: 3 }",
                "cluster { nats_routes: true, port: 1, accounts: [A] }"
            })
    void shouldWarnOfTuningThatHasNoEffect(String text) throws Exception {
        assertThat(file.load(text).report().warnings())
                .singleElement()
                .asString()
                .contains("no effect here: ");
    }
}
