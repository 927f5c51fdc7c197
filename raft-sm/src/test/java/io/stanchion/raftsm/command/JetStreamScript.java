package io.stanchion.raftsm.command;

import com.google.protobuf.ByteString;
import io.stanchion.limit.LimitCounters;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.LargeMessageReference;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.StreamRecordCursor;
import io.stanchion.proto.SubjectFilter;
import io.stanchion.proto.command.CommandProto;
import io.stanchion.proto.command.JetStreamSettings;
import io.stanchion.proto.command.ReplyProto;
import io.stanchion.proto.jetstream.Advisory;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.ConsumerCommandReply;
import io.stanchion.proto.jetstream.ConsumerConfig;
import io.stanchion.proto.jetstream.ConsumerInfo;
import io.stanchion.proto.jetstream.ConsumerLimits;
import io.stanchion.proto.jetstream.ConsumerQuery;
import io.stanchion.proto.jetstream.ConsumerRequest;
import io.stanchion.proto.jetstream.DeleteConsumerProto;
import io.stanchion.proto.jetstream.PullRequest;
import io.stanchion.proto.jetstream.PutConsumerProto;
import io.stanchion.proto.jetstream.Query;
import io.stanchion.proto.jetstream.QueryReply;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.record.LetterReference;
import io.stanchion.proto.stream.ConvertChannelProto;
import io.stanchion.proto.stream.DeleteStreamProto;
import io.stanchion.proto.stream.MoveConsumerProto;
import io.stanchion.proto.stream.PublishConditions;
import io.stanchion.proto.stream.PublishProto;
import io.stanchion.proto.stream.PurgeProto;
import io.stanchion.proto.stream.StreamCommand;
import io.stanchion.proto.stream.StreamReply;
import io.stanchion.proto.stream.UnstoredRecords;
import io.stanchion.raftsm.StreamLog;
import io.stanchion.raftsm.budget.BudgetOwner;
import io.stanchion.raftsm.delivery.Dispatchers;
import io.stanchion.raftsm.delivery.jetstream.Destination;
import io.stanchion.raftsm.delivery.jetstream.JetStreamConsumers;
import io.stanchion.raftsm.delivery.jetstream.JetStreamSink;
import io.stanchion.raftsm.delivery.jetstream.KeyScan;
import io.stanchion.raftsm.delivery.jetstream.OutgoingMessage;
import io.stanchion.raftsm.delivery.jetstream.ScanMemory;
import io.stanchion.raftsm.delivery.jetstream.ScanRequest;
import io.stanchion.raftsm.delivery.jetstream.ScanResult;
import io.stanchion.raftsm.delivery.jetstream.StatusMessage;
import io.stanchion.raftsm.delivery.state.JetStreamMemberState;
import io.stanchion.raftsm.delivery.state.SequenceSpan;
import io.stanchion.raftsm.effect.Effect;
import io.stanchion.raftsm.model.ConsumerScan;
import io.stanchion.raftsm.model.MachineState;
import io.stanchion.raftsm.model.Stream;
import io.stanchion.raftsm.model.StreamContent;
import io.stanchion.raftsm.model.WorkBudget;
import io.stanchion.raftsm.model.limits.JetStreamLimits;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * The lines of a scenario that are about JetStream, and the leader's JetStream consumers for one term.
 *
 * <pre>
 * js create S s.&gt; retention=workqueue        a stream; js update takes the same, and max-msgs=3, sealed=true
 * js publish orders orders id=a expect=3      one message, to a stream and a subject
 * js delete orders 2 / js purge orders keep=1 / js remove orders
 * js publish-new orders orders               the same, and creates the exposed channel; js convert orders is one step of its conversion
 * js show orders account=LAB / js streams    any line takes an account
 * js put orders C ack=none max-pending=2      a durable consumer; js drop orders C deletes it
 * js pull orders C 2 user=bob                 a pull that waits for ever
 * js ack orders C 1,3 / js info orders C
 * js timers                                   the timers that are due fire
 * </pre>
 */
final class JetStreamScript implements JetStreamSink {
    static final String ACCOUNT = "$G";
    private static final ByteString DATA = ByteString.copyFromUtf8("data");

    private final Supplier<MachineState> state;
    private final LongSupplier nowNanos;
    private final Function<CommandProto, ReplyProto> log;
    private final StringBuilder sent;
    private final JetStreamConsumers consumers;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Map<Long, Long> timers = new TreeMap<>();

