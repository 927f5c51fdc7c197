package io.stanchion.node.config;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.link.leaf.LeafConfig;
import io.stanchion.gateway.link.network.LinksConfig;
import io.stanchion.gateway.security.ocsp.OcspSettings;
import io.stanchion.node.config.settings.ConfigLoader;
import io.stanchion.node.server.NodeSqlDatabase;
import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.Documents;
import io.stanchion.testkit.ExternalProgram;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.TestOperator;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Renders the chart, and gives the result to the programs that read it. */
@InSuite(Suite.PACKAGING)
@Execution(CONCURRENT)
class HelmChartIT {
    private static final String ADMIN_LABEL = "stanchion.io/admin-of: orders";
    private static final String USERS = "auth.enabled=true,auth.secret.name=users";
    private static final String TLS = "nats.tls.secret.name=tls,nats.tls.ca=ca.crt";
    private static final String EXTERNAL =
            "stan.nats.url=nats://nats:4222,stan.tls.enabled=true,stan.tls.secretName=tls";
    private static final String SHARED_FILES = "store.ft.group=ft,store.volume.persistentVolumeClaim.claimName=shared";
    private static final String SQL = "store.type=sql,store.sql.dbHost=db,store.sql.dbPassword=a b@c";
    private static final String MIRROR = "store.sqlMirror.secret.name=database";
    private static final String PARTITION = "store.partitioning.enabled=true,store.limits.channels.orders.max_msgs=5";
    private static final String LIMITS =
            "nats.limits.maxPayload=512KB,nats.limits.maxPings=3,nats.limits.writeDeadline=5s,"
                    + "nats.limits.maxConnections=100,nats.limits.maxSubscriptions=100,nats.limits.maxControlLine=4096,"
                    + "nats.limits.maxPending=67108864,nats.limits.lameDuckDuration=40s,nats.pingInterval=10s,"
                    + "store.limits.max_msgs=10000000,store.limits.max_age=24h,store.limits.max_bytes=1GB,stan.logging.debug=true";

    @TempDir
    private Path directory;

    static Stream<Arguments> values() {
        return Stream.of(
                arguments(3, "stan.replicas=3"),
                arguments(5, "stan.replicas=5," + LIMITS),
                arguments(3, "store.type=memory," + USERS + "," + TLS),
                arguments(3, "store.volume.enabled=false," + USERS + "," + EXTERNAL),
                arguments(1, "stan.replicas=1,store.type=memory," + USERS),
                arguments(1, "store.cluster.enabled=false," + TLS + "," + LIMITS),
                arguments(1, SHARED_FILES + "," + USERS),
                arguments(1, SQL + ",store.ft.group=ft," + EXTERNAL),
                arguments(1, SQL + ",store.sql.driver=mysql,store.sql.initdb.enabled=true"),
                arguments(3, MIRROR + ",store.ft.group=ft,store.cluster.enabled=true"),
                arguments(3, PARTITION + "," + EXTERNAL));
    }

    @ParameterizedTest
    @MethodSource("values")
    void shouldRenderAConfigurationThatANodeAccepts(int nodes, String values) throws Exception {
        NodeConfig config = render(values).node();

        assertThat(config.streaming().clusterId()).isEqualTo("orders");
        assertThat(config.cluster().members()).hasSize(nodes);
        assertThat(config.faultTolerance().isOn()).isEqualTo(values.contains("ft.group"));
        assertThat(config.streaming().partitioning()).isEqualTo(values.contains(PARTITION));
        assertThat(config.store() == NodeConfig.Store.SQL).isEqualTo(values.contains(SQL));
        if (values.contains(SQL) || values.contains(MIRROR)) {
            assertThat(NodeSqlDatabase.sourceOf(config).toString()).contains("db:");
        }
    }

    @Test
    void shouldPassTheLogFormat() throws Exception {
        assertThat(render("stan.logging.format=json").node().log().format()).isEqualTo(NodeConfig.LogFormat.JSON);
    }

