package io.stanchion.gateway.link.leaf;

import static io.stanchion.gateway.link.leaf.LeafNetwork.config;
import static io.stanchion.gateway.link.leaf.LeafNetwork.remote;
import static io.stanchion.gateway.link.leaf.LeafNetwork.subjects;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static io.stanchion.testkit.Timeouts.TIMEOUT_MILLIS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.nats.client.Subscription;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Nuid;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.link.NodeMetadata;
import io.stanchion.gateway.link.leaf.LeafConfig.Listener;
import io.stanchion.gateway.link.status.LinkServiceStatus;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.Login;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** This node as the spoke of a scripted hub. */
class DialledLeafDialectTest {
    private static final String FIRST_INFO = "INFO {'client_id':1,'info_on_connect':true,'nonce':'n'}";

    @AutoClose
    private final LeafNetwork network = new LeafNetwork();

    private ServerSocket port;
    private TestLeafNode spoke;
    private String connect;

    @BeforeEach
    void listen() throws IOException {
        port = newPort();
    }

    private ServerSocket newPort() throws IOException {
        ServerSocket socket = network.add(new ServerSocket(0, 8, InetAddress.getLoopbackAddress()));
        socket.setSoTimeout(TIMEOUT_MILLIS);
        return socket;
    }

    private ScriptedPeer accept(ServerSocket socket, String moreFields) throws IOException {
        ScriptedPeer hub = network.add(new ScriptedPeer(socket.accept()));
        hub.say(FIRST_INFO);
        connect = hub.readLine();
        hub.say("INFO {'connect_info':true,'server_name':'hub'" + moreFields + "}");
        return hub;
    }

    @Test
    void shouldKeepToThePermissionsThatTheHubHasTold() throws Exception {
        spoke = network.spoke(remote(port.getLocalPort()));
        Stream.of("prices.new", "prices.secret", "orders", "work", "*.old", "$KV.b.k")
                .forEach(spoke::subscribe);
        ScriptedPeer hub = accept(
                port,
                ",'import':{'allow':['prices.*','work packers','$KV.>'],'deny':['prices.secret']},'export':{'allow':['out']}");
        hub.say("LS+ >");

        assertThat(hub.sync())
                .filteredOn(line -> !line.contains("$LDS."))
                .containsExactlyInAnyOrder("LS+ prices.new", "LS+ *.old");
        spoke.publish("orders", "out");
        assertThat(hub.readLine()).isEqualTo("LMSG out 0");
    }

