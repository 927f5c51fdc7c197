package io.stanchion.systemtests.moving;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.stanchion.embedded.Stanchion;
import io.stanchion.embedded.StanchionBuilder;
import io.stanchion.systemtests.fixture.JsonReply;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.LoopbackPorts;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.Timeouts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes that run with the files of nats-servers, which have no block {@code streaming}. */
@InSuite(Suite.JETSTREAM)
class NatsServerFilesIT {
    private final List<AutoCloseable> resources = new ArrayList<>();
    private String hubLink;
    private String leafLink;

    @BeforeEach
    void choosePort() throws IOException {
        int port = LoopbackPorts.free(1);
        hubLink = "leafnodes { listen: '127.0.0.1:%d' }\n".formatted(port);
        leafLink = "leafnodes { remotes: [{ url: 'nats://127.0.0.1:%d' }] }\n".formatted(port);
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable resource : resources) {
            resource.close();
        }
    }

    private Connection start(String text) throws IOException, InterruptedException {
        Stanchion node = Stanchion.builder().config(text).start();
        resources.add(0, node);
        Connection client = Nats.connect(Options.builder()
                .server(node.clientUrl())
                .connectionTimeout(Timeouts.TIMEOUT)
                .build());
        resources.add(0, client);
        return client;
    }

    /** Repeats the request while it has no responders, because interest takes a moment to cross a link. */
    private static JsonReply ask(Connection client, String subject, String body) {
        byte[] request = JsonReply.quoted(body).getBytes(UTF_8);
        Message answer = await().until(() -> client.request(subject, request, Duration.ofSeconds(5)), Objects::nonNull);
        return JsonReply.parse(new String(answer.getData(), UTF_8));
    }

    @Test
    void shouldReachTheDomainsOfAHubAndALeafButNotTheirStreaming() throws Exception {
        Connection hub = start(hubLink + "jetstream { domain: hub }");
        Connection leaf = start(leafLink + "jetstream { domain: edge }, streaming { id: edge }");

        ask(hub, "$JS.edge.API.INFO", "").has("'domain':'edge'");
        ask(leaf, "$JS.hub.API.INFO", "").has("'domain':'hub'");

        assertThat(hub.request("_STAN.discover.edge", null, Timeouts.TIMEOUT)).isNotNull();
        assertThat(hub.request("_STAN.discover.test-cluster", null, Timeouts.TIMEOUT))
                .isNotNull();
        assertThat(leaf.request("_STAN.discover.test-cluster", null, Timeouts.TIMEOUT))
                .isNull();
    }

    @Test
    void shouldNotTakeEachOtherForRivals() throws Exception {
        Connection hub = start(hubLink + "jetstream { domain: hub }");
        start(leafLink + "jetstream { domain: edge }");

        await().during(Duration.ofSeconds(1))
                .until(() -> hub.request("$JS.edge.API.INFO", null, Duration.ofSeconds(5)), Objects::nonNull);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            jetstream { domain: hub }                    | default_js_domain { "$G": hub }
            jetstream { domain: hub, key: sesame }       | default_js_domain { "$G": hub }, jetstream {}, accounts { A {} }
            jetstream {}, default_js_domain { "$G": "" } | default_js_domain { "$G": "" }
            """)
    void shouldUseTheJetStreamOfTheHubByDefault(String ofHub, String ofLeaf) throws Exception {
        Connection hub = start(hubLink + ofHub);
        Connection leaf = start(leafLink + ofLeaf);

        ask(leaf, "$JS.API.STREAM.CREATE.KV_b", "{'name':'KV_b','subjects':['$KV.b.>']}")
                .succeeds();
        ask(leaf, "$KV.b.key", "value").has("'seq':1");

        ask(hub, "$JS.API.STREAM.INFO.KV_b", "").has("'state':{'messages':1}");
    }

    @ParameterizedTest
    @CsvSource({"memory, 10028, file", "file, 10047, memory"})
    void shouldForbidAStorageWhoseLimitIsZero(String forbidden, int code, String other) throws Exception {
        Connection client = start("jetstream { max_%s_store: 0 }".formatted(forbidden));
        String create = "$JS.API.STREAM.CREATE.S";

        ask(client, create, "{'name':'S','storage':'" + forbidden + "'}").fails(500, code);
        ask(client, create, "{'name':'S','storage':'" + other + "'}").succeeds();
    }

    @ParameterizedTest
    @CsvSource({"$G/streams/ORDERS", "$SYS/_js_/_meta_"})
    void shouldRefuseOnlyTheFirstStartBesideTheDataOfANatsServer(String path, @TempDir Path store) throws Exception {
        Path data = Files.createDirectories(store.resolve("jetstream").resolve(path));
        StanchionBuilder node = Stanchion.builder().config("jetstream { store_dir: '" + store + "' }");

        assertThatThrownBy(node::start).hasMessageContaining("stanchion import --from nats://");
        assertThat(store.resolve("stanchion")).doesNotExist();

        Files.delete(data);
        node.start().close();
        Files.createDirectory(data);
        node.start().close();
    }

    @Test
    void shouldApplyTheDenyListsOfALinkToStreams() throws Exception {
        Connection hub = start(hubLink + "jetstream { domain: hub }");
        start(leafLink.replace(" }]", ", deny_imports: secret, deny_exports: secret }]")
                + "jetstream { domain: edge }");
        String create = "$JS.edge.API.STREAM.CREATE.S";

        ask(hub, create, "{'name':'S','subjects':['secret']}").fails(500, 10052);
        ask(hub, create, "{'name':'S','republish':{'src':'S','dest':'secret'}}").fails(500, 10052);
        ask(hub, create, "{'name':'S'}").succeeds();
    }
}