    @Test
    void shouldPassTheOcspSettings() throws Exception {
        NodeConfig config = render(
                        TLS + ",nats.tls.ocspPeer.verify=true,nats.ocsp.mode=always,nats.ocspCache=false,"
                                + "leafnodes.enabled=true,leafnodes.tls.secret.name=tls,leafnodes.tls.ca=ca.crt,leafnodes.tls.ocspPeer=true")
                .node();

        assertThat(config.gateway().ocsp().stapling().mode()).isEqualTo(OcspSettings.Mode.ALWAYS);
        assertThat(config.gateway().ocsp().cache().isOn()).isFalse();
        assertThat(config.gateway().tls().ocspPeer().isOn()).isTrue();
        assertThat(config.links().leaf().listener().tls().ocspPeer().isOn()).isTrue();
    }

    @Test
    void shouldNotWaitForAStandbyToBecomeReady() throws Exception {
        RenderedChart chart = render(SHARED_FILES);

        FaultToleranceConfig group = chart.node().faultTolerance();
        assertThat(group.hasStandbys()).isTrue();
        assertThat(group.routes()).hasSize(3);
        assertThat(group.secret().isEmpty()).isFalse();
        assertThat(chart.only("StatefulSet")).contains("type: OnDelete", "podManagementPolicy: Parallel");
        assertThat(chart.all("PodDisruptionBudget")).isEmpty();
    }

    @Test
    void shouldPassMaxPayloadToANodeBehindANatsServer() throws Exception {
        RenderedChart chart = render("nats.limits.maxPayload=64MB,stan.heap=3g," + EXTERNAL);

        assertThat(chart.file("stanchion.conf")).contains("max_payload: 64MB");
        assertThat(chart.only("StatefulSet")).contains("memory: 4608Mi");
    }

    @Test
    void shouldLetBackupImportAndRestoreReadAConfigurationWithUsers() throws Exception {
        RenderedChart chart = render(USERS + "," + TLS);

        for (String job : List.of("backup.yaml", "import.yaml")) {
            String pod = Files.readString(RenderedChart.KUBERNETES.resolve(job));
            assertThat(chart.loader(pod)
                            .loadPeerSecurity(chart.createFiles(pod))
                            .isOn())
                    .as(job)
                    .isTrue();
            assertThat(pod).contains(ADMIN_LABEL);
        }
        String pod = Files.readString(RenderedChart.KUBERNETES.resolve("restore.yaml"));
        assertThat(chart.loader(pod).load("-c", chart.createFiles(pod), "-cluster_node_id", "orders-0"))
                .isInstanceOf(ConfigLoader.Run.class);
    }

    @Test
    void shouldLetPodsBecomeReadyWhileTheyWaitForAnImport() throws Exception {
        RenderedChart chart = render("stan.waitForImport=true," + EXTERNAL);

        assertThat(chart.node().streaming().waitsForImport()).isTrue();
        assertThat(chart.manifests()).contains("path: /readyz?allow-import-wait=true");
    }

    @Test
    void shouldTakeAccountsFromTheValuesAndKeepPasswordsOutOfTheConfigMap() throws Exception {
        RenderedChart chart = render("""
                cluster: {enabled: false}
                store: {cluster: {enabled: false}, file: {options: {sync: true}}}
                nats: {logging: {debug: true, trace: true}}
                stan:
                  auth: {enabled: true, username: stan, password: hunter2}
                auth:
                  enabled: true
                  systemAccount: SYS
                  basic:
                    accounts:
                      STAN: {imports: [], exports: [], users: [{user: stan, pass: hunter2}]}
                      SYS: {users: [{user: sys, pass: hunter2}]}
                """);

        assertThat(chart.node().accounts().streaming()).isEqualTo("STAN");
        assertThat(chart.only("ConfigMap") + chart.only("StatefulSet")).doesNotContain("hunter2");
    }

    @Test
    void shouldConfigureAnAuthCallout() throws Exception {
        RenderedChart chart = render("""
                auth:
                  enabled: true
                  basic:
                    users: [{user: auth, pass: hunter2}]
                    timeout: 5
                    authCallout: {issuer: %s, auth_users: [auth]}
                """.formatted(new TestOperator().accountId()));

        assertThat(chart.node().gateway().authenticator().callout().timeoutMillis())
                .isEqualTo(5_000);
    }

