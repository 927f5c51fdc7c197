package io.stanchion.raftsm.command;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.stanchion.proto.Login;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.ConsumerProgress;
import io.stanchion.proto.command.MemberProgress;
import io.stanchion.proto.record.SessionRecord;
import io.stanchion.raftsm.MemoryStore;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.Channel;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.ReplicaEvent.DigestReported;
import io.stanchion.raftsm.model.ReplicaEvent.DigestTaken;
import io.stanchion.raftsm.model.StartPosition;
import io.stanchion.raftsm.model.SubscriptionOptions;
import io.stanchion.raftsm.model.limits.ChannelLimits;
import io.stanchion.raftsm.model.row.Digest;
import java.util.List;
import org.junit.jupiter.api.Test;

class DigestTest {
    private static final List<String> MEMBERS = List.of("a", "b", "c");
    private static final CompareDigests COMPARE = new CompareDigests(Digest.VERSION, MEMBERS, false);
    private static final CompareDigests BEGIN = new CompareDigests(Digest.VERSION, MEMBERS, true);

    private final MemoryStore store = new MemoryStore();
    private MachineState state = store.restore();
    private long index;

    private void apply(Command... commands) {
        index++;
        Batch.Builder batch = Batch.newBuilder()
                .setGateway("a")
                .setIncarnation(1)
                .setNumber(index)
                .setTimeNanos(index * 1_000);
        for (Command command : commands) {
            batch.addCommands(Commands.encode(command));
        }
        BatchApplier.apply(1, index, batch.build(), state);
    }

    private void applyALife() {
        apply(new BeginTerm(0));
        apply(new OpenSession(
                SessionRecord.newBuilder()
                        .setClientId("me")
                        .setHeartbeatInbox("hb")
                        .build(),
                0));
        apply(new Subscribe(
                "me", "orders", "", "d", new SubscriptionOptions("in", "ack", 2, 30), new StartPosition(4, 0, 0), ""));
        apply(new StartDelivery(1, ""));
        apply(publish("one"), publish("two"));
        apply(new ReportProgress(
                1,
                List.of(ConsumerProgress.newBuilder()
                        .setConsumer(1)
                        .setLastSent(2)
                        .setReservedSequence(100)
                        .addMembers(MemberProgress.newBuilder()
                                .setSubscription(1)
                                .addAllPending(List.of(2L, 0L, 30L, 0L, 1L, 0L)))
                        .build()),
                0));
    }

    private static ChannelAppend publish(String text) {
        ByteString record = ByteString.copyFromUtf8((char) text.length() + text);
        return new ChannelAppend(
                "orders",
                List.of(new ChannelAppend.Publisher(ByteString.EMPTY, "me", 1, false, Login.ANONYMOUS, 0, 0, 0)),
                record);
    }

    private Digest digest() {
        return state.comparison().digest();
    }

    /** If this fails, what a row holds or how it is counted is different now: raise {@link Digest#VERSION}, and write the new digest here. */
    @Test
    void shouldBeTheSameForTheSameStateInAllBuildsOfAVersion() {
        applyALife();

        assertThat(digest().toString()).isEqualTo("5.0.81a3455628149433");
    }

    @Test
    void shouldGoOnAfterARestartAsIfThereWasNone() {
        applyALife();
        Digest before = digest();
        store.write(state.drainChanges());
        state = store.restore();

        assertThat(digest()).isEqualTo(before).isEqualTo(state.digest());
        apply(publish("three"));
        assertThat(digest()).isNotEqualTo(before).isEqualTo(state.digest());
    }

    @Test
    void shouldNotForgetMessagesThatAreTrimmed() {
        applyALife();
        Channel channel = state.channels().iterator().next();
        channel.limit(new ChannelLimits(0, 1, 0, 0, 0));
        apply(publish("three"));
        Digest trimmed = digest();

        DigestTest other = new DigestTest();
        other.applyALife();
        other.state.channels().iterator().next().limit(new ChannelLimits(0, 1, 0, 0, 0));
        other.apply(publish("thref"));

        assertThat(trimmed.differences(other.digest())).containsExactly("channels");
    }

    @Test
    void shouldTellAMessageThatDiffersByOneBit() {
        applyALife();
        apply(publish("a"), publish("b"));
        DigestTest other = new DigestTest();
        other.applyALife();
        other.apply(publish("a"), publish("c"));

        assertThat(digest().differences(other.digest())).containsExactly("channels");
    }

    @Test
    void shouldTellAPendingMessageThatIsMissing() {
        applyALife();
        DigestTest other = new DigestTest();
        other.applyALife();
        other.state.subscription(1).pending().settle(SequenceRanges.of(2, 2), () -> true);

        assertThat(digest().differences(other.digest())).containsExactly("subscriptions");
    }

    @Test
    void shouldBeTakenAtTheEntryThatAsksForIt() {
        applyALife();
        apply(BEGIN);
        long round = index;
        Digest begun = digest();
        apply(publish("three"));

        assertThat(state.comparison().drain()).singleElement().satisfies(seen -> {
            DigestTaken taken = (DigestTaken) seen;
            assertThat(taken.round()).isEqualTo(round);
            assertThat(taken.members()).isEqualTo(MEMBERS);
            assertThat(taken.digest().since()).isEqualTo(round);
            assertThat(taken.digest().differences(begun)).doesNotContain("channels", "subscriptions");
            assertThat(taken.changes()).isLessThan(state.comparison().changes());
        });
    }

    @Test
    void shouldTakeOneDigestPerEntry() {
        apply(BEGIN);
        apply(COMPARE, new BeginTerm(0), COMPARE);

        assertThat(state.comparison().drain()).hasSize(2);
    }

    @Test
    void shouldPassReportsOn() {
        Digest digest = new Digest(1, 7, List.of(1L, -2L));
        apply(new ReportDigest(7, "b", digest));

        assertThat(state.comparison().drain()).containsExactly(new DigestReported(7, "b", digest));
        assertThat(state.comparison().changes()).isZero();
    }

    @Test
    void shouldMakeReplicasThatBeganAtDifferentPointsEqual() {
        applyALife();
        DigestTest upgradedLater = new DigestTest();
        upgradedLater.applyALife();
        upgradedLater.state.channels().forEach(channel -> channel.messages().beginChain());
        assertThat(digest()).isNotEqualTo(upgradedLater.digest());
        assertThat(digest().isComparableTo(upgradedLater.digest())).isFalse();

        apply(BEGIN);
        upgradedLater.apply(BEGIN);

        assertThat(digest()).isEqualTo(upgradedLater.digest());
        assertThat(digest().isComparableTo(upgradedLater.digest())).isTrue();
    }

    @Test
    void shouldStayOutOfWhatItDoesNotKnowUntilAllBeginAnew() {
        applyALife();
        apply(BEGIN);
        state.comparison().drain();
        apply(new CompareDigests(Digest.VERSION + 1, MEMBERS, true));

        assertThat(state.comparison().drain()).isEmpty();
        assertThat(digest().since()).isZero();
        apply(BEGIN);
        assertThat(digest().since()).isEqualTo(index);
    }
}
