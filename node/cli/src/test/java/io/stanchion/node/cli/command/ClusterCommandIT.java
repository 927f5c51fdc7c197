package io.stanchion.node.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.net.GatewayConfig;
import io.stanchion.gateway.net.NatsServer;
import io.stanchion.gateway.security.tls.SharedSecretTls;
import io.stanchion.node.peer.PeerTls;
import io.stanchion.node.peer.ScriptedNode;
import io.stanchion.proto.peer.ChangeReply;
import io.stanchion.proto.peer.Member;
import io.stanchion.testkit.AuditLines;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** An operator's command at nodes that play what a cluster may do meanwhile. */
@InSuite(Suite.OPERATIONS)
class ClusterCommandIT {
    private static final Member GONE = Member.newBuilder()
            .setNodeId("c")
            .setHost("127.0.0.1")
            .setPeerPort(1)
            .build();

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private ScriptedNode a;
    private ScriptedNode b;

    @BeforeEach
    void start() throws IOException {
        a = ScriptedNode.start("orders", "a");
        b = ScriptedNode.start("orders", "b");
        a.sees(List.of(a.member(), b.member(), GONE));
        b.sees(List.of(a.member(), b.member(), GONE));
    }

    @AfterEach
    void stop() {
        a.close();
        b.close();
    }

    @Test
    void shouldAskTheNextNodeWhenTheOneThatWasAskedDies() {
        a.onChange = request -> a.dies();
        assertThat(command("transfer", "b")).isZero();
        assertThat(out.toString()).isEqualToIgnoringNewLines("done");
    }

    @Test
    void shouldCountANodeAsRemovedThatAnAttemptBeforeHasRemoved() {
        a.onChange = request -> {
            b.sees(List.of(a.member(), b.member()));
            return a.dies();
        };
        b.onChange = request -> refusal("node c is not a member; the members are a, b");
        assertThat(command("remove", "--yes", "c")).isZero();
        assertThat(out.toString()).isEqualToIgnoringNewLines("node c is no member any more");
    }

    @Test
    void shouldRefuseToRemoveANodeThatNobodyHasSeenAsAMember() {
        a.onChange = request -> refusal("node x is not a member; the members are a, b, c");
        assertThat(command("remove", "--yes", "x")).isEqualTo(1);
        assertThat(err.toString()).contains("node x is not a member");
    }

    @Test
    void shouldRemoveNoMemberWithoutAConfirmation() {
        AtomicInteger asked = new AtomicInteger();
        a.onChange = request -> refusal("attempt " + asked.incrementAndGet());

        assertThat(command("remove", "c")).isEqualTo(1);
        assertThat(command("replace", "c", "d=127.0.0.1:6222")).isEqualTo(1);
        assertThat(command("replace", "c", "d=127.0.0.1:6222", "--dry-run")).isZero();

        assertThat(err.toString()).contains("This removes node c from cluster orders.", "add --yes");
        assertThat(out.toString()).containsIgnoringWhitespaces("The members are then: a, b, d.");
        assertThat(asked).hasValue(0);
    }

    @Test
    void shouldSucceedWithoutAQuestionIfAReplacementIsRepeated() {
        Member d = GONE.toBuilder().setNodeId("d").setRaftPort(2).build();
        a.sees(List.of(a.member(), b.member(), d));
        a.onChange = request -> refusal("an unconfirmed request was sent");

        assertThat(command("replace", "c", "d=127.0.0.1:1")).as(err.toString()).isZero();
        assertThat(out.toString()).contains("node d is a member already");
        assertThat(command("replace", "c", "d=127.0.0.1:6222")).isEqualTo(1);
        assertThat(err.toString()).contains("node c is not a member");
    }

    @Test
    void shouldLeaveAnAuditLineForEachChangeAndEachRefusal() {
        String who = "AUDIT: " + AdminClient.caller() + " (127.0.0.1): ";
        try (AuditLines audit = new AuditLines()) {
            command("transfer", "b");
            a.onChange = request -> refusal("no majority");
            command("remove", "--yes", "c");

            assertThat(audit.lines())
                    .contains(
                            who + "asked to transfer the leadership to node b: done",
                            who + "asked to remove node c: failed: no majority");
        }
    }

