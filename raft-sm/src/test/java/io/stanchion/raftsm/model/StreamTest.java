package io.stanchion.raftsm.model;

import static io.stanchion.raftsm.StreamCommands.ACCOUNT;
import static io.stanchion.raftsm.StreamCommands.NAME;
import static io.stanchion.raftsm.StreamCommands.TICK;
import static io.stanchion.raftsm.StreamCommands.config;
import static io.stanchion.raftsm.StreamCommands.update;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.proto.AccountLimits;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.command.Batch;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.ConfigureProto;
import io.stanchion.proto.command.JetStreamAccountLimits;
import io.stanchion.proto.command.JetStreamSettings;
import io.stanchion.proto.command.SettingsProto;
import io.stanchion.proto.jetstream.AccountUsage;
import io.stanchion.proto.jetstream.ConsumerCommandReply;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.PutConsumerProto;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamInfo;
import io.stanchion.proto.jetstream.StreamSource;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.PurgeProto;
import io.stanchion.proto.stream.ScheduleAdvance;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.raftsm.MemoryStore;
import io.stanchion.raftsm.StreamCommands;
import io.stanchion.raftsm.StreamCommands.Message;
import io.stanchion.raftsm.StreamLog;
import io.stanchion.raftsm.budget.MemoryCost;
import io.stanchion.raftsm.command.BatchApplier;
import io.stanchion.raftsm.delivery.jetstream.ScanRequest;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.model.row.ChangeSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the property test does not reach: rules of configurations, limits of accounts, and work that takes several entries. */
class StreamTest {
    private static final int MANY = 3_000;
    private static final long SECOND = 1_000_000_000L;

    private final MemoryStore store = new MemoryStore();
    private MachineState state = store.restore();
    private long index;
    private long nowNanos = 1;
    private List<Effect> effects = List.of();
    private int indexWrites;

    private StreamReply apply(CommandProto command) {
        Batch entry = StreamCommands.entry(++index, nowNanos, command);
        assertThat(BatchApplier.check(entry)).isEmpty();
        BatchApplier.Result result = BatchApplier.apply(1, index, entry, state);
        effects = result.effects();
        ChangeSet changes = state.drainChanges();
        indexWrites = changes.index().rows().size();
        store.write(changes);
        return StreamCommands.replyOf(result).getStream();
    }

    private String errorOf(CommandProto command) {
        StreamReply reply = apply(command);
        if (reply.getExceptionsCount() > 0) {
            return JetStreamError.of(reply.getExceptions(0).getError()).name();
        }
        return reply.hasError() ? JetStreamError.of(reply.getError()).name() : "";
    }

    private static CommandProto publish(int count, IntFunction<String> subjects) {
        return StreamCommands.publish(IntStream.range(0, count)
                .mapToObj(i -> Message.of(subjects.apply(i), "0123456789"))
                .toList());
    }

    private static CommandProto publish(String subject, PublishConditions.Builder conditions) {
        return StreamCommands.publish(List.of(Message.of(subject, "").with(conditions)));
    }

    private Stream stream() {
        return Objects.requireNonNull(state.streams().get(ACCOUNT, NAME));
    }

    /** Restarts before each tick, so the unfinished work must be in the rows. */
    private int tickUntilFinished() {
        int ticks = 0;
        for (; effects.contains(new Effect.TrimUnfinished()); ticks++) {
            state = store.restore();
            apply(TICK);
        }
        return ticks;
    }

    private void limitAccount(JetStreamAccountLimits.Builder limits) {
        configure(JetStreamSettings.newBuilder().addAccounts(limits.setAccount(ACCOUNT)));
    }

    private void configure(JetStreamSettings.Builder settings) {
        apply(CommandProto.newBuilder()
                .setConfigure(ConfigureProto.newBuilder()
                        .setSettings(SettingsProto.newBuilder().setJetstream(settings.setEnabled(true))))
                .build());
    }

    @Test
    void shouldWriteThreeRowsOfTheIndexForABulkRun() {
        apply(StreamCommands.create(config()));
        apply(publish(4_000, i -> "s.a"));

        assertThat(indexWrites).isEqualTo(3);
        assertThat(stream().content().bytes()).isEqualTo(4_000 * 43);
        assertThat(state.channels()).isEmpty();
    }

