package io.stanchion.gateway.link.supercluster;

import static io.stanchion.gateway.link.supercluster.ScriptedServer.gossip;
import static io.stanchion.gateway.link.supercluster.ScriptedServer.info;
import static io.stanchion.gateway.link.supercluster.ScriptedServer.urls;
import static io.stanchion.gateway.link.supercluster.TestNode.named;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.router.LoopMarker;
import io.stanchion.gateway.core.router.RoutedReplyPrefix;
import io.stanchion.gateway.link.NodeMetadata.Topic;
import io.stanchion.gateway.link.Resources;
import io.stanchion.gateway.security.Password;
import io.stanchion.testkit.LoopbackPorts;
import java.io.IOException;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** One node and a scripted server of the cluster {@code far}. */
class SuperClusterProtocolTest {
    private static final String CONNECT = "CONNECT {'gateway':'far'}";

    @RegisterExtension
    private final Resources resources = new Resources();

    private ScriptedServer dial(TestNode node, String... lines) throws IOException {
        return resources.add(ScriptedServer.dial(node.port())).say(lines);
    }

    private ServerSocket listen() throws IOException {
        return resources.add(ScriptedServer.listen());
    }

    private ScriptedServer accept(ServerSocket listener, String... lines) throws IOException {
        return resources.add(ScriptedServer.accept(listener)).say(lines);
    }

    @Test
    void shouldOpenEachAccountBeforeItAnnouncesInterestInIt() throws Exception {
        TestNode node = named("near").start(resources);
        Connection early = resources.connect(node.clientPort(), "A");
        early.subscribe("work", "q");
        early.subscribe("work", "q");
        early.flush(TIMEOUT);

        ScriptedServer far = dial(node, CONNECT, info("far"));

        assertThat(far.read())
                .contains("'gateway':'near'", "'gateway_iom':true", "'gateway_urls':" + urls(node.port()));
        assertThat(far.sync()).containsSequence(command(2, "QQ=="), "RS+ A work q 1", command(3, "QQ=="));

        resources.connect(node.clientPort(), "B").subscribe("late");

        assertThat(far.readUntil("RS+ B late")).containsSubsequence(command(2, "Qg=="), "RS+ B late");
    }

    private static String command(int number, String account) {
        return "INFO {'gateway':'near','gateway_cmd':" + number + ",'gateway_cmd_payload':'" + account + "'}";
    }

    @Test
    void shouldKeepInterestInAnAccountThatAppearsLater() throws Exception {
        ServerSocket port = listen();
        TestNode node = named("near").dialling("far", port.getLocalPort()).start(resources);
        ScriptedServer far = accept(port, info("far"), "A+ LATE", "RS+ LATE news");
        far.sync();

        resources.connect(node.clientPort(), "LATE").publish("news", new byte[] {'x'});

        assertThat(far.await("RMSG")).isEqualTo("RMSG LATE news 1");
    }

    @Test
    void shouldNotSendTheRequestsForItsOwnJetStreamToAnotherCluster() throws Exception {
        ServerSocket port = listen();
        TestNode node = named("near")
                .withJetStream("here")
                .dialling("far", port.getLocalPort())
                .start(resources);
        ScriptedServer far = accept(port, info("far"), "RS+ A $JS.>");
        far.sync();
        Connection client = resources.connect(node.clientPort(), "A");

        for (String api : List.of("$JS.API.", "$JS.here.API.", "$JS.there.API.")) {
            client.publish(api + "STREAM.DELETE.S", new byte[0]);
        }

        assertThat(far.await("RMSG")).isEqualTo("RMSG A $JS.there.API.STREAM.DELETE.S 0");
    }

    @Test
    void shouldLetNoUserOfANatsServerChangeTheRoutesOfRepliesOrFeignACycle() throws Exception {
        ServerSocket port = listen();
        TestNode node = named("near").dialling("far", port.getLocalPort()).start(resources);
        Subject ofFar = RoutedReplyPrefix.patternOfCluster("far");
        Subject ofNear = RoutedReplyPrefix.patternOfCluster("near");
        Subject marker = LoopMarker.ofHub(new UUID(0, 0));

        accept(
                        port,
                        info("far"),
                        "RS+ A " + ofFar,
                        "RS- A " + ofFar,
                        "RS+ A " + ofNear,
                        "RS+ A " + marker,
                        "RS+ A " + LoopMarker.IN_CYCLE)
                .sync();

        assertThat(List.of(ofFar, ofNear, marker, LoopMarker.IN_CYCLE))
                .filteredOn(pattern -> !node.server
                        .accounts()
                        .named("A")
                        .router()
                        .clustersAnnouncing(pattern)
                        .isEmpty())
                .containsExactly(ofFar);
    }