    /** Of the present line. */
    private String account = ACCOUNT;

    /** @param log applies a command, and passes its effects to the leader */
    JetStreamScript(
            Supplier<MachineState> state,
            Dispatchers leader,
            long term,
            LongSupplier nowNanos,
            Function<CommandProto, ReplyProto> log,
            StringBuilder sent) {
        this.state = state;
        this.nowNanos = nowNanos;
        this.log = log;
        this.sent = sent;
        consumers = new JetStreamConsumers(leader, term, nowNanos, this, new ScanMemory(8 << 20, 160 << 20));
    }

    /** @param patterns separated by commas */
    static JetStreamLimits exposing(String patterns, String homeAccount) {
        return new JetStreamLimits(JetStreamSettings.newBuilder()
                .setEnabled(true)
                .setHomeAccount(homeAccount)
                .addAllExpose(List.of(patterns.split(",", -1)))
                .build());
    }

    void follow(Effect effect) {
        if (effect instanceof Effect.TermBegun begun) {
            consumers.begin(begun.deliveredUntilNanos(), Map.of());
        } else if (effect instanceof Effect.JetStreamMemberChanged changed) {
            consumers.onMember(changed.consumer(), changed.member(), changed.isCreated());
        } else if (effect instanceof Effect.JetStreamMemberLeft left) {
            consumers.onMemberLeft(left.member(), left.isMoved());
        } else if (effect instanceof Effect.StreamMessagesChanged changed) {
            consumers.onStreamChanged(changed.change());
        }
    }

    /** Runs the scans, the turns and the timers that are due. */
    void runUntilIdle() {
        do {
            while (!tasks.isEmpty()) {
                tasks.remove().run();
            }
            List<Long> due = timers.keySet().stream()
                    .filter(member -> timers.get(member) <= nowNanos.getAsLong())
                    .toList();
            due.forEach(timers::remove);
            due.forEach(member -> tasks.add(() -> consumers.onTimer(member)));
        } while (!tasks.isEmpty());
    }

    String run(List<String> words) {
        Map<String, String> options = new TreeMap<>();
        words.stream()
                .filter(word -> word.contains("="))
                .map(word -> word.split("=", 2))
                .forEach(pair -> options.put(pair[0], pair[1]));
        String stream = words.size() > 1 ? words.get(1) : "";
        String argument = words.size() > 2 ? words.get(2) : "";
        account = options.getOrDefault("account", ACCOUNT);
        StreamCommand.Builder command =
                StreamCommand.newBuilder().setAccount(account).setName(stream);
        ConsumerRequest.Builder request = ConsumerRequest.newBuilder()
                .setStream(stream)
                .setConsumer(argument)
                .setRestrictedUser(options.getOrDefault("user", ""));
        return switch (words.get(0)) {
            case "create" -> apply(command.setCreate(config(stream, argument, options)));
            case "update" -> apply(command.setUpdate(config(stream, argument, options)));
            case "publish" -> apply(command.setPublish(publish(argument, options)));
            case "delete" -> apply(command.setDeleteMessage(Long.parseLong(argument)));
            case "purge" -> apply(command.setPurge(PurgeProto.newBuilder().setKeep(number(options, "keep", 0))));
            case "publish-new" -> apply(command.setCreateChannel(argument).setPublish(publish(argument, options)));
            case "convert" -> apply(command.setConvertChannel(ConvertChannelProto.getDefaultInstance()));
            case "remove" -> apply(command.setDelete(DeleteStreamProto.getDefaultInstance()));
            case "move" ->
                apply(command.setMoveConsumer(
                        MoveConsumerProto.newBuilder().setName(argument).setSequence(number(options, "seq", 0))));
            case "show" -> show(state.get().streams().get(account, stream));
            case "streams" ->
                state.get().streams().all().stream()
                        .map(each -> each.config().getName())
                        .toList()
                        .toString();
            case "put" -> apply(CommandProto.newBuilder().setPutConsumer(put(stream, argument, options)));
            case "drop" ->
                apply(CommandProto.newBuilder()
                        .setDeleteConsumer(DeleteConsumerProto.newBuilder()
                                .setAccount(account)
                                .setStream(stream)
                                .setName(argument)));
            case "pull" -> request(request.setPull(PullRequest.newBuilder().setBatch(Long.parseLong(words.get(3)))));
            case "ack" ->
                request(request.addAllAcked(Script.ranges(words.get(3)).toPairs()));
            case "info" -> info(stream, argument);
            case "timers" -> "ok";
            default -> throw new IllegalArgumentException("what is " + words + "?");
        };
    }