    private static Message withHeader(String subject, String header) {
        return new Message(subject, "NATS/1.0\r\n" + header + "\r\n\r\n", "", PublishConditions.getDefaultInstance());
    }

    private static StreamConfig.Builder withMarkers() {
        return config().setAllowMsgTtl(true).setSubjectDeleteMarkerTtlNanos(SECOND);
    }

    @Test
    void shouldExpireManyMessagesInStepsWithOneMarkerEach() {
        apply(StreamCommands.create(withMarkers().setMaxMsgSize(30)));
        assertThat(effects).as("a stream without timers needs no ticks").isEmpty();
        apply(StreamCommands.publish(IntStream.range(0, MANY)
                .mapToObj(i -> withHeader("s." + i, "Nats-TTL: 1"))
                .toList()));
        assertThat(effects).contains(new Effect.MessagesExpire(), new Effect.MessageExpiresAt(1 + SECOND));

        nowNanos += SECOND;
        apply(TICK);
        assertThat(tickUntilFinished()).isBetween(2, 30);
        assertThat(stream().content().first()).isEqualTo(MANY + 1);
        assertThat(stream().content().messages()).isEqualTo(MANY);

        nowNanos += SECOND;
        apply(TICK);
        tickUntilFinished();
        assertThat(stream().content().last()).isEqualTo(2 * MANY);
        assertThat(store.indexRows()).isZero();
    }

    @Test
    void shouldNotEvictAMessageForAMarkerIfNewMessagesAreDiscarded() {
        apply(StreamCommands.create(withMarkers().setMaxBytes(120).setDiscard(StreamConfig.Discard.NEW)));
        apply(StreamCommands.publish(List.of(Message.of("s.a", ""), withHeader("s.b", "Nats-TTL: 1"))));

        nowNanos += SECOND;
        apply(TICK);

        assertThat(stream().content().first()).isEqualTo(1);
        assertThat(stream().content().messages()).isEqualTo(1);
    }

    @Test
    void shouldLetAScheduleWaitForRoomUnlessItsMessageReplacesIt() {
        limitAccount(AccountLimits.UNLIMITED.toBuilder().setMaxStorage(110));
        apply(StreamCommands.create(config().setAllowMsgSchedules(true)));
        apply(StreamCommands.publish(List.of(withHeader("s.a", "Nats-Schedule: @hourly"))));
        long id = stream().channel().id();
        ScheduleAdvance once = ScheduleAdvance.newBuilder()
                .setSequence(1)
                .setDueNanos(nowNanos)
                .setFires(true)
                .build();
        List<Message> fired = List.of(withHeader("s.b", "Nats-Scheduler: s.a\r\nNats-Schedule-Next: purge"));

        assertThat(errorOf(StreamCommands.advance(
                        id, List.of(once.toBuilder().setNextNanos(SECOND).build()), fired)))
                .isEqualTo("ACCOUNT_RESOURCES_EXCEEDED");
        assertThat(errorOf(StreamCommands.advance(id, List.of(once), fired))).isEmpty();
        assertThat(stream().content().first()).isEqualTo(2);
    }

    @Test
    void shouldReadTheStoreOnceForANewIdAndKeepTheSubjectsCached() {
        apply(StreamCommands.create(config().setDuplicateWindowNanos(100)));
        apply(publish(MANY, i -> "s." + i));
        int readsBefore = store.indexReads();
        int moreIdsThanTheCacheHolds = 50_000;

        apply(StreamCommands.publish(IntStream.range(0, moreIdsThanTheCacheHolds)
                .mapToObj(i -> PublishConditions.newBuilder().setMessageId(StreamCommands.utf8("id" + i)))
                .map(Message.of("s.0", "")::with)
                .toList()));
        apply(publish(MANY, i -> "s." + i));

        // The first ID has no generation to search. Six zones begin.
        assertThat(store.indexReads() - readsBefore).isEqualTo(moreIdsThanTheCacheHolds - 1 + 6);
    }