    @Test
    void shouldEnforceItsDenyListsAgainstAHubThatIgnoresThem() throws Exception {
        spoke = network.spoke(
                remote(port.getLocalPort()).denyImports(subjects("admin.>")).denyExports(subjects("till.>")));
        List<String> received = spoke.subscribe(">");
        spoke.subscribe("admin.stop");
        ScriptedPeer hub = accept(port, "");
        hub.say("LS+ >");
        hub.publish(
                "admin.stop",
                "_GR_.aaaaaa.bbbbbb.admin.stop",
                "_GR_.aaaaaa.bbbbbb._GR_.cccccc.dddddd.admin.stop",
                "prices");
        hub.say("LMSG inbox $JS.ACK.s.c.1.2.3.4.5@admin.stop 0", "");

        assertThat(hub.sync()).contains("LS+ >").doesNotContain("LS+ admin.stop");
        assertThat(connect).contains("'deny_pub':['admin.>']");
        assertThat(received).containsExactly("prices", "inbox");
        spoke.publish("till.open", "orders");
        assertThat(hub.readLine()).isEqualTo("LMSG orders 0");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            nats | INFO {'client_id':1}
            tls  | INFO {'client_id':1,'info_on_connect':true}
            """)
    void shouldSendNoPasswordToAPortForClientsOrWithoutTheRequiredTls(String scheme, String info) throws Exception {
        network.spoke(remote(scheme + "://edge:secret@127.0.0.1:" + port.getLocalPort()));
        ScriptedPeer hub = network.add(new ScriptedPeer(port.accept()));

        hub.say(info);

        assertThat(hub.readAll()).isEmpty();
    }

    @Test
    void shouldDeliverOnADeniedSubjectOnlyToTheHubThatHasNamedIt() throws Exception {
        LeafRemoteBuilder own = remote(port.getLocalPort()).denyImports(subjects("admin.>"));
        LeafRemoteBuilder other = remote(newPort().getLocalPort()).denyImports(subjects("admin.>"));
        spoke = network.node("spoke", Authenticator.OPEN, config(Listener.OFF, own.build(), other.build()));
        spoke.facts().setPeer("b", Map.of(NodeMetadata.Topic.SPOKE_REMOTE, Set.of("dialled-by-b")));
        ScriptedPeer hub = accept(port, ",'remote_account':'A'");
        hub.say("LS+ >");
        hub.sync();

        deliver(ofRemote(other.build().id(), "A"), "admin.other-hub");
        deliver(ofRemote("dialled-by-b", "A"), "admin.spoke-of-other-node");
        deliver(ofRemote(own.build().id(), "B"), "admin.other-account");
        deliver(ofRemote("gone", "B"), "admin.other-account");
        deliver(ofRemote(own.build().id(), "A"), "admin.own");

        assertThat(hub.readLine()).isEqualTo("LMSG admin.own 0");
    }

    @ParameterizedTest
    @CsvSource({"true, admin.>", "false, other", "false, ''", "true, ''"})
    void shouldGoOnDeliveringOnADeniedSubjectAfterItsRemoteHasChanged(boolean hasMoved, String denied)
            throws Exception {
        LeafRemoteBuilder former = remote(port.getLocalPort()).denyImports(subjects("admin.>"));
        AuthorizedRecipient consumer = ofRemote(former.build().id(), "A");
        spoke = network.spoke(former);
        accept(port, ",'remote_account':'A'").sync();
        Subscription local = network.client(spoke.clientPort()).nats().subscribe("admin.*");
        await().until(() -> spoke.hasInterest("admin.push"));

        ServerSocket present = hasMoved ? newPort() : port;
        LeafRemoteBuilder changed =
                remote(present.getLocalPort()).denyImports(denied.isEmpty() ? List.of() : subjects(denied));
        spoke.reconfigure(config(Listener.OFF, changed.build()));
        ScriptedPeer hub = accept(present, ",'remote_account':'A'");
        hub.say("LS+ admin.push");
        hub.sync();
        deliver(consumer, "admin.push");
        spoke.publish("admin.marker");

        assertThat(spoke.router().boundDestination(Subject.of("admin.push"), null, consumer))
                .isNotNull();
        assertThat(hub.readLine()).isEqualTo("LMSG admin.push 0");
        assertThat(local.nextMessage(TIMEOUT).getSubject()).isEqualTo("admin.marker");
    }

    private static AuthorizedRecipient ofRemote(String id, String hubAccount) {
        return AuthorizedRecipient.ofJetStream(
                new Login(Login.ofRemote(id, hubAccount).user(), true), true);
    }

    private void deliver(AuthorizedRecipient recipient, String subject) {
        spoke.router().publish(new Message(Subject.of(subject), null, 0, Unpooled.EMPTY_BUFFER, null, null, recipient));
    }

    @Test
    void shouldTakeItsLoginToAnAddressThatTheHubHasAdvertised() throws Exception {
        ServerSocket other = newPort();
        network.spoke(remote("edge:secret@127.0.0.1:" + port.getLocalPort()));
        ScriptedPeer first = accept(port, "");
        first.say("INFO {'leafnode_urls':['127.0.0.1:" + other.getLocalPort() + "']}");
        first.sync();

        port.close();
        first.close();

        accept(other, "").sync();
        assertThat(connect).contains("'user':'edge','pass':'secret'");
    }

    @Test
    void shouldTakeOnlyItsOwnMarkerFromAHubAsALoop() throws Exception {
        spoke = network.spoke(remote(port.getLocalPort()));
        ScriptedPeer hub = accept(port, "");
        String marker = ScriptedPeer.markerIn(hub.sync());
        String ofOtherNode = marker.substring(0, marker.length() - Nuid.LENGTH) + Nuid.next();

        hub.say("LS+ " + ofOtherNode);
        hub.sync();
        hub.say("LS+ " + marker);

        assertThat(hub.readAll()).singleElement().asString().startsWith("-ERR 'Loop detected");
    }

    @Test
    void shouldKeepTheLinksOfUnchangedRemotesAcrossAReload() throws Exception {
        ServerSocket other = newPort();
        LeafRemoteConfig kept = remote(port.getLocalPort()).build();
        LeafRemoteConfig added = remote(other.getLocalPort()).account("SHOP").build();
        spoke = network.node("spoke", Authenticator.OPEN, config(Listener.OFF, kept));
        ScriptedPeer first = accept(port, "");

        spoke.reconfigure(config(Listener.OFF, added, kept));
        ScriptedPeer second = accept(other, "");
        assertThat(connect).contains("'remote_account':'SHOP'");
        first.sync();
        second.sync();

        spoke.reconfigure(config(Listener.OFF, added));
        first.readAll();
        second.sync();
        assertThat(spoke.leafNodes().status().remotes())
                .containsExactly(
                        new LinkServiceStatus.Remote("SHOP", List.of("127.0.0.1:" + other.getLocalPort()), true));
    }

    @Test
    void shouldChangeNothingIfAReloadNamesUnusableCredentials(@TempDir Path directory) throws Exception {
        spoke = network.spoke(remote(port.getLocalPort()));
        ScriptedPeer hub = accept(port, "");
        String file = Files.writeString(directory.resolve("empty.creds"), "").toString();
        LeafRemoteConfig unusable =
                remote(port.getLocalPort()).credentialsFile(file).build();

        assertThatThrownBy(() -> spoke.reconfigure(config(Listener.OFF, unusable)))
                .hasMessageContaining("empty.creds does not contain the JWT and the seed of a user");
        hub.sync();
    }
}
