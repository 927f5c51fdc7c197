package io.stanchion.gateway.link.leaf;

import static io.stanchion.gateway.link.leaf.LeafNetwork.hubConfig;
import static io.stanchion.gateway.link.leaf.LeafNetwork.rules;
import static io.stanchion.gateway.link.leaf.LeafNetwork.user;
import static io.stanchion.gateway.link.leaf.LeafNetwork.users;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.ChannelPermissions;
import io.stanchion.gateway.core.FixedStreamingGuard;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.Scope;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.AccountRules;
import io.stanchion.gateway.link.NodeFacts;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.proto.Login;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** What crosses the link of a spoke that ignores what it is told. */
class AcceptedLeafTest {
    private static final Login ANN = new Login("ann", true);
    private static final Permissions CHANNELS_ONLY = new Permissions(
            SubjectRules.NONE,
            SubjectRules.NONE,
            0,
            0,
            new ChannelPermissions(SubjectRules.ALL, SubjectRules.ALL, SubjectRules.ALL));

    @AutoClose
    private final LeafNetwork network = new LeafNetwork();

    private TestLeafNode hub;
    private String info;

    private void startHub(Permissions permissions) throws IOException {
        hub = network.hub(users(user("ann", permissions)));
    }

    private ScriptedPeer link(String name, String moreFields) throws IOException {
        ScriptedPeer spoke = network.add(ScriptedPeer.dial(hub.leafPort()));
        spoke.readLine();
        spoke.say("CONNECT {'user':'ann','pass':'secret','name':'" + name + "'" + moreFields + "}");
        info = spoke.readLine();
        return spoke;
    }

    private ScriptedPeer link() throws IOException {
        return link("edge", "");
    }

    @Test
    void shouldDropMessagesThatTheUserMayNotPublish() throws Exception {
        startHub(new Permissions(rules("orders.>, !orders.secret"), SubjectRules.ALL, 0, 0));
        List<String> received = hub.subscribe(">");
        ScriptedPeer spoke = link();

        spoke.publish("prices", "orders.secret", "_GR_.aaaaaa.bbbbbb.orders.secret", "_INBOX.a", "orders.new");
        spoke.sync();

        assertThat(info).contains("'export':{'allow':['orders.>','_GR_.>'],'deny':['orders.secret']}");
        assertThat(received).containsExactly("orders.new");
    }

    @Test
    void shouldSendOnlyWhatTheUserMaySubscribeToAndTheSpokeHasNotDenied() throws Exception {
        startHub(new Permissions(SubjectRules.ALL, rules("prices.>, !prices.secret"), 0, 0));
        ScriptedPeer spoke = link("edge", ",'deny_pub':['prices.old']");
        spoke.say("LS+ orders", "LS+ prices.secret");
        spoke.sync();
        assertThat(hub.hasInterest("orders") || hub.hasInterest("prices.secret"))
                .isFalse();
        spoke.say("LS+ >");
        spoke.sync();

        hub.publish("orders", "prices.secret", "prices.old", "_GR_.aaaaaa.bbbbbb.orders", "prices.new");

        assertThat(spoke.readLine()).isEqualTo("LMSG prices.new 0");
    }

    @Test
    void shouldKeepASubjectToTheQueueGroupThatThePermissionsName() throws Exception {
        startHub(new Permissions(SubjectRules.ALL, rules("prices, work packers"), 0, 0));
        ScriptedPeer spoke = link();

        spoke.say("LS+ >", "LS+ work", "LS+ work others 1");
        spoke.sync();
        assertThat(hub.hasInterest("work")).isFalse();

        spoke.say("LS+ work packers 1");
        spoke.sync();
        hub.publish("work");
        assertThat(spoke.readLine()).isEqualTo("LMSG work | packers 0");
    }

    @Test
    void shouldAnnounceNeitherInboxesNorForbiddenSubjectsToARestrictedSpoke() throws Exception {
        startHub(new Permissions(rules("orders.*, _INBOX.>, _STAN.>"), SubjectRules.ALL, 0, 0));
        Stream.of("_INBOX.a.b", "_INBOX.c.*", "_STAN.acks.d", "prices", "orders.new", "*.old")
                .forEach(hub::subscribe);

        assertThat(link().sync())
                .filteredOn(line -> !line.contains("$LDS."))
                .containsExactlyInAnyOrder("LS+ _INBOX.>", "LS+ orders.new", "LS+ *.old");
    }