    @Test
    void shouldApplyTheRulesForCreatingAndUpdating() {
        assertThat(errorOf(update(config()))).isEqualTo("STREAM_NOT_FOUND");
        assertThat(apply(StreamCommands.create(config())).getExisted()).isFalse();
        assertThat(apply(StreamCommands.create(config())).getExisted()).isTrue();
        assertThat(errorOf(StreamCommands.create(config().setMaxMsgs(5)))).isEqualTo("STREAM_NAME_IN_USE");
        assertThat(errorOf(StreamCommands.create(config().setName("T").setSubjects(0, "*.a"))))
                .isEqualTo("SUBJECTS_OVERLAP");
        assertThat(errorOf(StreamCommands.create(config().setName("T").setSubjects(0, "s"))))
                .isEmpty();
        assertThat(errorOf(update(config().setStorage(StreamConfig.Storage.MEMORY))))
                .isEqualTo("STORAGE_NOT_UPDATABLE");
        assertThat(errorOf(update(config().setRetention(StreamConfig.Retention.WORKQUEUE))))
                .isEqualTo("RETENTION_NOT_UPDATABLE");
        assertThat(errorOf(update(config().setSealed(true)))).isEmpty();
        assertThat(errorOf(publish(1, i -> "s.a"))).isEqualTo("STREAM_SEALED");
        assertThat(errorOf(update(config()))).isEqualTo("CANNOT_UNSEAL");
        assertThat(state.streams().drainEvents())
                .filteredOn(ReplicaEvent.StreamChanged.class::isInstance)
                .hasSize(3);
    }

    @Test
    void shouldEnforceTheLimitsOfTheAccount() {
        limitAccount(AccountLimits.UNLIMITED.toBuilder()
                .setMaxStorage(100)
                .setMaxMemory(0)
                .setMaxStreams(2));
        StreamConfig.Builder other = config().setName("T").setSubjects(0, "t");

        assertThat(errorOf(StreamCommands.create(config().setStorage(StreamConfig.Storage.MEMORY))))
                .isEqualTo("INSUFFICIENT_MEMORY");
        assertThat(errorOf(StreamCommands.create(other.setMaxBytes(60)))).isEmpty();
        assertThat(errorOf(StreamCommands.create(config().setMaxBytes(41)))).isEqualTo("INSUFFICIENT_STORAGE");
        assertThat(errorOf(StreamCommands.create(config()))).isEmpty();
        assertThat(errorOf(StreamCommands.create(other.setName("U").setSubjects(0, "u"))))
                .isEqualTo("TOO_MANY_STREAMS");
        assertThat(errorOf(publish(3, i -> "s.a"))).isEqualTo("ACCOUNT_RESOURCES_EXCEEDED");

        AccountUsage usage = store.restore().streams().usage(ACCOUNT);
        assertThat(usage.getStorage()).isEqualTo(86);
        assertThat(usage.getReservedStorage()).isEqualTo(60);
    }

    @Test
    void shouldEnforceTheLimitsOfEachTier() {
        limitAccount(AccountLimits.UNLIMITED.toBuilder()
                .addTiers(AccountLimits.UNLIMITED.toBuilder().setReplicas(1))
                .addTiers(AccountLimits.UNLIMITED.toBuilder()
                        .setReplicas(3)
                        .setMaxStorage(100)
                        .setMaxStreams(1)));
        StreamConfig.Builder other = config().setName("T").setSubjects(0, "t");

        assertThat(errorOf(StreamCommands.create(config().setNumReplicas(2)))).isEqualTo("NO_TIER");
        assertThat(errorOf(StreamCommands.create(config().setNumReplicas(3)))).isEmpty();
        assertThat(errorOf(StreamCommands.create(other.setNumReplicas(3)))).isEqualTo("TOO_MANY_STREAMS");
        assertThat(errorOf(StreamCommands.create(other.setNumReplicas(1).setMaxBytes(500))))
                .isEmpty();
        assertThat(errorOf(publish(3, i -> "s.a"))).isEqualTo("ACCOUNT_RESOURCES_EXCEEDED");
        assertThat(state.streams().usage(ACCOUNT).getTiersList())
                .extracting(AccountUsage::getStorage)
                .containsExactly(0L, 86L);

        assertThat(errorOf(update(config().setNumReplicas(1)))).isEmpty();
        assertThat(errorOf(publish(1, i -> "s.a"))).isEmpty();
        assertThat(errorOf(update(config().setNumReplicas(3)))).isEqualTo("INSUFFICIENT_STORAGE");
        assertThat(state.streams().usage(ACCOUNT))
                .isEqualTo(store.restore().streams().usage(ACCOUNT));
    }

