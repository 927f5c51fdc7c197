package io.stanchion.gateway.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.stanchion.gateway.connection.SubscriptionMemory.Owner;
import io.stanchion.gateway.core.Account;
import io.stanchion.gateway.core.AccountRules;
import io.stanchion.gateway.core.AccountRules.Limits;
import io.stanchion.gateway.core.Accounts;
import io.stanchion.gateway.core.Import;
import io.stanchion.gateway.core.SubjectMapping;
import io.stanchion.gateway.security.Logins;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.websocket.Visitor;
import io.stanchion.gateway.wire.ServerInfo;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class SubscriptionMemoryTest {
    private static final Import NEWS =
            new Import(Import.Kind.STREAM, "NEWS", SubjectMapping.of("news.*", "from.news.*"), Import.Answers.DEFAULT);

    private static final Owner ANN = new Owner("SHOP", "ann");
    private static final Owner BOB = new Owner("SHOP", "bob");

    private long peerBytes;
    private final SubscriptionMemory memory = new SubscriptionMemory(3_000, () -> peerBytes);

    /** Opens a connection that takes all it can get. */
    private long fillConnection(Owner owner) {
        long taken = 0;
        while (memory.tryTake(owner, 1, taken)) {
            taken++;
        }
        return taken;
    }

    @Test
    void shouldLeaveMemoryForOtherConnectionsOfTheSameUser() {
        assertThat(fillConnection(ANN)).isEqualTo(1_500);
        assertThat(fillConnection(ANN)).isEqualTo(500);
    }

    @Test
    void shouldLeaveMemoryForOtherUsersHoweverManyConnectionsOneOpens() {
        for (int i = 0; i < 100; i++) {
            fillConnection(ANN);
        }

        assertThat(memory.takenBytes()).isEqualTo(2_000);
        assertThat(fillConnection(BOB)).isEqualTo(400);
    }

    @Test
    void shouldLeaveMemoryForOtherAccountsHoweverManyUsersOneHas() {
        for (int i = 0; i < 100; i++) {
            fillConnection(new Owner("SHOP", "user" + i));
        }

        assertThat(memory.takenBytes()).isEqualTo(2_400);
        assertThat(fillConnection(new Owner("NEWS", "user0"))).isEqualTo(300);
    }

    @Test
    void shouldGiveAUserItsShareBackWhenItsSubscriptionsEnd() {
        memory.release(ANN, fillConnection(ANN) + fillConnection(ANN));

        assertThat(fillConnection(ANN)).isEqualTo(1_500);
    }

    @Test
    void shouldCountTheSubscriptionsOfOtherNodes() {
        peerBytes = 2_000;
        assertThat(fillConnection(ANN)).isEqualTo(500);

        peerBytes = 3_000;
        assertThat(fillConnection(BOB)).isZero();
    }

    @Test
    void shouldChargeEachToken() {
        try (EmbeddedClient client = new EmbeddedClient(new Accounts(), Logins.OPEN)) {
            client.write("SUB " + "a.".repeat(255) + "a 1\r\n");

            assertThat(client.gateway().subscriptionMemory().takenBytes()).isGreaterThan(256 * 112);
        }
    }

    /** The router has a subscription in the other account as well. */
    @Test
    void shouldCountSubscriptionsToImportedMessagesTwice() {
        GatewayState gateway = new GatewayState(
                new Accounts(), ConnectionLimits.defaults(), 10, 0, () -> false, () -> true, System::nanoTime);
        ClientPort port = gateway.newPort(
                ConnectionType.STANDARD,
                new ServerInfo("N", "n", "2", "", 1, 1_000, "", List.of(), false, ServerInfo.Demands.NONE));
        EmbeddedChannel socket = new EmbeddedChannel(new NatsSocket(gateway, port, Visitor.UNKNOWN));
        SubscriptionMemory shared = gateway.subscriptionMemory();

        say(socket, "SUB from.> 1\r\nSUB orders 2\r\n");
        long before = shared.takenBytes();
        gateway.change(Account.GLOBAL, new AccountRules(Limits.NONE, List.of(NEWS)));
        socket.runPendingTasks();
        long one = shared.takenBytes() - before;
        assertThat(one).isPositive();
        say(socket, "SUB from.> 3\r\n");
        assertThat(shared.takenBytes() - before).isEqualTo(3 * one);

        say(socket, "UNSUB 1\r\nUNSUB 3\r\nUNSUB 2\r\n");
        assertThat(shared.takenBytes()).isZero();
        socket.finishAndReleaseAll();
    }

    private static void say(EmbeddedChannel socket, String operations) {
        socket.writeInbound(Unpooled.copiedBuffer(operations, StandardCharsets.US_ASCII));
        socket.runPendingTasks();
    }
}