    @Test
    void shouldLetAUserWithOnlyChannelPermissionsStreamForItself() throws Exception {
        startHub(CHANNELS_ONLY);
        List<String> requests = serveStreaming();
        List<String> inboxes = hub.subscribe("_INBOX.>");
        ScriptedPeer spoke = link();
        spoke.say("LS+ _INBOX.own", "LS+ _INBOX.other");
        assertThat(spoke.sync()).contains("LS+ _STAN.pub.c.>", "LS+ _INBOX.>");
        assertThat(info)
                .contains("'import':{'allow':['_INBOX.>','_STAN.acks.>']}")
                .contains("'export':{'allow':['_STAN.pub.c.>','_GR_.>','_INBOX.>']}");

        hub.publish("_INBOX.own");
        sendHeartbeat(new Login("bob", false), "_INBOX.other");
        sendHeartbeat(ANN, "_INBOX.own");
        assertThat(spoke.readLine()).isEqualTo("LMSG _INBOX.own _INBOX.beat 0");
        spoke.sync();
        inboxes.clear();
        spoke.publish("_INBOX.other", "_INBOX.beat", "_INBOX.beat", "_STAN.pub.c.orders");
        spoke.sync();

        assertThat(inboxes).containsExactly("_INBOX.beat");
        assertThat(requests).containsExactly("ann");
    }

    private void sendHeartbeat(Login login, String inbox) {
        hub.router().publish(Message.to(login, Subject.of(inbox), Subject.of("_INBOX.beat"), Unpooled.EMPTY_BUFFER));
    }

    /** Collects the users of the publishes to a streaming service. */
    private List<String> serveStreaming() {
        Subject publishes = Subject.of("_STAN.pub.c.>");
        hub.router().guardWith(new FixedStreamingGuard(List.of(publishes)));
        List<String> users = new CopyOnWriteArrayList<>();
        hub.router()
                .subscribe(
                        publishes,
                        null,
                        Scope.SERVICE,
                        request -> users.add(request.sender().user()));
        return users;
    }

    @Test
    void shouldKeepTheSubjectsOfJetStreamOffTheLink() throws Exception {
        startHub(Permissions.ALL);
        List<String> received = hub.subscribe("*.API.>");
        hub.subscribe("$KV.b.k");
        ScriptedPeer spoke = link();
        spoke.say("LS+ >");
        spoke.publish("$JS.API.INFO", "x.API.INFO");
        assertThat(spoke.sync()).doesNotContain("LS+ $KV.b.k");

        hub.publish("$OBJ.b.C.1", "$JS.edge.API.INFO");

        assertThat(spoke.readLine()).isEqualTo("LMSG $JS.edge.API.INFO 0");
        assertThat(received).containsExactly("x.API.INFO");
    }

    @Test
    void shouldApplyTheLimitsOfTheAccountToEachLink() throws Exception {
        startHub(Permissions.ALL);
        hub.server().change(Account.GLOBAL, new AccountRules(new AccountRules.Limits(9, 1, 2), List.of()));
        List<String> received = hub.subscribe("size.*");
        ScriptedPeer spoke = link();

        spoke.say("LS+ first", "LS+ second", "LMSG size.3 3", "abc", "LMSG size.2 2", "ab");
        spoke.sync();

        assertThat(Stream.of("first", "second").filter(hub::hasInterest)).containsExactly("first");
        assertThat(received).containsExactly("size.2");
    }

    @Test
    void shouldDetectALoopByTheMarkerOfAnyOfOurNodes() throws Exception {
        startHub(Permissions.ALL);
        String marker = ScriptedPeer.markerIn(link().sync());
        hub = network.add(new TestLeafNode("b", "hub", Authenticator.OPEN, hubConfig(TlsSettings.OFF)));
        ScriptedPeer spoke = link();

        spoke.say("LS+ " + marker);

        assertThat(spoke.readAll())
                .endsWith("-ERR 'Loop detected for leafnode account='$G'. Delaying attempt to reconnect for 30s'");
    }

    @Test
    void shouldPassAMarkerOnButNotBackToItsOwnerThroughALiar() throws Exception {
        startHub(new Permissions(rules("orders"), rules("orders"), 0, 0));
        ScriptedPeer honest = link("honest", "");
        honest.say("LS+ $LDS.honest");
        honest.sync();
        ScriptedPeer liar = link("liar", "");
        assertThat(liar.sync()).contains("LS+ $LDS.honest");

        liar.say("LS+ $LDS.honest", "LS+ $LDS.liar");

        assertThat(honest.readLine()).isEqualTo("LS+ $LDS.liar");
    }

    @Test
    void shouldTellSpokesWhenNodesComeAndGo() throws Exception {
        startHub(Permissions.ALL);
        ScriptedPeer spoke = link();
        spoke.sync();

        hub.facts().setPeer("b", Map.of(NodeFacts.Topic.LEAF_URL, Set.of("b:7422")));
        assertThat(spoke.readLine()).contains("'leafnode_urls':['127.0.0.1:" + hub.leafPort() + "','b:7422']");

        hub.leafNodes().becomeLameDuck();
        assertThat(spoke.readLine()).contains("'leafnode_urls':['b:7422']");
    }
}