    @Test
    void shouldPurgeManySubjectsInSeveralEntries() {
        apply(StreamCommands.create(config()));
        apply(publish(2 * MANY, i -> "s." + i % 2 + "." + i));
        PurgeProto.Builder purge = PurgeProto.newBuilder().setFilter("s.0.*").setKeep(10);

        StreamReply reply = apply(StreamCommands.purge(purge));
        assertThat(reply.hasResume()).isTrue();
        long purged = reply.getPurged();
        while (reply.hasResume()) {
            apply(publish(1, i -> "s.0.later"));
            reply = apply(StreamCommands.purge(purge.setResume(reply.getResume())));
            purged += reply.getPurged();
        }

        assertThat(purged).isEqualTo(MANY - 10);
    }

    @Test
    void shouldPurgeEverythingInOneEntryWithoutReadingTheIndex() {
        apply(StreamCommands.create(config()));
        apply(publish(MANY, i -> "s." + i));

        assertThat(apply(StreamCommands.purge(PurgeProto.newBuilder())).getPurged())
                .isEqualTo(MANY);
        assertThat(indexWrites).isZero();
        assertThat(store.indexRows()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"1, 5", "1, 2500", "200, 5"})
    void shouldNotCountPurgedMessagesAgainstALoweredLimitPerSubject(int subjects, int limit) {
        StreamConfig.Builder config =
                config().setDiscard(StreamConfig.Discard.NEW).setDiscardNewPerSubject(true);
        apply(StreamCommands.create(config.setMaxMsgsPerSubject(1_000_000)));
        while (stream().content().last() < 3 * Zone.SEQUENCES) {
            apply(publish(subjects == 1 ? 4 : subjects, i -> "s." + i % subjects));
        }
        long end = stream().content().last();
        for (int kept = 0; kept < limit - 2; kept++) {
            apply(publish(subjects, i -> "s." + i));
        }
        assertThat(apply(StreamCommands.purge(PurgeProto.newBuilder().setSequence(end + 1)))
                        .getPurged())
                .isEqualTo(end);
        apply(update(config.setMaxMsgsPerSubject(limit)));

        assertThat(errorOf(publish(2 * subjects, i -> "s." + i % subjects))).isEmpty();
        assertThat(errorOf(publish(1, i -> "s.0"))).isEqualTo("MAX_MESSAGES_PER_SUBJECT_EXCEEDED");

        apply(TICK);
        tickUntilFinished();
        assertThat(stream().content().messages()).isEqualTo((long) subjects * limit);
    }

    @Test
    void shouldAskToTryAgainWhileThePurgedAndTheStoredMessagesOfASubjectAreTooManyToCount() {
        int limit = 2_500;
        int purgedRuns = Zone.SEQUENCES;
        StreamConfig.Builder config =
                config().setDiscard(StreamConfig.Discard.NEW).setDiscardNewPerSubject(true);
        apply(StreamCommands.create(config.setMaxMsgsPerSubject(1_000_000)));
        for (int run = 0; run < purgedRuns + limit - 1; run++) {
            String other = "s." + run; // so that the zones cannot count a single subject
            apply(publish(2, i -> i == 0 ? "s.key" : other));
        }
        apply(StreamCommands.purge(PurgeProto.newBuilder().setSequence(2L * purgedRuns + 1)));
        apply(update(config.setMaxMsgsPerSubject(limit)));

        assertThat(errorOf(publish(1, i -> "s.key"))).isEqualTo("STORE_WORK_EXCEEDED");
        assertThat(stream().askingWork().isLeft())
                .as("work for interest retention and dead letters")
                .isTrue();

        apply(TICK);
        tickUntilFinished();
        assertThat(errorOf(publish(1, i -> "s.key"))).isEmpty();
        assertThat(errorOf(publish(1, i -> "s.key"))).isEqualTo("MAX_MESSAGES_PER_SUBJECT_EXCEEDED");
    }

    @Test
    void shouldLeaveTheRestOfALoweredLimitToTicks() {
        apply(StreamCommands.create(config()));
        apply(publish(3 * MANY, i -> "s." + i % MANY));

        apply(update(config().setMaxMsgsPerSubject(1)));

        assertThat(tickUntilFinished()).isPositive();
        assertThat(stream().content().messages()).isEqualTo(MANY);
        assertThat(stream().content().first()).isEqualTo(2 * MANY + 1);
    }