    @Test
    void shouldAskALeaderAgainThatIsTooNewToKnow() {
        AtomicInteger asked = new AtomicInteger();
        a.onChange = request -> asked.incrementAndGet() < 3
                ? ChangeReply.newBuilder().setTooSoon(true).setError("too soon").build()
                : ChangeReply.newBuilder().setDone("done").build();
        assertThat(command("remove", "--yes", "c")).isZero();
        assertThat(asked).hasValue(3);
    }

    @Test
    void shouldGiveUpOnALaggingTransfereeAndAuditOnlyTheLastAttempt() {
        a.onChange = request ->
                ChangeReply.newBuilder().setTooSoon(true).setError("b lags").build();
        try (AuditLines audit = new AuditLines()) {
            assertThat(command("transfer", "b")).isEqualTo(1);

            assertThat(audit.lines())
                    .filteredOn(line -> line.endsWith("failed: b lags"))
                    .hasSize(1);
        }
        assertThat(err.toString()).contains("b lags");
    }

    @Test
    void shouldWaitForANewNodeAcrossAChangeOfTheLeaderAndPrintEachReasonOnce() {
        AtomicInteger asked = new AtomicInteger();
        a.onChange = request -> switch (asked.incrementAndGet()) {
            case 1, 2 -> notStarted("no such name");
            case 3 -> notStarted("starting");
            default -> a.dies();
        };

        assertThat(command("add", "d=d.example:6222")).as(err.toString()).isZero();

        assertThat(err.toString().lines())
                .containsExactly("waiting for the new node: no such name", "waiting for the new node: starting");
        assertThat(out.toString()).isEqualToIgnoringNewLines("done");
    }

    @Test
    void shouldGiveUpOnANewNodeAfterTheWaitAndAuditOnlyTheLastAttempt() {
        a.onChange = request -> notStarted("d is silent");
        try (AuditLines audit = new AuditLines()) {
            assertThat(command("replace", "--yes", "--wait", "1s", "c", "d=d.example:6222"))
                    .isEqualTo(1);

            assertThat(audit.lines())
                    .filteredOn(line -> line.endsWith("failed: d is silent"))
                    .hasSize(1);
        }
        assertThat(err.toString())
                .contains("waiting for the new node", "d is silent; nothing was changed", "start node d there");
    }

    @Test
    void shouldNotWaitIfToldSoOrIfAnotherNodeAnswers() {
        a.onChange = request -> notStarted("d is silent");
        assertThat(command("add", "--wait", "0s", "d=d.example:6222")).isEqualTo(1);
        a.onChange = request -> refusal("there is node e, not d");
        assertThat(command("add", "d=d.example:6222")).isEqualTo(1);
        assertThat(err.toString()).doesNotContain("waiting");
    }

    @Test
    void shouldRefuseAWaitThatIsNoDuration() {
        assertThat(command("add", "--wait", "long", "d=d.example:6222")).isEqualTo(2);
        assertThat(err.toString()).contains("--wait: \"long\" is no duration");
    }

    @Test
    void shouldGoToTheLeaderThatANodeNames() {
        a.onChange = request -> ChangeReply.newBuilder()
                .setNotLeader(true)
                .setLeader(b.member())
                .build();
        b.onChange = request -> ChangeReply.newBuilder().setDone("b did it").build();
        assertThat(command("remove", "--yes", "c")).isZero();
        assertThat(out.toString()).contains("b did it");
    }

    @Test
    void shouldAskTheFirstOfSeveralNodesThatAnswers() {
        int free = a.port();
        a.close();
        assertThat(execute("--peer", "127.0.0.1:" + free + ",127.0.0.1:" + b.port(), "transfer"))
                .isZero();
    }

    @Test
    void shouldSayThatANodeThatWaitsIsNoneOfTheMembers() {
        a.status = a.status.toBuilder()
                .setWaiting(true)
                .setNotReadyReason("it waits")
                .build();
        assertThat(command("status")).isZero();
        assertThat(out.toString())
                .contains("cannot be reached")
                .contains("node a itself is not one of them: it waits")
                .doesNotContain("there is no cluster");
    }

    @Test
    void shouldTakeOptionsBehindTheCommandToo() {
        assertThat(execute("status", "--peer", "127.0.0.1:" + a.port())).isZero();
        assertThat(out.toString()).contains("members of orders, as node a sees them");
    }

