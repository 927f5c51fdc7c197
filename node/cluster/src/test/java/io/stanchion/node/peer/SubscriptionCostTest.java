package io.stanchion.node.peer;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import io.stanchion.gateway.connection.ClientPortSettings;
import io.stanchion.gateway.connection.ConnectionLimits;
import io.stanchion.gateway.connection.GatewayContext;
import io.stanchion.gateway.connection.NatsSocketHandler;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.core.account.Accounts;
import io.stanchion.gateway.core.router.SubscriptionHeapCost;
import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.websocket.UpgradeClientInfo;
import io.stanchion.gateway.wire.ServerInfo;
import io.stanchion.proto.Login;
import io.stanchion.proto.peer.Interest;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.UsedHeap;
import java.lang.ref.Reference;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Compares what a subscription is charged with the heap that it takes, on the node of its client and on another one. */
@InSuite(Suite.RESOURCES)
class SubscriptionCostTest {
    private static final long CHARGE_BYTES = 24 << 20;

    private final Accounts here = new Accounts();
    private final Accounts there = new Accounts();
    private final AnnouncedInterest announced = new AnnouncedInterest();

    @ParameterizedTest
    @CsvSource({
        "1, 8, 0, 8",
        "3, 8, 8, 8",
        "256, 1, 0, 8",
        "256, 9, 8, 8",
        "2, 3000, 0, 8",
        "1, 8, 3000, 8",
        "1, 8, 0, 3000"
    })
    void shouldChargeAtLeastTheMeasuredHeapAndAtMostTwiceAsMuch(
            int tokens, int tokenLength, int groupLength, int sidLength) throws Exception {
        String tail = ("." + "t".repeat(tokenLength)).repeat(tokens - 1);
        String group = "g".repeat(groupLength);
        String sidTail = "s".repeat(sidLength - 8);
        long each = SubscriptionHeapCost.local(
                Subject.of(name(0) + tail), group.isEmpty() ? null : Subject.of(group), Subject.of(name(0) + sidTail));
        int count = (int) (CHARGE_BYTES / each);
        EmbeddedChannel client = connect();

        try (AutoCloseable ignored = here.global().router().listen(announced.in(Account.GLOBAL, System::nanoTime))) {
            long empty = UsedHeap.bytes();
            for (int i = 0; i < count; i++) {
                send(client, "SUB " + name(i) + tail + " " + group + " " + name(i) + sidTail);
            }
            long subscribed = UsedHeap.bytes();
            announced.all().forEach(this::tellOtherNode);
            long told = UsedHeap.bytes();

            assertThat(announced.all()).hasSize(count);
            assertThat(count * each).as("local charge").isBetween(subscribed - empty, 2 * (subscribed - empty));
            assertThat(there.peerInterestBytes())
                    .as("remote charge")
                    .isBetween(told - subscribed, 2 * (told - subscribed));
        } finally {
            Reference.reachabilityFence(this);
            client.finishAndReleaseAll();
        }
    }

    private static String name(int number) {
        return Integer.toString(10_000_000 + number);
    }

    private EmbeddedChannel connect() {
        GatewayContext gateway =
                new GatewayContext(here, ConnectionLimits.defaults(), 1, 0, () -> false, () -> true, () -> 0);
        ClientPortSettings port = gateway.newPort(
                ConnectionType.STANDARD,
                new ServerInfo("N", "n", "2", "", 1, 1_000, "", List.of(), false, ServerInfo.Requirements.NONE, null));
        EmbeddedChannel client = new EmbeddedChannel(new NatsSocketHandler(gateway, port, UpgradeClientInfo.UNKNOWN));
        send(client, "CONNECT {\"verbose\":false}");
        return client;
    }

    private static void send(EmbeddedChannel client, String line) {
        client.writeInbound(Unpooled.copiedBuffer(line + "\r\n", StandardCharsets.US_ASCII));
    }

    /** The router never uses the link, because nobody publishes. */
    private void tellOtherNode(Interest interest) {
        there.global()
                .router()
                .onPeerInterest(
                        new AccountScopedPeer(null, Account.GLOBAL),
                        OutboundMeshStream.subject(interest.getPattern()),
                        OutboundMeshStream.subjectOrNull(interest.getQueueGroup()),
                        Login.of(interest.getUser(), interest.getRestricted()),
                        interest.getCount());
    }
}