    @Test
    void shouldRouteRepliesWithoutInterestInBothDirections() throws Exception {
        ServerSocket port = listen();
        TestNode node = named("near").dialling("far", port.getLocalPort()).start(resources);
        ScriptedServer outbound = accept(port, info("far"), "RS+ A there");
        ScriptedServer inbound = dial(node, CONNECT, info("far"));
        outbound.sync();
        Connection client = resources.connect(node.clientPort(), "A");

        Subscription inbox = client.subscribe("inbox");
        client.publish("there", "inbox", null);
        String routed = RoutedReplyPrefix.of("near", node.server.serverId()) + "inbox";
        assertThat(outbound.await("RMSG")).isEqualTo("RMSG A there " + routed + " 0");

        String farInbox = RoutedReplyPrefix.of("far", "Nfar") + "theirs";
        inbound.say("RMSG A " + routed + " " + farInbox + " 0", "");
        Message response = inbox.nextMessage(TIMEOUT);
        assertThat(response.getSubject()).isEqualTo("inbox");
        assertThat(response.getReplyTo()).isEqualTo("theirs");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            CONNECT {'gateway':'far','user':'u','pass':'wrong'} | Authorization Violation
            CONNECT {'gateway':'far'}                           | Authorization Violation
            RMSG A news 0                                       | Authorization Violation
            CONNECT {'user':'u','pass':'secret'}                | attempted to connect to gateway port
            CONNECT {'gateway':'near','user':'u','pass':'secret'}  | Connection to gateway "near" rejected
            CONNECT {'gateway':'other','user':'u','pass':'secret'} | Connection to gateway "near" rejected
            """)
    void shouldRefuseALogin(String line, String error) throws Exception {
        TestNode node = named("near")
                .withLogin("u", "secret")
                .rejectingUnknown()
                .dialling("far", listen().getLocalPort())
                .start(resources);

        assertThat(dial(node, line).lastLine()).isEqualTo("-ERR '" + error + "'");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'gateway':'far'                                           | Gateway requires interest-only mode
            'gateway':'other','gateway_iom':true                      | Protocol Violation
            'gateway':'far','gateway_iom':true,'server_name':'near-1' | Duplicate Server Name
            """)
    void shouldRefuseAnInboundServer(String fields, String error) throws Exception {
        TestNode node = named("near").start(resources);

        assertThat(dial(node, CONNECT, "INFO {" + fields + "}").lastLine()).isEqualTo("-ERR '" + error + "'");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'client_id':1                        | Attempt to connect to gateway "far" using wrong port
            'gateway':'other','gateway_iom':true | Connection from "near" rejected, wanted to connect to "far", this is "other"
            'gateway':'far'                      | Gateway requires interest-only mode
            """)
    void shouldSendNoLoginToTheWrongServer(String fields, String error) throws Exception {
        ServerSocket port = listen();
        named("near")
                .withLogin("u", "secret")
                .dialling("far", port.getLocalPort())
                .start(resources);
        ScriptedServer far = accept(port, "INFO {" + fields + "}");

        assertThat(far.read()).isEqualTo("-ERR '" + error.replace('"', '\'') + "'");
        assertThat(far.read()).isNull();
    }

    @Test
    void shouldEndALinkThatIsUsedInTheWrongDirection() throws Exception {
        ServerSocket port = listen();
        TestNode node = named("near").dialling("far", port.getLocalPort()).start(resources);

        assertThat(accept(port, info("far"), "RMSG A news 0", "").lastLine()).isEqualTo("-ERR 'Protocol Violation'");
        assertThat(dial(node, CONNECT, info("far"), "RS+ A news").lastLine()).isEqualTo("-ERR 'Protocol Violation'");
    }

    @Test
    void shouldSendTheLoginOfTheUrlOrElseItsOwn() throws Exception {
        ServerSocket first = listen();
        ServerSocket second = listen();
        named("near")
                .withLogin("own", "secret")
                .dialling("far", "nats://given:other@127.0.0.1:" + first.getLocalPort())
                .dialling("third", second.getLocalPort())
                .start(resources);

        assertThat(accept(first, info("far")).read()).contains("'user':'given'", "'pass':'other'", "'gateway':'near'");
        assertThat(accept(second, info("third")).read()).contains("'user':'own'", "'pass':'secret'");
    }

    @Test
    void shouldCheckAHashedPasswordAndNeverSendIt() throws Exception {
        ServerSocket port = listen();
        TestNode node = named("near")
                .withLogin("u", Password.hash("secret".toCharArray(), 4))
                .start(resources);

        dial(node, "CONNECT {'gateway':'far','user':'u','pass':'secret'}", info("far", port.getLocalPort()));

        assertThat(accept(port, info("far")).read()).startsWith("CONNECT").doesNotContain("pass");
    }

    @Test
    void shouldDialAGossipedClusterAndTellTheOtherNodesWhileTheLinkIsOpen() throws Exception {
        ServerSocket farPort = listen();
        ServerSocket thirdPort = listen();
        TestNode node = named("near").dialling("far", farPort.getLocalPort()).start(resources);
        ScriptedServer inbound = dial(node, CONNECT, info("far"));

        accept(farPort, info("far"), gossip("near", node.port()), gossip("third", thirdPort.getLocalPort()));
        ScriptedServer third = accept(thirdPort, info("third", thirdPort.getLocalPort()));
        third.acceptLogin();

        assertThat(inbound.await("'gateway':'third'")).contains("'gateway_cmd':1", urls(thirdPort.getLocalPort()));
        await().untilAsserted(() -> assertThat(node.facts.ofAll(Topic.REMOTE_CLUSTER))
                .containsExactly("third 127.0.0.1:" + thirdPort.getLocalPort()));
        third.close();
        await().until(() -> node.facts.ofAll(Topic.REMOTE_CLUSTER).isEmpty());
    }

    @Test
    void shouldDialAClusterThatAnotherNodeKnows() throws Exception {
        ServerSocket port = listen();
        TestNode node = named("near").start(resources);

        node.facts.setPeer("b", Map.of(Topic.REMOTE_CLUSTER, List.of("far 127.0.0.1:" + port.getLocalPort())));

        assertThat(accept(port, info("far")).read()).startsWith("CONNECT");
    }

    @Test
    void shouldDialAnotherServerOfTheClusterWhenTheFirstIsGone() throws Exception {
        ServerSocket first = listen();
        ServerSocket second = listen();
        named("near")
                .dialling("far", "nats://u:secret@127.0.0.1:" + first.getLocalPort())
                .start(resources);
        ScriptedServer far = accept(first, info("far"), info("far", second.getLocalPort()));
        far.sync();

        first.close();
        far.close();

        assertThat(accept(second, info("far")).read()).contains("'pass':'secret'");
    }

    @Test
    void shouldSendTheLoginOfAUrlToNoAddressThatAnotherSourceHasNamed() throws Exception {
        ServerSocket named = listen();
        ServerSocket namedByNamed = listen();
        TestNode node = named("near")
                .withLogin("own", "shared")
                .dialling("far", "nats://u:secret@127.0.0.1:" + LoopbackPorts.free(1))
                .start(resources);

        dial(node, "CONNECT {'gateway':'far','user':'own','pass':'shared'}", info("far", named.getLocalPort()));
        ScriptedServer impostor = accept(named, info("far"), info("far", namedByNamed.getLocalPort()));
        assertThat(impostor.read()).contains("'pass':'shared'");
        impostor.sync();
        named.close();
        impostor.close();

        assertThat(accept(namedByNamed, info("far")).read()).contains("'pass':'shared'");
    }

    @Test
    void shouldSendTheLoginOfAChangedUrlToNoAddressThatTheFormerServerHasNamed() throws Exception {
        ServerSocket first = listen();
        ServerSocket second = listen();
        TestNode node = named("near")
                .dialling("far", "nats://u:old@127.0.0.1:" + first.getLocalPort())
                .start(resources);
        ScriptedServer far = accept(first, info("far"), info("far", second.getLocalPort()));
        far.sync();

        node.reload(node.settings().dialling("far", "nats://u:changed@127.0.0.1:" + LoopbackPorts.free(1)));
        far.say(info("far", second.getLocalPort()));
        far.sync();
        first.close();
        far.close();

        assertThat(accept(second, info("far")).read()).startsWith("CONNECT").doesNotContain("changed");
    }

    @Test
    void shouldLimitTheClustersThatOthersMakeItDial() throws Exception {
        ServerSocket farPort = listen();
        ServerSocket silent =
                resources.add(new ServerSocket(0, 2 * RemoteClusters.DISCOVERED_MAX, farPort.getInetAddress()));
        TestNode node = named("near").dialling("far", farPort.getLocalPort()).start(resources);
        ScriptedServer far = accept(farPort, info("far"));
        for (int i = 0; i < RemoteClusters.DISCOVERED_MAX; i++) {
            far.say(gossip("cluster-" + i, silent.getLocalPort()));
        }
        far.sync();

        assertThat(dial(node, "CONNECT {'gateway':'more'}", info("more")).lastLine())
                .endsWith("rejected'");
    }

    @Test
    void shouldTellTheAddressesOfTheNodesThatAcceptLinks() throws Exception {
        TestNode node = named("near").start(resources);
        ScriptedServer far = dial(node, CONNECT, info("far"));
        far.sync();

        node.facts.setPeer("b", Map.of(Topic.GATEWAY_URL, List.of("b.example:7222")));
        assertThat(far.await("b.example")).contains("127.0.0.1:" + node.port());

        node.becomeLameDuck();
        assertThat(far.await("gateway_urls")).contains("'gateway_urls':['b.example:7222']");
    }

    @Test
    void shouldKeepOnlyTheLinksThatAReloadStillAllows() throws Exception {
        ServerSocket port = listen();
        TestNode node = named("near").start(resources);
        ScriptedServer far = dial(node, CONNECT, info("far"));
        ScriptedServer unknown = dial(node, "CONNECT {'gateway':'unknown'}", info("unknown"));
        far.sync();
        unknown.sync();

        node.reload(node.settings().rejectingUnknown().dialling("far", port.getLocalPort()));

        assertThat(unknown.lastLine()).endsWith("rejected'");
        assertThat(accept(port, info("far")).read()).startsWith("CONNECT");
        far.sync();

        node.reload(node.settings().withLogin("u", "secret"));

        assertThat(far.lastLine()).isEqualTo("-ERR 'Authorization Violation'");
    }
}