    @Test
    void shouldLogInWithTheTokenOfTheNatsOperator() throws Exception {
        RenderedChart chart = render("""
                stan:
                  nats:
                    url: nats.messaging:4222
                    serviceRoleAuth: {enabled: "true", natsClusterName: nats}
                """);

        assertThat(chart.node().streaming().external().login().user()).isEqualTo("orders");
        assertThat(chart.only("NatsServiceRole")).contains("name: orders\n", "nats_cluster: nats");
        assertThat(chart.only("StatefulSet")).contains("serviceAccountName: orders", "name: orders-nats-bound-token");
    }

    @Test
    void shouldAdvertiseAndCertifyTheAddressOfEachLoadBalancer() throws Exception {
        RenderedChart chart = render("""
                loadBalancer:
                  enabled: true
                  perPod: true
                  port: 443
                  advertise: $(POD_NAME).example.com
                  annotations: {hostname: $(POD_NAME).example.com}
                certManager: {enabled: true, issuerRef: {name: ca}, dnsNames: [192.0.2.1]}
                """);

        NodeConfig config = chart.node();
        assertThat(config.report().settings().get("client_advertise").text()).contains("orders-0.example.com:443");
        assertThat(config.gateway().tls().isOn()).isTrue();
        assertThat(chart.all("Service"))
                .filteredOn(service -> service.contains("type: LoadBalancer"))
                .hasSize(3)
                .noneMatch(service -> service.contains("monitor\n"))
                .last(STRING)
                .contains("pod-name: orders-2", "hostname: orders-2.example.com", "port: 443");
        assertThat(chart.only("Certificate"))
                .contains("secretName: orders-tls", "- orders-2.example.com", "ipAddresses:\n    - 192.0.2.1");
        // Kubernetes does not update a file that is mounted with subPath.
        assertThat(chart.only("StatefulSet")).contains("secretName: orders-tls").doesNotContain("subPath");
    }

    @Test
    void shouldLetBackupsThroughTheNetworkPolicyAndCloseAPortWithoutSources() throws Exception {
        RenderedChart chart = render("""
                networkPolicy: {enabled: true, clients: [], egress: [{ports: [{port: 5432}]}]}
                auth: {enabled: true, basic: {users: [{user: ann, password: pw}]}}
                store:
                  sqlMirror: {source: "host=db dbname=stan"}
                  backup: {enabled: true, s3Path: "s3://bucket/backups", credentialsSecretName: aws}
                """);

        assertThat(chart.only("NetworkPolicy"))
                .contains(ADMIN_LABEL, "[Ingress, Egress]", "port: 53", "port: 5432")
                .doesNotContain("4222");
        String job = chart.only("CronJob");
        assertThat(job)
                .contains(ADMIN_LABEL, "s3://bucket/backups/orders", "key: awsSecretKeyId")
                .doesNotContain("claimName");
        assertThat(chart.loader(job).loadPeerSecurity(chart.createFiles(job)).isOn())
                .isTrue();
    }

    @Test
    void shouldConfigureTieredStorageSoThatARestoreNeedsNoneOfItsSecrets() throws Exception {
        RenderedChart chart = render("""
                store:
                  tieredStorage:
                    {url: "s3://bucket/old", localAge: 1s, localBytes: 1KB, pathStyle: false, credentialsSecretName: aws, caSecretName: ca}
                """);
        String pod = Files.readString(RenderedChart.KUBERNETES.resolve("restore.yaml"));

        var run =
                (ConfigLoader.Run) chart.loader(pod).load("-c", chart.createFiles(pod), "-cluster_node_id", "orders-0");

        TieredStorageConfig tiers = run.config().tieredStorage();
        assertThat(tiers.policy().defaults().ageNanos()).isEqualTo(1_000_000_000);
        assertThat(tiers.policy().defaults().bytes()).isEqualTo(1024);
        assertThat(tiers.storage().pathStyle()).isFalse();
        assertThat(chart.only("StatefulSet")).contains("AWS_SECRET_ACCESS_KEY", "mountPath: /etc/stanchion/s3-ca");
    }