    private static long number(Map<String, String> options, String key, long preset) {
        return options.containsKey(key) ? Long.parseLong(options.get(key)) : preset;
    }

    /** With the defaults of the gateway. */
    private static StreamConfig.Builder config(String name, String subjects, Map<String, String> options) {
        return StreamLog.streamConfig()
                .setName(name)
                .clearSubjects()
                .addAllSubjects(List.of(subjects.split(",", -1)))
                .setRetention(StreamConfig.Retention.valueOf(
                        options.getOrDefault("retention", "limits").toUpperCase(Locale.ROOT)))
                .setMaxMsgs(number(options, "max-msgs", -1))
                .setSealed(options.containsKey("sealed"))
                .setDuplicateWindowNanos(Script.nanos("120s"))
                .setConsumerLimits(ConsumerLimits.getDefaultInstance());
    }

    private static PublishProto.Builder publish(String subject, Map<String, String> options) {
        PublishConditions.Builder conditions =
                PublishConditions.newBuilder().setMessageId(ByteString.copyFromUtf8(options.getOrDefault("id", "")));
        if (options.containsKey("expect")) {
            conditions.setExpectedLastSubjectSequence(number(options, "expect", 0));
        }
        return PublishProto.newBuilder()
                .setRecords(RunRecordCursor.of(
                        StreamRecordCursor.of(ByteString.copyFromUtf8(subject), ByteString.EMPTY, DATA)))
                .addConditions(conditions);
    }

    private PutConsumerProto.Builder put(String stream, String name, Map<String, String> options) {
        return PutConsumerProto.newBuilder()
                .setAccount(account)
                .setStream(stream)
                .setName(name)
                .setConfig(ConsumerConfig.newBuilder()
                        .setName(name)
                        .setDurableName(name)
                        .setAckPolicy(ConsumerConfig.AckPolicy.valueOf(
                                "ACK_" + options.getOrDefault("ack", "explicit").toUpperCase(Locale.ROOT)))
                        .setAckWaitNanos(Script.nanos("30s"))
                        .setMaxDeliver(-1)
                        .setMaxWaiting(512)
                        .setDeliverGroup(options.getOrDefault("group", ""))
                        .setMaxAckPending(number(options, "max-pending", 0)));
    }

    private String apply(StreamCommand.Builder command) {
        StreamReply reply =
                log.apply(CommandProto.newBuilder().setStream(command).build()).getStream();
        UnstoredRecords unstored =
                reply.getExceptionsCount() == 0 ? UnstoredRecords.getDefaultInstance() : reply.getExceptions(0);
        if (reply.hasError() || unstored.hasError()) {
            return text(reply.hasError() ? reply.getError() : unstored.getError());
        } else if (reply.hasIndexed()) {
            return "indexed " + reply.getIndexed();
        } else if (command.hasPublish()) {
            return unstored.getDuplicateOf() > 0
                    ? "duplicate of " + unstored.getDuplicateOf()
                    : "seq=" + reply.getFirstSequence();
        }
        return command.hasPurge() ? "purged " + reply.getPurged() : reply.getExisted() ? "was there" : "ok";
    }

    private String apply(CommandProto.Builder command) {
        ConsumerCommandReply reply = log.apply(command.build()).getConsumer();
        return reply.hasError() ? text(reply.getError()) : "ok";
    }

    private static String text(ApiError error) {
        return "refused " + JetStreamError.of(error).code() + ": " + JetStreamError.describe(error);
    }

    private String request(ConsumerRequest.Builder request) {
        consumers.onRequest(
                account, request.build(), reply -> sent.append(reply.getNoResponders() ? " | no responders" : ""));
        return "ok";
    }

    private static String show(@Nullable Stream stream) {
        if (stream == null) {
            return "none";
        }
        StreamContent content = stream.content();
        return content.messages() + " of at most " + stream.config().getMaxMsgs() + ": "
                + content.matches(SubjectFilter.ALL, 1, content.last(), Integer.MAX_VALUE, WorkBudget.unlimited())
                        .ranges()
                + " | consumers " + stream.consumers().count();
    }

