package io.stanchion.gateway.connection;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectMapping;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.AccountLimitsAndImports;
import io.stanchion.gateway.core.account.AccountLimitsAndImports.Limits;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.account.Import;
import io.stanchion.gateway.core.memory.ClientMemoryQuota;
import io.stanchion.gateway.core.memory.ClientMemoryQuota.Owner;
import io.stanchion.gateway.core.router.SubscriptionHeapCost;
import io.stanchion.gateway.security.Authenticator;
import io.stanchion.gateway.security.User;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.websocket.UpgradeClientInfo;
import io.stanchion.gateway.wire.ServerInfo;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.memory.MemoryPool;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.function.LongFunction;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.Appender;
import org.apache.logging.log4j.core.Logger;
import org.apache.logging.log4j.core.appender.WriterAppender;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SubscriptionMemoryTest {
    private static final Import NEWS = new Import(
            Import.Kind.STREAM, "NEWS", SubjectMapping.of("news.*", "from.news.*"), Import.Responses.DEFAULT);

    private static final Owner ANN = Owner.of("SHOP", "ann", 1);
    private static final Owner BOB = Owner.of("SHOP", "bob", 2);

    private static final int MAX = 30_720;
    private static final int SMALL = MAX / 1024;
    private static final int RESERVE = MAX / 8;

    private long peerBytes;
    private final ClientMemoryQuota memory = new ClientMemoryQuota(MAX, () -> peerBytes);

    /** Opens a connection that subscribes until it is refused. */
    private long fillConnection(Owner owner) {
        long taken = 0;
        while (memory.tryTake(owner, 1, taken)) {
            taken++;
        }
        return taken;
    }

    /** Opens small connections until one is refused. */
    private long fillSmallConnections(LongFunction<Owner> owners) {
        long count = 0;
        while (memory.tryTake(owners.apply(count), SMALL, 0)) {
            count++;
        }
        return count * SMALL;
    }

    @Test
    void shouldLeaveMemoryForOtherConnectionsOfTheSameUser() {
        assertThat(fillConnection(ANN)).isEqualTo(MAX / 2);
        assertThat(fillConnection(ANN)).isEqualTo(MAX / 6);
        assertThat(fillConnection(ANN)).isEqualTo(SMALL);
    }

    @Test
    void shouldLeaveMemoryForOtherUsersHoweverManyConnectionsOneOpens() {
        fillConnection(ANN);
        fillSmallConnections(i -> Owner.of("SHOP", "ann", i));

        assertThat(memory.takenBytes()).isEqualTo(MAX - RESERVE + RESERVE / 8);
        assertThat(fillSmallConnections(i -> BOB)).isEqualTo(RESERVE / 8);
    }

    @Test
    void shouldLeaveMemoryForOtherAccountsHoweverManyUsersOneHas() {
        for (int i = 0; i < 3; i++) {
            fillConnection(Owner.of("SHOP", "user" + i, i));
        }
        assertThat(memory.takenBytes()).isEqualTo(MAX * 4 / 5);

        fillSmallConnections(i -> Owner.of("SHOP", "user" + i, i));
        assertThat(fillSmallConnections(i -> Owner.of("NEWS", "user" + i, i))).isEqualTo(RESERVE / 2);
    }

    @Test
    void shouldAdmitSmallConnectionsWithoutALoginBesideLargeOnes() {
        fillConnection(Owner.of("", "", -1));
        fillConnection(Owner.of("", "", -2));

        fillSmallConnections(i -> Owner.of("", "", i));

        assertThat(memory.takenBytes()).isEqualTo(MAX - RESERVE / 2);
    }

    @Test
    void shouldReleaseTheShareOfAUserWhenItsSubscriptionsEnd() {
        memory.release(ANN, fillConnection(ANN) + fillSmallConnections(i -> ANN));
        assertThat(fillConnection(ANN)).isEqualTo(MAX / 2);

        peerBytes = MAX;
        assertThat(fillSmallConnections(i -> ANN)).isEqualTo(RESERVE / 8);
    }

    @Test
    void shouldCountTheSubscriptionsOfOtherNodes() {
        peerBytes = MAX * 2 / 3;
        assertThat(fillConnection(ANN)).isEqualTo(MAX / 6);
    }

    @Test
    void shouldKeepTheReserveWhenAUserFillsItsShareOnAllNodes() {
        fillConnection(ANN);
        fillSmallConnections(i -> ANN);
        peerBytes = MAX;

        assertThat(fillConnection(BOB)).isEqualTo(SMALL);
        assertThat(fillSmallConnections(i -> Owner.of("SHOP", "user" + i, i)))
                .isEqualTo(RESERVE / 2 - RESERVE / 8 - SMALL);
        assertThat(fillSmallConnections(i -> Owner.of("NEWS", "user" + i, i))).isEqualTo(RESERVE / 2);
        assertThat(fillConnection(Owner.of("THIRD", "user", 0))).isZero();
    }

    @Test
    void shouldLogASubscriptionThatEndsBecauseOfNewImports() {
        StringWriter lines = new StringWriter();
        Appender appender =
                WriterAppender.newBuilder().setName("lines").setTarget(lines).build();
        Logger logger = (Logger) LogManager.getRootLogger();
        appender.start();
        logger.addAppender(appender);
        try (EmbeddedClient client = new EmbeddedClient(new Accounts(), Authenticator.OPEN)) {
            client.write("CONNECT {}\r\nSUB from.> 1\r\n");
            exhaust(client.gateway().clientMemory());

            client.gateway().change(Account.GLOBAL, new AccountLimitsAndImports(Limits.NONE, List.of(NEWS)));

            assertThat(client.read()).contains(SubscriptionTable.TOO_MANY);
        } finally {
            logger.removeAppender(appender);
        }
        assertThat(lines.toString()).containsPattern("cid:\\d+ .* Subject \"from.>\" was unsubscribed");
    }

    private static void exhaust(ClientMemoryQuota memory) {
        int accounts = 0;
        for (long bytes = 1L << 40; bytes > 0; bytes /= 2) {
            while (memory.tryTake(Owner.of("A" + accounts, "user", 0), bytes, 0)) {
                accounts++;
            }
        }
    }

    @Test
    void shouldChargeEachToken() {
        try (EmbeddedClient client = new EmbeddedClient(new Accounts(), Authenticator.OPEN)) {
            client.write("SUB " + "a.".repeat(255) + "a 1\r\n");

            assertThat(client.gateway().clientMemory().takenBytes()).isGreaterThan(256 * 112);
        }
    }

    /** The router has a subscription in the other account as well. */
    @Test
    void shouldCountSubscriptionsToImportedMessagesTwice() {
        GatewayContext gateway = new GatewayContext(
                new Accounts(), ConnectionLimits.defaults(), 10, 0, () -> false, () -> true, () -> 0);
        ClientPortSettings port = gateway.newPort(
                ConnectionType.STANDARD,
                new ServerInfo("N", "n", "2", "", 1, 1_000, "", List.of(), false, ServerInfo.Requirements.NONE, null));
        EmbeddedChannel socket = new EmbeddedChannel(new NatsSocketHandler(gateway, port, UpgradeClientInfo.UNKNOWN));
        ClientMemoryQuota shared = gateway.clientMemory();

        say(socket, "SUB from.> 1\r\nSUB orders 2\r\n");
        long before = shared.takenBytes();
        gateway.change(Account.GLOBAL, new AccountLimitsAndImports(Limits.NONE, List.of(NEWS)));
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

    @Test
    void shouldChargeAConnectionOnceUntilItEnds() {
        EmbeddedClient client = new EmbeddedClient(new Accounts(), Authenticator.OPEN);
        try (client) {
            client.write("CONNECT {}\r\nCONNECT {}\r\n");

            assertThat(client.gateway().connectionMemory().takenBytes())
                    .isEqualTo(ConnectionHeapCost.of(client.port()));
        }
        assertThat(client.gateway().connectionMemory().takenBytes()).isZero();
    }

    @Test
    void shouldChargeAConnectionToTheMemoryForSubscriptionsWhenItsOwnIsUsedUp() {
        EmbeddedClient client = new EmbeddedClient(new Accounts(), Authenticator.OPEN);
        try (client) {
            exhaust(client.gateway().connectionMemory());

            client.write("CONNECT {}\r\n");

            assertThat(client.gateway().clientMemory().takenBytes()).isEqualTo(ConnectionHeapCost.of(client.port()));
        }
        assertThat(client.gateway().clientMemory().takenBytes()).isZero();
    }

    @Test
    void shouldChargeAnInflaterWhereClientsMayCompress() {
        try (EmbeddedClient client = new EmbeddedClient(new Accounts(), Authenticator.OPEN)) {
            client.port().allowCompression(true);

            client.write("CONNECT {}\r\n");

            assertThat(client.gateway().connectionMemory().takenBytes())
                    .isEqualTo(ConnectionHeapCost.PLAIN_BYTES + ConnectionHeapCost.INFLATER_BYTES);
        }
    }

    @ParameterizedTest
    @CsvSource({"10000, false", "4000, true"})
    void shouldFitTheStreamingClientsOfOneUserIntoAHeapOfOneGigabyte(int clients, boolean isTls) {
        long heap = 1L << 30;
        ClientMemoryQuota connections =
                new ClientMemoryQuota(new MemoryPlan(heap).bytes(MemoryPool.CONNECTIONS), () -> 0);
        ClientMemoryQuota shared = new ClientMemoryQuota(heap / MemoryPool.SUBSCRIPTIONS.divisor(), () -> 0);
        long connection = ConnectionHeapCost.PLAIN_BYTES + (isTls ? ConnectionHeapCost.TLS_BYTES : 0L);
        long inboxes = 5 * SubscriptionHeapCost.local(Subject.of("_INBOX." + "x".repeat(22)), null, Subject.of("1"));

        int admitted = 0;
        while ((connections.tryTake(ANN, connection, 0) || shared.tryTake(ANN, connection, 0))
                && shared.tryTake(ANN, inboxes, 0)) {
            admitted++;
        }

        assertThat(admitted).isGreaterThanOrEqualTo(clients);
    }

    @Test
    void shouldRefuseAConnectionBeyondItsShare() {
        try (EmbeddedClient client = new EmbeddedClient(new Accounts(), Authenticator.OPEN)) {
            exhaust(client.gateway().connectionMemory());
            exhaust(client.gateway().clientMemory());

            client.write("CONNECT {}\r\nPING\r\n");

            assertThat(client.read()).isEqualTo("-ERR 'maximum connections exceeded'\r\n");
        }
    }

    @Test
    void shouldChargeOpenAnswersAndPermissionDecisionsUntilTheConnectionEnds() {
        Permissions responder = new Permissions(SubjectRules.NONE, SubjectRules.ALL, 1, -1);
        User ann = new User("ann", null, null, responder, Set.of());
        Accounts accounts = new Accounts();
        ClientMemoryQuota evictable = accounts.global().evictableMemory();
        try (EmbeddedClient client = new EmbeddedClient(accounts, new Authenticator(List.of(ann), "ann", 2_000))) {
            client.write("CONNECT {}\r\nSUB requests 1\r\n");
            for (int i = 0; i < 20; i++) {
                Subject reply = Subject.of(i + "r".repeat(400));
                accounts.global()
                        .router()
                        .publish(new Message(
                                Subject.of("requests"),
                                reply,
                                0,
                                Unpooled.EMPTY_BUFFER,
                                null,
                                PublishingClient.remote("bob")));
                client.write("PUB " + i + "d".repeat(400) + " 0\r\n\r\n");
            }

            assertThat(evictable.takenBytes()).isGreaterThan(2 * 20 * 400);
        }
        assertThat(evictable.takenBytes()).isZero();
    }
}