    @Test
    void shouldBindTheClaimOfTheBackupsWithAJobWhoseNameChangesWithItsPod() throws Exception {
        String values = "store.backup.enabled=true,nodeSelector.zone=east";
        String job = render(values).only("Job");
        String name = job.replaceFirst("(?s).*name: (orders-bind-\\w+).*", "$1");

        assertThat(job).contains("claimName: orders-backups", "zone: east").doesNotContain("helm.sh/hook");
        assertThat(render(values + ",store.backup.keep=3").only("Job")).isEqualTo(job);
        assertThat(render(values + ",stan.image=stanchion:next").only("Job"))
                .contains("name: orders-bind-")
                .doesNotContain(name);
    }

    @Test
    void shouldLinkToOtherClustersWithoutPasswordsInTheConfigMap() throws Exception {
        RenderedChart chart = render("""
                auth: {enabled: true, secret: {name: users}}
                loadBalancer: {enabled: true, perPod: true, advertise: $(POD_NAME).example.com, sourceRanges: [192.0.2.0/24]}
                leafnodes: {enabled: true, tls: {secret: {name: leaf-tls}}}
                gateway:
                  enabled: true
                  name: east
                  loadBalancer: true
                  authorization: {user: gateway, secret: {name: gateway-login, key: password}}
                  gateways: [{name: west, urls: ["nats://gateway:hunter2@a:7522", "nats://b:7522"]}]
                routes:
                  enabled: true
                  name: east
                  tls: {secret: {name: route-tls}, ca: ca.crt}
                  urls: ["nats://route:hunter2@nats:6222"]
                networkPolicy: {enabled: true, routes: [{podSelector: {matchLabels: {app: nats}}}]}
                """);

        NodeConfig config = chart.node();
        LinksConfig links = config.links();
        assertThat(config.gateway().serverName()).isEqualTo("east-default-orders-0");
        assertThat(links.leaf().listener().advertise()).isEqualTo("orders-0.orders-nodes.default.svc:7422");
        assertThat(links.superCluster().advertise()).isEqualTo("orders-0.example.com:7522");
        assertThat(links.superCluster().remotes().get(0).urls()).hasSize(2);
        assertThat(links.routes().routes().get(0).password()).isEqualTo("hunter2");
        assertThat(chart.only("ConfigMap") + chart.only("StatefulSet")).doesNotContain("hunter2");
        assertThat(chart.only("StatefulSet")).contains("name: gateway-login", "containerPort: 6224");
        assertThat(chart.all("Service")).allMatch(service -> service.contains("port: 7522"));
        assertThat(chart.all("Service"))
                .filteredOn(service -> service.contains("port: 7422"))
                .hasSize(2);
        assertThat(chart.only("NetworkPolicy").replaceAll("\\s+", " "))
                .contains(
                        "7522}] from: - ipBlock: cidr: 192.0.2.0/24",
                        "6224}] from: - podSelector: matchLabels: app: nats")
                .doesNotContain("7422");
    }

    @Test
    void shouldServeMqtt() throws Exception {
        RenderedChart chart = render("""
                nats: {jetstream: {enabled: true, deadLetters: [{stream: ORDERS, to: "dead.>"}]}}
                mqtt: {enabled: true, config: "max_ack_pending: 7"}
                """);

        assertThat(chart.node().gateway().mqtt().options().ackPendingMax()).isEqualTo(7);
        assertThat(chart.all("Service")).allMatch(service -> service.contains("port: 1883"));
    }