    @Test
    void shouldLeaveTheRestOfALargeRollupToTicks() {
        apply(StreamCommands.create(config()));
        apply(publish(1, i -> "s.other"));
        for (int run = 0; run < MANY; run++) {
            apply(publish(1, i -> "s.a"));
        }

        apply(publish("s.a", PublishConditions.newBuilder().setRollup(PublishConditions.Rollup.SUBJECT)));
        apply(publish(1, i -> "s.a"));

        assertThat(tickUntilFinished()).isPositive();
        assertThat(stream()
                        .content()
                        .matches(SubjectFilter.ALL, 1, Long.MAX_VALUE, MANY, WorkBudget.unlimited())
                        .ranges())
                .hasToString("1," + (MANY + 2) + ".." + (MANY + 3));
    }

    @Test
    void shouldFollowThePostingsOfASubjectThroughDeletesInAnyOrder() {
        apply(StreamCommands.create(config()));
        TreeSet<Long> expected = new TreeSet<>();
        for (int run = 0; run < 400; run++) {
            expected.add(apply(publish(2, i -> "s." + i)).getFirstSequence());
        }
        List<Long> order = new ArrayList<>(expected.tailSet(600L).stream()
                .sorted(Comparator.reverseOrder())
                .toList());
        List<Long> rest = new ArrayList<>(expected.headSet(600L));
        Collections.shuffle(rest, new Random(1));
        order.addAll(rest);
        SubjectFilter filter = SubjectFilter.of("s.0");

        for (long sequence : order) {
            apply(StreamCommands.deleteMessage(sequence));
            expected.remove(sequence);
            StreamContent content = stream().content();
            assertThat(content.lastOf(filter, WorkBudget.step())).isEqualTo(expected.isEmpty() ? 0 : expected.last());
            assertThat(content.matches(filter, 1, Long.MAX_VALUE, MANY, WorkBudget.unlimited())
                            .ranges()
                            .size())
                    .isEqualTo(expected.size());
        }
        assertThat(store.indexRows())
                .as("the runs, their zone, and the other subject with its pages")
                .isEqualTo(400 + 1 + 1 + 5);
    }

    @Test
    void shouldLeaveALaterStreamOfTheSameNameAlone() {
        apply(StreamCommands.create(config()));
        long formerId = stream().channel().id();
        apply(StreamCommands.delete());
        apply(StreamCommands.create(config()));
        apply(publish(2, i -> "s.a"));
        apply(StreamLog.put("C", ConsumerConfig.newBuilder().setDurableName("C")));

        for (CommandProto command : List.of(
                StreamLog.delete("C"),
                update(config().setMaxMsgs(1)),
                StreamCommands.purge(PurgeProto.newBuilder()),
                StreamCommands.delete())) {
            List<StreamInfo> before = infos();
            assertThat(errorOf(expecting(formerId, command))).isEqualTo(command.hasStream() ? "STREAM_NOT_FOUND" : "");
            assertThat(infos()).isEqualTo(before);
            apply(expecting(stream().channel().id(), command));
            assertThat(infos()).isNotEqualTo(before);
        }
    }

    private List<StreamInfo> infos() {
        return state.streams().all().stream().map(Stream::info).toList();
    }

    private static CommandProto expecting(long streamId, CommandProto command) {
        CommandProto.Builder builder = command.toBuilder();
        if (command.hasStream()) {
            builder.getStreamBuilder().setExpectedStreamId(streamId);
        } else {
            builder.getDeleteConsumerBuilder().setExpectedStreamId(streamId);
        }
        return builder.build();
    }

    @Test
    void shouldForgetMessageIdsAfterTheirWindowAndTellLongOnesApart() {
        apply(StreamCommands.create(config().setDuplicateWindowNanos(100).setMaxMsgs(1)));
        String prefix = "x".repeat(1_000);
        PublishConditions.Builder one = PublishConditions.newBuilder().setMessageId(StreamCommands.utf8(prefix + 1));
        apply(publish("s.a", one));
        assertThat(errorOf(
                        publish("s.a", PublishConditions.newBuilder().setMessageId(StreamCommands.utf8(prefix + 2)))))
                .isEmpty();
        assertThat(apply(publish("s.a", one)).getExceptions(0).getDuplicateOf()).isOne();

        nowNanos += TimeUnit.MINUTES.toNanos(1);
        apply(TICK);

        assertThat(store.indexRows()).as("the run, its zone and its subject").isEqualTo(3);
    }

