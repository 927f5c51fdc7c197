package io.stanchion.node.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.limit.LimitCounters;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.SubscribeProto;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProposalQueueTest {
    private static final long SECOND = 1_000_000_000L;
    private static final long NOW = 0;

    /** The clients of these tests share no flows with this factor. */
    private final ProposalQueue queue = new ProposalQueue(0x9E3779B9, new LimitCounters());

    private static ProposalItem subscribe(long queuedNanos) {
        CommandProto command = CommandProto.newBuilder()
                .setSubscribe(SubscribeProto.newBuilder().setClientId("bulk"))
                .build();
        return new ProposalItem.Command("", command, false, queuedNanos, reply -> {});
    }

    private ProposalItem publish(String client, long queuedNanos) {
        return publish(client, 1, queuedNanos);
    }

    private ProposalItem publish(String client, int length, long queuedNanos) {
        ProposalItem item =
                new ProposalItem.Publish(new TestPublication("orders", client, "x".repeat(length)), queuedNanos);
        queue.add(item);
        return item;
    }

    private ProposalItem command(CommandProto command) {
        ProposalItem item = new ProposalItem.Command("", command, false, 0, reply -> {});
        queue.add(item);
        return item;
    }

    private List<ProposalItem> takeAll() {
        return takeAll(queue);
    }

    static List<ProposalItem> takeAll(ProposalQueue queue) {
        List<ProposalItem> taken = new ArrayList<>();
        for (ProposalItem next = queue.peek(); next != null; next = queue.peek()) {
            queue.remove(NOW);
            taken.add(next);
        }
        return taken;
    }

    @Test
    void shouldKeepTheOrderOfEachPublisherWithTheBeginAndEndOfItsSession() {
        ProposalItem open = command(Commands.openSession("me"));
        ProposalItem first = publish("me", 0);
        ProposalItem second = publish("me", 0);
        ProposalItem close = command(Commands.closeSession("me"));
        ProposalItem openAgain = command(Commands.openSession("me"));

        assertThat(takeAll()).containsExactly(open, first, second, close, openAgain);
        assertThat(queue.isEmpty()).isTrue();
        assertThat(queue.urgent()).isZero();
    }

    @Test
    void shouldNotLetAPublisherWaitBehindAllThatAnotherHasSent() {
        for (int i = 0; i < 10_000; i++) {
            publish("bulk", 0);
        }
        ProposalItem lone = publish("lone", 0);

        assertThat(takeAll().indexOf(lone)).isLessThan(100);
    }

    @Test
    void shouldCountATurnInBytesToo() {
        for (int i = 0; i < 10; i++) {
            publish("bulk", 100_000, 0);
        }
        ProposalItem lone = publish("lone", 0);

        assertThat(takeAll().indexOf(lone)).isEqualTo(1);
    }

    @Test
    void shouldLetConnectsAndSmallMessagesPassARoundOfLargeMessages() {
        for (int i = 0; i < 100; i++) {
            publish("bulk" + i, 100_000, 0);
        }
        ProposalItem open = command(Commands.openSession("new"));
        ProposalItem lone = publish("lone", 0);

        assertThat(takeAll().subList(1, 3)).containsExactly(open, lone);
    }

    @Test
    void shouldShareTheBytesBetweenLargeAndSmallMessages() {
        for (int i = 0; i < 100; i++) {
            publish("small", 1_000, 0);
        }
        publish("large", 10_000, 0);
        ProposalItem second = publish("large", 10_000, 0);

        assertThat(takeAll().indexOf(second)).isBetween(10, 12);
    }

    @Test
    void shouldKeepTheOrderOfAPublisherWithLargeAndSmallMessages() {
        ProposalItem overdue = publish("me", -30 * SECOND);
        ProposalItem large = publish("me", 100_000, 0);
        ProposalItem small = publish("me", 0);
        ProposalItem close = command(Commands.closeSession("me"));

        assertThat(queue.takeOlderThan(25 * SECOND, NOW)).isSameAs(overdue);
        assertThat(queue.peekSmall()).isNull();
        assertThat(takeAll()).containsExactly(large, small, close);
        assertThat(queue.bytes()).isZero();
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void shouldKeepTheOrderOfEachSessionWhileItsFlowChangesLanes(long seed) {
        SplittableRandom random = new SplittableRandom(seed);
        List<ProposalItem> queued = new ArrayList<>();
        for (long now = 0; now < 5_000 || !queued.isEmpty(); now++) {
            if (now < 5_000 && random.nextBoolean()) {
                queued.add(addAny(random, now));
                continue;
            }
            ProposalItem next = random.nextBoolean() ? queue.peek() : queue.peekSmall();
            if (next != null) {
                queue.remove(now);
                assertOvertakesNothingOfItsSession(next, queued);
                queued.remove(next);
            }
            ProposalItem overdue = queue.takeOlderThan(100, now);
            queued.remove(overdue);
            assertThat(queue.bytes())
                    .isEqualTo(queued.stream().mapToLong(ProposalItem::bytes).sum());
            assertThat(queue.isEmpty()).isEqualTo(queued.isEmpty());
        }
    }

    private ProposalItem addAny(SplittableRandom random, long now) {
        String client = "client" + random.nextInt(4);
        int kind = random.nextInt(6);
        if (kind < 4) {
            return publish(client, kind < 2 ? 1 : ProposalItem.SMALL_BYTES_MAX, now);
        }
        ProposalItem item = kind == 4
                ? subscribe(now)
                : new ProposalItem.Command("", Commands.closeSession(client), false, now, reply -> {});
        queue.add(item);
        return item;
    }

    /** The end of a session also follows all earlier commands that belong to no publisher. */
    private static void assertOvertakesNothingOfItsSession(ProposalItem taken, List<ProposalItem> queued) {
        assertThat(queued.subList(0, queued.indexOf(taken)))
                .noneMatch(earlier -> Objects.equals(earlier.publisher(), taken.publisher())
                        || (earlier.publisher() == null && taken instanceof ProposalItem.Command));
    }

    @Test
    void shouldGiveEachOfSeveralLargePublishersTheSameShare() {
        for (String client : List.of("a", "b", "c")) {
            for (int i = 0; i < 1_000; i++) {
                publish(client, 0);
            }
        }

        assertThat(takeAll().subList(0, 960))
                .extracting(ProposalItem::publisher)
                .satisfies(names -> {
                    for (String client : List.of("a", "b", "c")) {
                        assertThat(names).filteredOn(client::equals).hasSize(320);
                    }
                });
    }

    @Test
    void shouldGiveAPublisherThatHasWaitedForSecondsALongerTurn() {
        for (int i = 0; i < 1_000; i++) {
            publish("old", NOW - 9 * SECOND);
            publish("new", NOW);
        }

        assertThat(takeAll().subList(0, 1_000))
                .extracting(ProposalItem::publisher)
                .filteredOn("old"::equals)
                .hasSizeGreaterThan(800);
    }

    @Test
    void shouldNotLetTheEndOfASessionPassEarlierCommands() {
        publish("other", 0);
        List<ProposalItem> acks = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            acks.add(command(CommandProto.getDefaultInstance()));
        }
        ProposalItem close = command(Commands.closeSession("me"));

        List<ProposalItem> taken = takeAll();
        assertThat(taken.subList(0, taken.indexOf(close))).containsAll(acks);
    }

    @Test
    void shouldLetOtherCommandsPassAllMessages() {
        ProposalItem published = publish("bulk", 0);
        ProposalItem subscribe = subscribe(0);
        queue.add(subscribe);

        assertThat(takeAll()).containsExactly(subscribe, published);
    }

    @Test
    void shouldGiveNobodyTheTurnOfCommands() {
        ProposalItem published = publish("bulk", 0);
        ProposalItem nameless = publish("", 0);

        assertThat(takeAll()).containsExactly(published, nameless);
    }

    @Test
    void shouldNotLetManyCommandsHoldUpAllMessages() {
        ProposalItem published = publish("me", 0);
        for (int i = 0; i < 10_000; i++) {
            queue.add(subscribe(0));
        }

        assertThat(takeAll().indexOf(published)).isLessThan(100);
    }

    @Test
    void shouldLetAnItemThatCanWaitDoSoForItsDelayOnly() {
        queue.add(new ProposalItem.Command("", CommandProto.getDefaultInstance(), true, SECOND, reply -> {}));
        assertThat(queue.isDue(SECOND + ProposalQueue.DELAY_NANOS - 1)).isFalse();
        assertThat(queue.isDue(SECOND + ProposalQueue.DELAY_NANOS)).isTrue();
        publish("me", SECOND);
        assertThat(queue.isDue(SECOND)).isTrue();
    }

    @Test
    void shouldTakeOnlyItemsThatHaveWaitedLongEnough() {
        ProposalItem first = publish("me", 0);
        ProposalItem second = publish("me", 10 * SECOND);
        ProposalItem other = publish("you", 5 * SECOND);

        assertThat(queue.takeOlderThan(25 * SECOND, 25 * SECOND - 1)).isNull();
        assertThat(queue.takeOlderThan(25 * SECOND, 25 * SECOND)).isSameAs(first);
        assertThat(queue.takeOlderThan(25 * SECOND, 25 * SECOND)).isNull();
        assertThat(queue.takeOlderThan(25 * SECOND, 30 * SECOND)).isSameAs(other);
        assertThat(queue.takeOlderThan(25 * SECOND, 35 * SECOND)).isSameAs(second);
        assertThat(queue.isEmpty()).isTrue();
    }
}