    @Test
    void shouldShowTheVersionOfEachNodeThatTellsIt() {
        a.status = a.status.toBuilder().setVersion("9.8.7").setRole("Leader").build();
        assertThat(command("status")).isZero();
        assertThat(out.toString().lines().filter(line -> line.startsWith("a ")))
                .singleElement()
                .asString()
                .contains(" Leader ", " 9.8.7 ");
        assertThat(out.toString().lines().filter(line -> line.startsWith("b ")))
                .singleElement()
                .asString()
                .containsPattern(" - +- +0 +- +ready");
    }

    @Test
    void shouldPrintJsonForScripts() throws Exception {
        a.status = a.status.toBuilder()
                .setLeader("a")
                .setNotReadyReason("it waits")
                .build();
        assertThat(command("status", "--json")).isZero();
        JsonNode status = new ObjectMapper().readTree(out.toString());
        assertThat(status.get("cluster_id").asText()).isEqualTo("orders");
        assertThat(status.get("leader").asText()).isEqualTo("a");
        assertThat(status.get("members").findValuesAsText("node_id")).containsExactly("a", "b", "c");
        assertThat(status.get("members").findValuesAsText("ready")).containsExactly("false", "true", "false");
        assertThat(status.get("members").findValuesAsText("state"))
                .containsExactly("it waits", "ready", "cannot be reached");
    }

    @Test
    void shouldSayWhichPortItWasGivenInstead() throws Exception {
        try (NatsServer clients = NatsServer.start(
                GatewayConfig.builder().address("127.0.0.1", 0).build(), new Accounts(), () -> false, () -> true)) {
            assertThat(execute("--peer", "127.0.0.1:" + clients.port(), "status"))
                    .isEqualTo(1);
            assertThat(err.toString()).contains("this is the port for clients; name the port for the other nodes");
        }
    }

    private static ChangeReply notStarted(String reason) {
        return refusal(reason).toBuilder().setNodeNotStarted(true).build();
    }

    private static ChangeReply refusal(String reason) {
        return ChangeReply.newBuilder().setError(reason).build();
    }

    @Test
    void shouldTakeTheSecretOfTheClusterFromAConfigurationFile(@TempDir Path directory) throws Exception {
        String secret = "known to the nodes only";
        Path file = Files.writeString(
                directory.resolve("any.conf"), "streaming { id: orders, cluster { secret: \"" + secret + "\" } }");
        PeerTls tls = PeerTls.with(SharedSecretTls.identity(secret, "orders"));
        try (ScriptedNode secured = ScriptedNode.start("orders", "s", tls)) {
            String address = "127.0.0.1:" + secured.port();

            assertThat(execute("status", "--peer", address)).isEqualTo(1);
            assertThat(err.toString()).contains("name the configuration file of a node with -c");
            assertThat(execute("status", "--peer", address, "-c", file.toString()))
                    .isZero();
            assertThat(out.toString()).contains("as node s sees them");
        }
    }

    @Test
    void shouldIgnoreErrorsInSettingsThatItDoesNotNeed(@TempDir Path directory) throws Exception {
        String secret = "known to the nodes only";
        String text =
                "prot: 4222\ninclude users.conf\nstreaming { id: orders, cluster { secret: \"" + secret + "\" } }";
        Path file = Files.writeString(directory.resolve("any.conf"), text);
        PeerTls tls = PeerTls.with(SharedSecretTls.identity(secret, "orders"));
        try (ScriptedNode secured = ScriptedNode.start("orders", "s", tls)) {
            String[] status = {"status", "--peer", "127.0.0.1:" + secured.port(), "-c", file.toString()};
            assertThat(execute(status)).as(err.toString()).isZero();

            Files.writeString(file, text.replace("secret:", "secrte:"));
            assertThat(execute(status)).isEqualTo(1);
            assertThat(err.toString()).contains("did you mean secret?");
        }
    }

    private int command(String... words) {
        String[] all = new String[words.length + 2];
        all[0] = "--peer";
        all[1] = "127.0.0.1:" + a.port();
        System.arraycopy(words, 0, all, 2, words.length);
        return execute(all);
    }

    private int execute(String... words) {
        return new CommandLine(new ClusterCommand())
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(words);
    }
}