    @Test
    void shouldExtendTheDuplicateWindowOnlyForIdsThatHaveNotExpired() {
        apply(StreamCommands.create(config().setDuplicateWindowNanos(100)));
        PublishConditions.Builder old = PublishConditions.newBuilder().setMessageId(StreamCommands.utf8("old"));
        PublishConditions.Builder recent = PublishConditions.newBuilder().setMessageId(StreamCommands.utf8("recent"));
        apply(publish("s.a", old));
        nowNanos += 1;
        apply(publish("s.a", recent));
        nowNanos += 99;
        apply(StreamCommands.update(config().setDuplicateWindowNanos(1_000)));
        nowNanos += 500;

        assertThat(apply(publish("s.a", recent)).getExceptions(0).getDuplicateOf())
                .isEqualTo(2);
        assertThat(apply(publish("s.a", old)).getExceptionsList()).isEmpty();
        assertThat(apply(publish("s.a", old)).getExceptions(0).getDuplicateOf()).isEqualTo(3);
    }

    @Test
    void shouldSkipSequencesOnlyInAPurgeOfAllSubjectsThatLeavesEnoughOfThem() {
        apply(StreamCommands.create(config()));
        PurgeProto.Builder purge = PurgeProto.newBuilder().setSequence(1L << 40);
        apply(StreamCommands.purge(purge));
        purge.setMaySkip(true);
        apply(StreamCommands.purge(purge.clone().setFilter("s.*")));
        apply(StreamCommands.purge(purge.clone().setSequence(1L << 62)));
        assertThat(apply(publish(1, i -> "s.a")).getFirstSequence()).isOne();

        assertThat(apply(StreamCommands.purge(purge)).getPurged()).isOne();
        assertThat(apply(publish(1, i -> "s.a")).getFirstSequence()).isEqualTo(1L << 40);
    }

    @Test
    void shouldTellTheLeaderWhenTheOldestMessageExpires() {
        apply(StreamCommands.create(config().setMaxAgeNanos(100)));
        assertThat(effects).contains(new Effect.MessagesExpire());
        apply(publish(1, i -> "s.a"));
        assertThat(effects).contains(new Effect.MessageExpiresAt(101));
        nowNanos = 51;
        apply(publish(1, i -> "s.a"));

        nowNanos = 101;
        apply(TICK);

        assertThat(stream().content().first()).isEqualTo(2);
        assertThat(effects).contains(new Effect.MessageExpiresAt(151));
    }

    @Test
    void shouldRefuseARunWithARecordThatHasNoSubject() {
        CommandProto command = publish(1, i -> "");

        assertThat(BatchApplier.check(StreamCommands.entry(1, 1, command))).endsWith("a run with malformed records");
    }

    @Test
    void shouldNotLetTheLargestReservationBlockOtherStreamsWithoutALimit() {
        for (String name : List.of("T", "U", "V")) {
            assertThat(errorOf(StreamCommands.create(named(name).setMaxBytes(Long.MAX_VALUE))))
                    .isEmpty();
        }
        assertThat(state.streams().usage(ACCOUNT).getReservedStorage()).isEqualTo(Long.MAX_VALUE);

        limitAccount(AccountLimits.UNLIMITED.toBuilder().setMaxStorage(1_000));

        assertThat(errorOf(StreamCommands.create(config()))).isEqualTo("INSUFFICIENT_STORAGE");
    }

    private static StreamConfig.Builder named(String name) {
        return config().setName(name).setSubjects(0, name + ".>");
    }

    private static CommandProto to(String name, CommandProto command) {
        return command.toBuilder()
                .setStream(command.getStream().toBuilder().setName(name))
                .build();
    }