    @Test
    void shouldLinkOverWebSockets() throws Exception {
        RenderedChart chart = render("""
                nats: {tls: {secret: {name: clients}}, connectionRateLimit: 50}
                websocket: {enabled: true, noTLS: true, compression: true, advertise: "hub.example.com:443"}
                leafnodes:
                  enabled: true
                  remotes: [{url: "wss://top.example.com:443/nats", wsCompression: true}]
                """);

        assertThat(chart.node().gateway().tls().connectionsPerSecondMax()).isEqualTo(50);
        assertThat(chart.node().gateway().webSocket().advertise()).isEqualTo("hub.example.com:443");
        assertThat(chart.node().links().leaf().remotes().get(0).webSocket().compression())
                .isTrue();
        assertThat(chart.all("Service")).allMatch(service -> service.contains("port: 8080"));
    }

    @Test
    void shouldDialAHubWithoutOpeningAPort() throws Exception {
        RenderedChart chart = render("""
                leafnodes:
                  remotes:
                    - url: tls://hub.example.com
                      credentials: {secret: {name: hub-login, key: user.creds}}
                      tls: {secret: {name: hub-tls}, ca: ca.crt}
                      denyExports: ["private.>"]
                """);

        LeafConfig leaf = chart.node().links().leaf();
        assertThat(leaf.listener().isOn()).isFalse();
        assertThat(leaf.remotes().get(0).denyExports()).containsExactly(Subject.of("private.>"));
        assertThat(chart.only("StatefulSet")).contains("secretName: hub-login", "secretName: hub-tls");
        assertThat(chart.all("Service")).noneMatch(service -> service.contains("leafnodes"));
    }

    @Test
    void shouldGiveThePrometheusOperatorTheAlertsOfTheArchive() throws Exception {
        RenderedChart chart = render("exporter.serviceMonitor.enabled=true,exporter.prometheusRule.enabled=true,"
                + "exporter.prometheusRule.without={StanchionNodeDown}");
        String rules = chart.only("PrometheusRule").replaceFirst("(?s).*\nspec:\n", "");
        Path file = Files.writeString(directory.resolve("rules.yml"), rules);
        long alerts = Files.readAllLines(Documents.ROOT.resolve("deploy/monitoring/alerts.yml")).stream()
                .filter(line -> line.contains("- alert: "))
                .count();

        assertThat(ChildProcess.run(ExternalProgram.PROMTOOL.command("check", "rules", file.toString())))
                .contains("SUCCESS: " + (alerts - 1) + " rules found");
        assertThat(rules).contains("job=~\"stanchion.*\"").doesNotContain("StanchionNodeDown");
        assertThat(chart.only("ServiceMonitor")).contains("replacement: stanchion/");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            store.volume.mount=/volume                          | put it below store.volume.mount (/volume)
            store.ft.group=a                                    | name a ReadWriteMany claim
            store.volume.persistentVolumeClaim.claimName=shared | would give all pods the same directory
            store.sql.dbHost=db                                 | set store.type to sql
            store.type=sql                                      | set store.sql.source
            store.type=sql,store.cluster.enabled=true           | use store.sqlMirror
            store.partitioning.enabled=true                     | list them in store.limits.channels
            loadBalancer.enabled=true                           | loadBalancer.advertise is missing
            nats.limits.maxPayload=64MB,stan.heap=1g            | set stan.heap to at least 2048m
            nats.limits.maxPayload=2000000,stan.heap=128m       | set stan.heap to at least 192m
            leafnodes.enabled=true,stan.nats.url=nats           | no NATS server to link
            gateway.enabled=true                                | gateway.name is missing
            gateway.enabled=true,gateway.name=a,leafnodes.enabled=true,leafnodes.tls.ca=ca,leafnodes.tls.secret.name=tls | set gateway.authorization
            routes.enabled=true,routes.name=a,nats.tls.ca=ca,nats.tls.secret.name=tls | set routes.authorization
            nats.config=http_base_path: /a                      | remove it from nats.config
            """)
    void shouldRefuseValuesThatCannotWork(String values, String remedy) throws Exception {
        try (ChildProcess helm = new ChildProcess(RenderedChart.command(values, directory))) {
            assertThat(helm.awaitExit(1, TIMEOUT)).contains(remedy);
        }
    }

    private RenderedChart render(String values) throws Exception {
        return RenderedChart.of(values, directory);
    }
}
