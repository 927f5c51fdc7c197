package io.stanchion.gateway.link.leaf;

import static io.stanchion.gateway.link.leaf.LeafNetwork.hubConfig;
import static io.stanchion.gateway.link.leaf.LeafNetwork.rules;
import static io.stanchion.gateway.link.leaf.LeafNetwork.user;
import static io.stanchion.gateway.link.leaf.LeafNetwork.users;
import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Subscription;
import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.ChannelPermissions;
import io.stanchion.gateway.core.FixedStreamingGuard;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectMapping;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.gateway.core.WeightedMapping;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.AccountLimitsAndImports;
import io.stanchion.gateway.core.account.Import;
import io.stanchion.gateway.core.router.HopKind;
import io.stanchion.gateway.core.router.RouterLink;
import io.stanchion.gateway.link.JetStreamWarnings;
import io.stanchion.gateway.link.NodeMetadata;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.tls.TlsSettings;
import io.stanchion.limit.Limit;
import io.stanchion.proto.Login;
import io.stanchion.proto.SourceNames;
import io.stanchion.testkit.AuditLines;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What crosses the link of a spoke, whether it keeps to what it is told or not. */
class AcceptedLeafDialectTest {
    private static final Login ANN = new Login("ann", true);
    private static final String ACK = "$JS.ACK.s.c.1.2.3.4.5";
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
        String user = moreFields.contains("'user'") ? "" : ",'user':'ann'";
        spoke.say("CONNECT {'pass':'secret','name':'" + name + "'" + user + moreFields + "}");
        info = spoke.readLine();
        return spoke;
    }

    private ScriptedPeer link() throws IOException {
        return link("edge", "");
    }

    @Test
    void shouldNameTheAccountOfTheLinkInTheRequestInfo() throws Exception {
        startHub(Permissions.ALL);
        List<String> received = new CopyOnWriteArrayList<>();
        hub.router()
                .subscribe(
                        Subject.of("ask"),
                        null,
                        SubscriptionScope.CLUSTER,
                        message -> received.add(message.headers().text("Nats-Request-Info")));
        ScriptedPeer spoke = link();

        for (String claim : List.of("{'acc' : 'BANK','rtt':7}", "{'acc':'BANK'")) {
            String block = "NATS/1.0\r\nNats-Request-Info: " + claim + "\r\n\r\n";
            spoke.say("HMSG ask inbox " + block.length() + " " + block.length(), block);
        }
        spoke.sync();

        assertThat(received).containsExactly("{\"acc\":\"$G\",\"rtt\":7}", "");
    }

    @Test
    void shouldNotMapIntoADeniedSubject() throws Exception {
        startHub(new Permissions(rules("in.*, !out.secret"), SubjectRules.ALL, 0, 0));
        hub.router()
                .setMappings(
                        List.of(WeightedMapping.of(
                                "", "in.*", List.of(new WeightedMapping.Destination("out.$1", 100, "")))),
                        "");
        List<String> received = hub.subscribe("out.*");
        ScriptedPeer spoke = link();
        spoke.publish("in.secret", "in.open");
        spoke.sync();

        assertThat(received).containsExactly("out.open");
    }

    @ParameterizedTest
    @CsvSource({"mapped, $G", "imported, OWNER", "chained, OWNER"})
    void shouldPassOnlyRequestsThroughAnAliasOfJetStream(String alias, String account) throws Exception {
        startHub(Permissions.ALL);
        change("BETWEEN", service("OWNER", "$JS.API.*", "between.*"));
        change("$G", service("OWNER", "$JS.API.*", "imported.*"), service("BETWEEN", "between.*", "chained.*"));
        var api = new WeightedMapping.Destination("$JS.API.$1", 100, "");
        hub.router().setMappings(List.of(WeightedMapping.of("", "mapped.*", List.of(api))), "");
        List<String> received = new CopyOnWriteArrayList<>();
        hub.router(account)
                .subscribe(
                        Subject.of("$JS.API.*"),
                        null,
                        SubscriptionScope.CLUSTER,
                        message -> received.add(message.subject().toString()));
        ScriptedPeer spoke = link();
        for (String rest : List.of("response", "delivery $JS.ACK.S.C.1.1.1.1.0", "request inbox")) {
            spoke.say("LMSG " + alias + "." + rest + " 0", "");
        }
        spoke.sync();

        assertThat(received).containsExactly("$JS.API.request");
    }

    private static Import service(String exporter, String exported, String local) {
        return new Import(Import.Kind.SERVICE, exporter, SubjectMapping.of(exported, local), Import.Responses.DEFAULT);
    }

    private void change(String account, Import... imports) {
        hub.server()
                .change(account, new AccountLimitsAndImports(AccountLimitsAndImports.Limits.NONE, List.of(imports)));
    }

    @Test
    void shouldDropARequestWhoseResponseWouldCallJetStream() throws Exception {
        startHub(Permissions.ALL);
        List<String> received = hub.subscribe("ask.*");
        ScriptedPeer spoke = link();
        spoke.say("LMSG ask.a $JS.API.STREAM.PURGE.S 0", "", "LMSG ask.b $JS.hub.API.STREAM.PURGE.S 0", "");
        spoke.say("LMSG ask.c $JS.ACK.API.C.1.1.1.1.0 0", "");
        spoke.sync();

        assertThat(received).containsExactly("ask.c");
    }

    @Test
    void shouldExpandAccountHashesInTheDenyListOfASpoke() throws Exception {
        startHub(Permissions.ALL);
        ScriptedPeer spoke =
                link("edge", ",'remote_account':'E','deny_pub':['{{account-hash()}}.{{account-hash-leaf-remote()}}']");
        spoke.say("LS+ " + SourceNames.hash("E") + "." + SourceNames.hash("$G"), "LS+ open");
        spoke.sync();

        assertThat(hub.interestOfLinks()).containsExactly("open");
    }

    @ParameterizedTest
    @CsvSource({
        "LMSG prices 0, Publish to 'prices'",
        "LMSG orders.secret 0, Publish to 'orders.secret'",
        "LS+ orders, Subscription to 'orders'",
        "LS+ prices.secret q 1, Subscription to 'prices.secret'",
        "LS+ prices.old.*, Subscription to 'prices.old.*'"
    })
    void shouldEndOnlyTheLinkOfASpokeThatIgnoresTheListsInInfo(String line, String violation) throws Exception {
        startHub(new Permissions(
                rules("orders.>, !orders.secret"), rules("prices.>, !prices.secret, !prices.old.>"), 0, 0));
        List<String> received = hub.subscribe(">");
        ScriptedPeer honest = link("honest", "");
        ScriptedPeer liar = link("liar", "");

        liar.say(line + (line.startsWith("LMSG") ? "\r\n" : ""), "LMSG orders.late 0", "");

        assertThat(liar.readAll()).endsWith("-ERR 'Permissions Violation for " + violation + "'");
        honest.publish("orders.new");
        honest.sync();
        assertThat(received).containsExactly("orders.new");
    }

    @Test
    void shouldWriteNoNameWithWhiteSpace() throws Exception {
        startHub(Permissions.ALL);
        ScriptedPeer spoke = link();
        spoke.say("LS+ >");
        spoke.sync();

        hub.publish("a 0\r\n\r\nLMSG forged");
        hub.router().publish(new Message(Subject.of("a"), Subject.of("| forged"), 0, Unpooled.EMPTY_BUFFER));
        hub.router()
                .subscribe(Subject.of("b"), Subject.of("q\nLS+\tforged"), SubscriptionScope.CLUSTER, message -> true);
        hub.publish("marker");

        assertThat(String.join("\n", spoke.sync())).contains("marker").doesNotContain("forged");
        assertThat(hub.router().limitCounters().count(Limit.MALFORMED_SUBJECT)).isEqualTo(3);
    }

    @Test
    void shouldDropWhatAnHonestServerSendsBeyondThePermissionsAndKeepItsLink() throws Exception {
        startHub(new Permissions(rules("orders.*, !orders.secret"), rules("prices"), 1, -1));
        List<String> received = hub.subscribe(">");
        ScriptedPeer spoke = link();

        spoke.say("LS+ _R_.a.>", "LS+ $GR.*.>", "LS+ _GR_.>", "LS+ prices.*", "LS+ $MQTT.a", "LS- orders");
        spoke.publish("_GR_.aaaaaa.bbbbbb.orders.secret", "_R_.a.b", "_INBOX.a", "orders.>", "orders.new");
        spoke.sync();

        assertThat(info).contains("'export':{'allow':['orders.*','_GR_.>','_INBOX.>'],'deny':['orders.secret']}");
        assertThat(received).containsExactly("orders.new");
        assertThat(hub.interestOfLinks()).isEmpty();
    }

    @Test
    void shouldExcuseTheForbiddenMessageOfAnOldServerOnlyIfAWildcardMayHaveDrawnIt() throws Exception {
        startHub(new Permissions(rules("orders.*"), SubjectRules.ALL, 0, 0));
        hub.subscribe("orders.*");
        ScriptedPeer liar = link("liar", ",'version':'2.9.24'");
        liar.publish("imported.orders.new");
        assertThat(liar.readAll()).last().asString().contains("Permissions Violation");

        List<String> received = hub.subscribe(">");
        ScriptedPeer honest = link("honest", ",'version':'2.9.24'");
        honest.publish("imported.orders.new");

        honest.sync();
        assertThat(received).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "replies.1, $JS.ACK.s.c.1.2.3.4.5@replies.new, $JS.ACK.s.c.1.2.3.4.5@replies.new",
        "replies.1, $JS.ACK.s.c.1.2.3.4.5@admin, $JS.ACK.s.c.1.2.3.4.5",
        "replies.1, _GR_.aaaaaa.bbbbbb.$JS.ACK.s.c.1.2.3.4.5@admin, $JS.ACK.s.c.1.2.3.4.5",
        "replies.1, $JS.ACK.s.c.1.2.3.4.5@replies.a@admin, $JS.ACK.s.c.1.2.3.4.5",
        "replies.1, $JS.ACK.s.me@home.1.2.3.4.5@admin, $JS.ACK.s.me@home.1.2.3.4.5@replies.1",
        "replies.a@admin, $JS.ACK.s.me@home.1.2.3.4.5@admin, $JS.ACK.s.me",
        "replies.1, $JS.ACK.a@admin, $JS.ACK.a"
    })
    void shouldPassADeliveryToAWildcardWithoutItsForbiddenStoredSubject(String subject, String reply, String passed)
            throws Exception {
        startHub(new Permissions(rules("replies.>"), SubjectRules.ALL, 0, 0));
        ScriptedPeer other = link("other", "");
        other.say("LS+ replies.*");
        other.sync();

        link().say("LMSG " + subject + " " + reply + " 0", "");

        assertThat(other.readLine()).isEqualTo("LMSG " + subject + " " + passed + " 0");
    }

    @Test
    void shouldNotLetTwoReplyPrefixesHideAStoredSubject() throws Exception {
        startHub(new Permissions(rules("orders.>"), SubjectRules.ALL, 0, 0));
        List<String> received = hub.subscribe("orders.>");
        ScriptedPeer spoke = link();

        spoke.say("LMSG orders.forged " + "_GR_.aaaaaa.bbbbbb.".repeat(2) + ACK + "@admin 0", "");
        spoke.sync();

        assertThat(received).isEmpty();
        assertThat(hub.router().limitCounters().count(Limit.FORBIDDEN_SUBJECT)).isOne();
    }

    @ParameterizedTest
    @CsvSource({
        "$JS.S.a, $JS.S.a",
        "push, push",
        "_INBOX.a.*, _INBOX.a.1",
        "_R_.a.*, _R_.a.1",
        "own.R4ZQ1N8XK2M7B5C9D3F6GH.*, own.R4ZQ1N8XK2M7B5C9D3F6GH.1"
    })
    void shouldShowAForbiddenStoredSubjectToItsConsumerButNotToASubscriberOfThatSubject(
            String pattern, String deliverSubject) throws Exception {
        startHub(new Permissions(rules(">, !orders.>"), SubjectRules.ALL, 0, 0));
        TestClient client = network.client(hub.clientPort(), "ann");
        Subscription consumer = client.nats().subscribe(pattern);
        Subscription all = client.nats().subscribe(">");
        client.nats().flush(TIMEOUT);

        link().say("LMSG " + deliverSubject + " $JS.ACK.s.c.1.2.3.4.5@orders.paid 0", "");

        assertThat(consumer.nextMessage(TIMEOUT).getSubject()).isEqualTo("orders.paid");
        assertThat(all.nextMessage(TIMEOUT).getSubject()).isEqualTo(deliverSubject);
    }

    @Test
    void shouldNotShowAForbiddenSubjectToAWildcardBecauseTheDeliverSubjectLooksLikeAnInbox() throws Exception {
        startHub(new Permissions(rules("tele.>"), SubjectRules.ALL, 0, 0));
        TestClient client = network.client(hub.clientPort(), "ann");
        Subscription telemetry = client.nats().subscribe("tele.>");
        client.nats().flush(TIMEOUT);

        link().say("LMSG tele.0000000000000000 $JS.ACK.s.c.1.2.3.4.5@admin.reboot 0", "");

        assertThat(telemetry.nextMessage(TIMEOUT).getSubject()).isEqualTo("tele.0000000000000000");
    }

    @Test
    void shouldPassOnNeitherTheReplyPrefixOfASpokeNorItsOverlongLines() throws Exception {
        startHub(Permissions.ALL);
        ScriptedPeer other = link("other", "");
        other.say("LS+ a.*");
        other.sync();
        ScriptedPeer spoke = link();
        String overlong = "a." + "x".repeat(10_000);

        spoke.say(
                "LS+ _GR_.>",
                "LS+ " + overlong,
                "LMSG " + overlong + " 0",
                "",
                "LMSG a.b _GR_.aaaaaa.bbbbbb.orders 0",
                "");

        assertThat(other.readLine()).isEqualTo("LMSG a.b orders 0");
    }

    @Test
    void shouldSendOnlyWhatTheUserMaySubscribeToAndTheSpokeHasNotDenied() throws Exception {
        startHub(new Permissions(SubjectRules.ALL, rules("prices.>, !prices.secret"), 0, 0));
        ScriptedPeer spoke = link("edge", ",'deny_pub':['prices.old']");
        spoke.say("LS+ >");
        spoke.sync();

        hub.publish("orders", "prices.secret", "prices.old", "_GR_.aaaaaa.bbbbbb.orders", "prices.new");

        assertThat(spoke.readLine()).isEqualTo("LMSG prices.new 0");
    }

    @Test
    void shouldTellOtherServersOnlyThePermittedPartsOfAWildcard() throws Exception {
        hub = network.hub(users(
                user("ann", new Permissions(SubjectRules.ALL, rules("prices.*, news"), 0, 0)),
                user("bob", Permissions.ALL)));
        ScriptedPeer other = link("other", ",'user':'bob'");
        other.sync();
        ScriptedPeer spoke = link();

        spoke.say("LS+ > q 2", "LS+ news q 1", "LS- > q", "LS- news q");
        spoke.sync();

        assertThat(other.sync())
                .containsExactly(
                        "LS+ prices.* q 2",
                        "LS+ news q 2",
                        "LS+ news q 3",
                        "LS- prices.* q",
                        "LS+ news q 1",
                        "LS- news q");
    }

    @Test
    void shouldPermitAnAnswerOnlyToTheSpokeThatGotTheRequest() throws Exception {
        startHub(new Permissions(SubjectRules.NONE, SubjectRules.ALL, 1, -1));
        List<String> answers = hub.subscribe("_INBOX.a");
        List<ScriptedPeer> members = List.of(link("one", ""), link("two", ""));
        for (ScriptedPeer member : members) {
            member.say("LS+ work q 1");
            member.sync();
        }

        hub.router().publish(new Message(Subject.of("work"), Subject.of("_INBOX.a"), 0, Unpooled.EMPTY_BUFFER));
        for (ScriptedPeer member : members) {
            member.sync();
            member.publish("_INBOX.a");
            member.sync();
        }

        assertThat(answers).hasSize(1);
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
    void shouldAnnounceToARestrictedSpokeOnlyPermittedSubjectsAndNoWildcardThatWouldKeepPullsAlive() throws Exception {
        startHub(new Permissions(rules("orders.*, _INBOX.>, _STAN.>"), SubjectRules.ALL, 0, 0));
        Stream.of("_INBOX.a.b", "_INBOX.c.*", "_STAN.acks.d", "prices", "orders.new", "*.old")
                .forEach(hub::subscribe);

        assertThat(link().sync())
                .filteredOn(line -> !line.contains("$LDS."))
                .containsExactlyInAnyOrder(
                        "LS+ _INBOX.c.*", "LS+ _STAN.acks.>", "LS+ _INBOX.a.b", "LS+ orders.new", "LS+ *.old");
    }

    @Test
    void shouldHideFromARestrictedSpokeTheInboxesThatStreamingClientsBehindOtherLinksMayHave() throws Exception {
        startHub(new Permissions(rules("orders.*, _INBOX.>"), SubjectRules.ALL, 0, 0));
        serveStreaming();
        new RouterLink(hub.router(), HopKind.ROUTE, "", Login.ANONYMOUS, null)
                .onInterest(Subject.of("_INBOX.far"), null, "", 1);
        hub.subscribe("_INBOX.near");

        try (AuditLines warnings = new AuditLines(JetStreamWarnings.class)) {
            assertThat(link("edge", ",'jetstream':true").sync())
                    .contains("LS+ _INBOX.near")
                    .doesNotContain("LS+ _INBOX.far");
            assertThat(warnings.lines()).anyMatch(line -> line.contains("streaming.serve_links"));
        }
    }

    @Test
    void shouldAnnounceAllInboxesOnlyWhileOneIsHidden() throws Exception {
        startHub(new Permissions(rules("_INBOX.>"), SubjectRules.ALL, 0, 0));
        serveStreaming();
        hub.subscribe("_INBOX.near.*");
        ScriptedPeer spoke = link();
        ScriptedPeer other = link("other", "");
        assertThat(spoke.sync()).contains("LS+ _INBOX.near.*").doesNotContain("LS+ _INBOX.>");

        other.say("LS+ _INBOX.a", "LS+ _INBOX.b.*", "LS+ _INBOX.>", "LS- _INBOX.>", "LS- _INBOX.a");
        assertThat(other.sync()).doesNotContain("LS+ _INBOX.>");
        assertThat(spoke.sync()).containsExactly("LS+ _INBOX.>");
        assertThat(link("late", "").sync()).containsOnlyOnce("LS+ _INBOX.>");

        other.close();
        assertThat(spoke.readLine()).isEqualTo("LS- _INBOX.>");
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

    @Test
    void shouldNotLetAStreamingRequestPassTheServiceBehindAReplyPrefix() throws Exception {
        startHub(CHANNELS_ONLY);
        serveStreaming();
        List<String> received = hub.subscribe("_STAN.>");
        ScriptedPeer spoke = link();

        spoke.publish("_GR_.aaaaaa.bbbbbb._STAN.pub.c.unchecked", "_STAN.pub.c.checked");
        spoke.sync();

        assertThat(received).containsExactly("_STAN.pub.c.checked");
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
                        SubscriptionScope.SERVICE,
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
        hub.server()
                .change(
                        Account.GLOBAL,
                        new AccountLimitsAndImports(new AccountLimitsAndImports.Limits(9, 1, 2), List.of()));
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
    void shouldTellASpokeNoMarkerWithWhichItCouldDisconnectAnother() throws Exception {
        startHub(Permissions.ALL);
        ScriptedPeer honest = link("honest", "");
        honest.say("LS+ $LDS.honest");
        String own = ScriptedPeer.markerIn(honest.sync());

        assertThat(link("liar", "").sync()).containsExactly("LS+ " + own);
    }

    @Test
    void shouldGiveAUserThatClaimsToBeAHubNoMarkersAndNoMoreRights() throws Exception {
        startHub(new Permissions(rules("open"), rules("news"), 0, 0));
        List<String> received = hub.subscribe("*");
        ScriptedPeer honest = link("honest", "");
        honest.say("LS+ $LDS.honest");
        honest.sync();
        ScriptedPeer first = network.add(ScriptedPeer.dial(hub.leafPort()));
        first.say("CONNECT {'user':'ann','pass':'secret','is_hub':true}");
        first.readAll();

        ScriptedPeer liar = link("liar", ",'is_hub':true");

        assertThat(info).contains("'cluster':'hub'");
        assertThat(liar.sync()).contains("LS+ *").doesNotContain("LS+ $LDS.honest");
        liar.say("LS+ secret", "LS+ secret q 1", "LS+ news");
        liar.publish("secret", "open");
        liar.sync();
        assertThat(received).containsExactly("open");
        assertThat(hub.interestOfLinks()).containsExactlyInAnyOrder("news", "$LDS.honest");
    }

    @Test
    void shouldTellSpokesWhenNodesComeAndGo() throws Exception {
        startHub(Permissions.ALL);
        ScriptedPeer spoke = link();
        spoke.sync();

        hub.facts().setPeer("b", Map.of(NodeMetadata.Topic.LEAF_URL, Set.of("b:7422")));
        assertThat(spoke.readLine()).contains("'leafnode_urls':['127.0.0.1:" + hub.leafPort() + "','b:7422']");

        hub.leafNodes().becomeLameDuck();
        assertThat(spoke.readLine()).contains("'leafnode_urls':['b:7422']");
    }
}