    @Test
    void shouldApplyTheStorageLimitToStreamsWithAndWithoutAReservationTogether() {
        limitAccount(AccountLimits.UNLIMITED.toBuilder().setMaxStorage(20 * 43));
        apply(StreamCommands.create(config()));
        apply(StreamCommands.create(named("T").setMaxBytes(20 * 43)));
        assertThat(errorOf(publish(15, i -> "s.a"))).isEmpty();

        assertThat(errorOf(to("T", publish(20, i -> "T.a")))).isEqualTo("ACCOUNT_RESOURCES_EXCEEDED");

        assertThat(state.streams().usage(ACCOUNT).getStorage()).isEqualTo(20 * 43);
    }

    @Test
    void shouldReplaceTheOldestMessagesOfAFullStreamUntilTheStorageLimitIsLowered() {
        limitAccount(AccountLimits.UNLIMITED.toBuilder().setMaxStorage(20 * 43));
        apply(StreamCommands.create(config().setMaxBytes(20 * 43)));
        assertThat(errorOf(publish(20, i -> "s.a"))).isEmpty();
        assertThat(errorOf(publish(30, i -> "s.a"))).isEmpty();
        assertThat(stream().content().messages()).isEqualTo(20);

        limitAccount(AccountLimits.UNLIMITED.toBuilder().setMaxStorage(10 * 43));

        assertThat(errorOf(publish(1, i -> "s.a"))).isEqualTo("ACCOUNT_RESOURCES_EXCEEDED");
        assertThat(errorOf(update(config().setMaxBytes(10 * 43)))).isEmpty();
        assertThat(errorOf(publish(1, i -> "s.a"))).isEmpty();
    }

    @Test
    void shouldExpireMessagesWhileAnOlderStreamAlwaysHasWork() {
        apply(StreamCommands.create(named("T")));
        apply(StreamCommands.create(config().setMaxAgeNanos(1)));
        apply(to("T", publish(2 * MANY, i -> "T." + i)));
        apply(publish(1, i -> "s.a"));

        for (int limit = 100; limit > 90; limit--) {
            nowNanos += 1_000_000;

            apply(update(named("T").setMaxMsgsPerSubject(limit)));
            apply(TICK);
        }

        assertThat(stream().content().messages()).isZero();
    }

    @Test
    void shouldKeepFewLongSubjectsInOneRow() {
        apply(StreamCommands.create(config()));
        apply(publish(8, i -> "s." + "x".repeat(2_000) + i));

        assertThat(stream().content().run(1).length()).isEqualTo(2);
    }

    @Test
    void shouldChargeForTheTokensOfSubjects() {
        long flat = MemoryCost.ofStream(
                config().setSubjects(0, "ax".repeat(200) + "a").build());
        long deep = MemoryCost.ofStream(
                config().setSubjects(0, "a.".repeat(200) + "a").build());

        assertThat(deep - flat).isGreaterThan(200 * 100);
    }

    @ParameterizedTest
    @CsvSource({"-1, -1, 2", "3, -1, 3", "-1, 4, 4"})
    void shouldApplyTheDefaultLimitOfConsumersOnlyWithoutAnother(int ofStream, int ofAccount, int created) {
        configure(JetStreamSettings.newBuilder()
                .setDefaultMaxConsumers(2)
                .addAccounts(
                        AccountLimits.UNLIMITED.toBuilder().setAccount(ACCOUNT).setMaxConsumers(ofAccount)));
        apply(StreamCommands.create(config().setMaxConsumers(ofStream)));

        assertThat(IntStream.range(0, 5).filter(i -> putConsumer("C" + i, 2).getCreated()))
                .hasSize(created);
    }

    private ConsumerCommandReply putConsumer(String name, int filters) {
        ConsumerConfig.Builder config = ConsumerConfig.newBuilder();
        IntStream.range(0, filters).forEach(i -> config.addFilterSubjects("s.wanted." + i));
        return putConsumer(name, config);
    }

    private ConsumerCommandReply putConsumer(String name, ConsumerConfig.Builder config) {
        CommandProto put = CommandProto.newBuilder()
                .setPutConsumer(PutConsumerProto.newBuilder()
                        .setAccount(ACCOUNT)
                        .setStream(NAME)
                        .setName(name)
                        .setConfig(config))
                .build();
        BatchApplier.Result result = BatchApplier.apply(1, ++index, StreamCommands.entry(index, nowNanos, put), state);
        store.write(state.drainChanges());
        return StreamCommands.replyOf(result).getConsumer();
    }