    private String info(String stream, String consumer) {
        List<QueryReply> replies = new ArrayList<>();
        consumers.query(
                account,
                Query.newBuilder()
                        .setStream(stream)
                        .setConsumerInfo(ConsumerQuery.newBuilder().setName(consumer))
                        .build(),
                () -> true,
                replies::add);
        runUntilIdle();
        if (replies.get(0).hasError()) {
            return text(replies.get(0).getError());
        }
        ConsumerInfo info = replies.get(0).getConsumers(0);
        return "floor=" + info.getAckFloor().getStreamSeq() + " unacknowledged=" + info.getNumAckPending()
                + " undelivered=" + info.getNumPending() + " window="
                + info.getConfig().getMaxAckPending();
    }

    @Override
    public boolean tryWatch(long member, Destination destination, Destination.Reach known) {
        return true;
    }

    @Override
    public Destination.Reach reach(long member, Destination destination) {
        return Destination.Reach.READY;
    }

    @Override
    public void send(long member, Destination destination, OutgoingMessage message) {
        String[] tokens = new String(message.ackSubject(), 0, message.ackSubjectLength(), StandardCharsets.UTF_8)
                .split("\\.", -1);
        sent.append(" | pulled ").append(tokens[5]).append(tokens[4].equals("1") ? "" : " deliveries=" + tokens[4]);
    }

    @Override
    public void send(long member, Destination destination, StatusMessage status) {
        sent.append(" | ").append(status.line());
    }

    @Override
    public void schedule(long member) {
        tasks.add(() -> consumers.serve(member));
    }

    @Override
    public void armTimer(long member, long nanos) {
        timers.merge(member, nanos, Math::min);
    }

    @Override
    public void cancel(long member) {
        timers.remove(member);
    }

    @Override
    public void cancelScan(long member) {
        // All queries are awaited, so only a scan that has begun is cancelled. Here it has then finished too.
    }

    @Override
    public void scan(
            long member, Supplier<ScanRequest> onStarted, Runnable onInterrupted, Consumer<ScanResult> onResult) {
        tasks.add(() -> {
            ScanRequest request = consumers.ownerOf(member) == null ? null : onStarted.get();
            Stream stream = request == null ? null : state.get().streams().byId(request.channelId());
            if (request != null && stream != null) {
                onResult.accept(ConsumerScan.run(request, stream.content(), WorkBudget.unlimited()));
            }
        });
    }

    @Override
    public void scanKeys(long member, Supplier<KeyScan> onStarted, Consumer<Map<Long, String>> onResult) {
        throw new AssertionError("no scenario has order per key");
    }

    @Override
    public void afterScans(BudgetOwner user, Runnable task) {
        tasks.add(task);
    }

    @Override
    public boolean tryFollow(String account, long estimatedNanos) {
        return true;
    }

    @Override
    public boolean tryMatch(String account, long estimatedNanos, Runnable task) {
        task.run();
        return true;
    }

    @Override
    public long lastInMemory(long channelId, long first, long last) {
        return last;
    }

    @Override
    public void load(long member, long channelId, long first, long last) {
        throw new AssertionError("all messages are in memory");
    }

    @Override
    public long read(long channelId, long first, long last, RecordVisitor visitor) {
        LongStream.rangeClosed(first, last).forEach(sequence -> visitor.onRecord(sequence, 0, ByteString.EMPTY, null));
        return last;
    }

    @Override
    public long firstUnsent(long member, SequenceSpan messages) {
        return 0;
    }

    @Override
    public boolean tryRead(LetterReference letter, RecordVisitor visitor) {
        visitor.onRecord(letter.getSequence(), 0, ByteString.EMPTY, null);
        return true;
    }

    @Override
    public boolean tryOpenData(long member, LargeMessageReference message) {
        return true;
    }

    @Override
    public void requireDeleted(long channelId, long first, long last) {
        throw new AssertionError("a read leaves nothing out");
    }

    @Override
    public @Nullable BufferHandle tryOpenBuffer(JetStreamMemberState consumer, Destination destination) {
        return null;
    }

    @Override
    public void propose(DeleteConsumerProto command) {
        throw new AssertionError("no consumer of a script becomes inactive");
    }

    @Override
    public void publish(String account, Advisory advisory) {}

    @Override
    public LimitCounters limitCounters(String account) {
        return new LimitCounters();
    }
}