    @Test
    void shouldLimitTheFiltersOfAStream() {
        apply(StreamCommands.create(config()));
        IntStream.range(0, 16)
                .forEach(i ->
                        assertThat(putConsumer("C" + i, 1_024).getCreated()).isTrue());

        assertThat(putConsumer("D", 100).hasError()).isTrue();
        assertThat(putConsumer("D", 1).getCreated()).isTrue();
    }

    @Test
    void shouldReportThatALimitOfTheServerHasReplacedAnUnlimitedWindow() {
        configure(JetStreamSettings.newBuilder().setMaxAckPending(7));
        apply(StreamCommands.create(config()));
        ConsumerConfig.Builder config = ConsumerConfig.newBuilder().setAckPolicy(ConsumerConfig.AckPolicy.ACK_EXPLICIT);

        assertThat(putConsumer("A", config).getLoweredMaxAckPending()).isZero();
        assertThat(putConsumer("B", config.setMaxAckPending(-1)).getLoweredMaxAckPending())
                .isEqualTo(7);
    }

    @Test
    void shouldMatchManySubjectsWithManyFiltersInSeveralEntries() {
        apply(StreamCommands.create(config().setRetention(StreamConfig.Retention.INTEREST)));
        putConsumer("C", 1_024);

        apply(publish(2_000, i -> i == 1_999 ? "s.wanted.1" : "s.other." + i + ".x".repeat(30)));

        assertThat(tickUntilFinished()).isGreaterThan(1);
        assertThat(stream().content().messages()).isOne();
        assertThat(stream().content().first()).isEqualTo(2_000);
    }

    @Test
    void shouldKeepAllMessagesWhenTheLimitsOfAStreamThatDiscardsNewOnesAreLowered() {
        StreamConfig.Builder config =
                config().setDiscard(StreamConfig.Discard.NEW).setMaxMsgsPerSubject(1);
        apply(StreamCommands.create(config));
        apply(publish(5, i -> "s." + i));
        apply(StreamCommands.update(config.setMaxMsgs(2).setMaxBytes(100)));
        apply(TICK);

        assertThat(errorOf(publish(1, i -> "s.9"))).isEqualTo("MAX_MESSAGES_EXCEEDED");
        assertThat(errorOf(publish(1, i -> "s.4")))
                .as("a replacement of the same size")
                .isEmpty();
        assertThat(stream().content().messages()).isEqualTo(5);

        apply(StreamCommands.update(config.setDiscard(StreamConfig.Discard.OLD)));
        assertThat(stream().content().messages()).isEqualTo(2);
    }

    @Test
    void shouldApplyTheRollupOfAMessageThatNoConsumerNeeds() {
        apply(StreamCommands.create(
                config().setRetention(StreamConfig.Retention.INTEREST).setAllowRollup(true)));
        putConsumer("C", 2);
        apply(publish(3, i -> "s.wanted.1"));
        apply(publish("s.other", PublishConditions.newBuilder().setRollup(PublishConditions.Rollup.SUBJECT)));
        assertThat(stream().content().messages()).isEqualTo(3);

        apply(publish("s.other", PublishConditions.newBuilder().setRollup(PublishConditions.Rollup.ALL)));
        assertThat(stream().content().messages()).isZero();
        assertThat(stream().content().last()).isEqualTo(5);
    }

    @Test
    void shouldFindTheLastMessageBeforeAnEndlessHoleOfAMirror() {
        long far = 1L << 62;
        apply(StreamCommands.create(named("T")));
        apply(StreamCommands.create(
                config().clearSubjects().setMirror(StreamSource.newBuilder().setName("T"))));
        CommandProto.Builder copy = publish(3, i -> "s.a").toBuilder();
        copy.getStreamBuilder()
                .getPublishBuilder()
                .setCopy(Objects.requireNonNull(stream().origins().nextStep()).command().toBuilder()
                        .addAllSequences(List.of(1L, 2L, far))
                        .addAllTimesNanos(List.of(1L, 1L, 1L))
                        .setLast(far));
        apply(copy.build());
        ScanRequest request = new ScanRequest(
                0, SubjectFilter.of("s.a"), 1, ScanRequest.Selection.LAST, far - 1, true, 64, List.of());

        assertThat(ConsumerScan.run(request, stream().content(), WorkBudget.unlimited())
                        .matches()
                        .first())
                .isEqualTo(2);
    }
}
