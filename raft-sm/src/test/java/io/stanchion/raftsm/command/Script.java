package io.stanchion.raftsm.command;

import com.google.protobuf.ByteString;
import io.stanchion.proto.Login;
import io.stanchion.proto.RunRecordCursor;
import io.stanchion.proto.command.ChannelLimitsProto;
import io.stanchion.proto.command.OwnLimitsProto;
import io.stanchion.proto.command.ResendProto;
import io.stanchion.proto.record.SessionRecord;
import io.stanchion.proto.record.SubscriptionRecord;
import io.stanchion.proto.stan.MsgProto;
import io.stanchion.raftsm.StreamLog;
import io.stanchion.raftsm.delivery.state.SequenceRanges;
import io.stanchion.raftsm.model.ConsumerName;
import io.stanchion.raftsm.model.EndReason;
import io.stanchion.raftsm.model.StartPosition;
import io.stanchion.raftsm.model.SubscriptionOptions;
import io.stanchion.raftsm.model.limits.ChannelLimits;
import io.stanchion.raftsm.model.limits.ChannelPattern;
import io.stanchion.raftsm.model.limits.JetStreamLimits;
import io.stanchion.raftsm.model.limits.QualifiedPattern;
import io.stanchion.raftsm.model.limits.ReplicatedSettings;
import io.stanchion.raftsm.model.row.ObjectBlock;
import io.stanchion.raftsm.model.row.ObjectId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The words of a scenario, read as commands. A line is a verb, names, and {@code key=value} pairs:
 *
 * <pre>
 * configure max-messages=3 replace-durable=true orders.*:max-messages=5
 * configure expose=orders,jobs.*             turns JetStream on, and exposes these channels
 * connect alice conn=c1 replaces=1           a session; its heartbeat inbox is hb.alice
 * publish bob*2,conn:c1 orders size=10       one run: two messages of bob, one of the session with connection ID c1
 * publish bob orders data=x                  a well-formed record, as a stream needs it
 * publish operator:root orders               an operator publishes
 * subscribe alice orders durable=d group=g max-in-flight=1 ack-wait=30s start=seq:5 inbox=i paused
 *                                            answered and started, unless paused; the n-th ack inbox is ack.n
 * start 1                                    subscription 1
 * close alice / close alice orders ack.1 / unsubscribe alice orders ack.1
 * missed alice 1 / answered alice 1 / ping c1 / tick
 * takeover / takeover of-term=1              proposed by the leader of term 1; configure has it, too
 * delete orders 1                            channel 1, if it has been idle for too long
 * remove orders force / remove orders client=alice durable=d group=g
 * purge orders up-to=5 age=10s               what an operator deletes
 * purge orders id=1                          only if that is still its ID; the same for remove, limit and move
 * create orders                              an operator creates a channel
 * limit orders max-messages=5 reset          an operator limits a channel, and forgets earlier limits; also for patterns, such as BILLING/orders.*
 * pause orders client=alice durable=d / resume orders group=g
 * move orders start=seq:5 client=alice durable=d group=g
 *                                            an operator lets a durable continue there; start=at:5s is a time
 * restore orders 5 10s,10s,12s follows=9s    messages 5 to 7 of another store, sent at these times, behind one that was sent at 9s
 * restore-durable orders alice durable=d group=g sent=7 pending=5,7
 * dead-letter 1 5 dead.orders of-term=1      message 5 of consumer 1 becomes a dead letter; without a channel it is only settled
 * resend orders 3 5 client=bob durable=d     the dead letters 1 and 2 are the messages 3 and 5; also group=q, again=1
 * assign hub b replaces=1                    node b serves the links named hub, if their epoch is still 1
 * offload 1 3..5 object=7 of-term=1 runs=2   messages 3 to 5 of channel 1 are in object 7 of that term
 * release object=7 grace=10s                 the leader thinks that the object has no messages
 * publish bob@2 orders                       bob is behind a link that was served under epoch 2
 * </pre>
 */
final class Script {
    private final Map<String, String> ackInboxes = new TreeMap<>();
    private int subscribes;

    Command read(String line) {
        List<String> words = List.of(line.trim().split("\\s+"));
        Map<String, String> options = new TreeMap<>();
        List<String> names = new ArrayList<>();
        for (String word : words.subList(1, words.size())) {
            int equals = word.indexOf('=');
            if (equals > 0) {
                options.put(word.substring(0, equals), word.substring(equals + 1));
            } else {
                names.add(word);
            }
        }
        return switch (words.get(0)) {
            case "configure" -> configure(options);
            case "connect" -> connect(names.get(0), options);
            case "publish" -> publish(names.get(0), names.get(1), options);
            case "subscribe" -> subscribe(names, options);
            case "start" -> new StartDelivery(Long.parseLong(names.get(0)), "");
            case "close" -> names.size() == 1 ? new CloseSession(names.get(0)) : closing(names, EndReason.CLOSE);
            case "unsubscribe" -> closing(names, EndReason.UNSUBSCRIBE);
            case "missed" -> new Heartbeat(names.get(0), Long.parseLong(names.get(1)), false);
            case "answered" -> new Heartbeat(names.get(0), Long.parseLong(names.get(1)), true);
            case "ping" -> new PingSession(ByteString.copyFromUtf8(names.get(0)), Login.ANONYMOUS);
            case "takeover" -> new BeginTerm(number(options, "of-term", 0));
            case "tick" -> new Tick();
            case "offload" -> offload(names, options);
            case "release" -> new ReleaseObjects(List.of(object(options)), nanos(options.get("grace")));
            case "assign" -> new AssignLinks(names.get(0), names.get(1), 1, number(options, "replaces", 0));
            case "await-import" -> new AwaitImport();
            case "end-import" -> new EndImport();
            case "delete" -> new ExpireChannel(names.get(0), Long.parseLong(names.get(1)));
            case "remove" -> remove(names, options);
            case "create" -> new CreateChannel(names.get(0));
            case "limit" -> limit(names, options);
            case "pause" -> new PauseDurable(names.get(0), consumer(options), 0, true);
            case "resume" -> new PauseDurable(names.get(0), consumer(options), 0, false);
            case "move" -> move(names.get(0), options);
            case "purge" ->
                new PurgeChannel(
                        names.get(0),
                        number(options, "up-to", 0),
                        nanos(options.getOrDefault("age", "0s")),
                        number(options, "id", 0));
            case "dead-letter" -> deadLetter(names, number(options, "of-term", 1));
            case "resend" -> resend(names, options);
            case "restore" -> restore(names, options);
            case "restore-durable" -> importDurable(names, options);
            default -> throw new IllegalArgumentException("what is " + line + "?");
        };
    }

    private static ObjectId object(Map<String, String> options) {
        return new ObjectId(1, number(options, "of-term", 1), number(options, "object", 1));
    }

    private static Offload offload(List<String> names, Map<String, String> options) {
        SequenceRanges range = ranges(names.get(1));
        return new Offload(
                new ObjectBlock(object(options), Long.parseLong(names.get(0)), range.first(0), range.last(0), 0, 1, 0),
                (int) number(options, "runs", 1));
    }

    private static Resend resend(List<String> names, Map<String, String> options) {
        ResendProto.Builder resend = ResendProto.newBuilder()
                .setChannel(names.get(0))
                .setClientId(options.getOrDefault("client", ""))
                .setDurableName(options.getOrDefault("durable", ""))
                .setQueueGroup(options.getOrDefault("group", ""))
                .setAgain(options.containsKey("again"))
                .setLettersId(1)
                .setFirst(1)
                .setLast(names.size() - 1L);
        for (int i = 1; i < names.size(); i++) {
            resend.addLettersBuilder()
                    .setLetterSequence(i)
                    .setSequence(Long.parseLong(names.get(i)))
                    .setTimeNanos(Long.MAX_VALUE);
        }
        return new Resend(resend.build());
    }

    private static DeadLetter deadLetter(List<String> names, long term) {
        long consumer = Long.parseLong(names.get(0));
        long sequence = Long.parseLong(names.get(1));
        return new DeadLetter(term, List.of(letter(consumer, sequence, names.size() < 3 ? "" : names.get(2))));
    }

    static DeadLetter.Letter letter(long consumer, long sequence, String channel) {
        return new DeadLetter.Letter(consumer, sequence, channel, channel.isEmpty() ? ByteString.EMPTY : records(1, 5));
    }

    private static Command remove(List<String> names, Map<String, String> options) {
        boolean evenIfUsed = names.size() > 1;
        long id = number(options, "id", 0);
        ConsumerName consumer = consumer(options);
        return consumer.equals(new ConsumerName("", "", ""))
                ? new DeleteChannel(names.get(0), id, evenIfUsed)
                : new DeleteDurable(names.get(0), consumer, id, evenIfUsed);
    }

    private static ConsumerName consumer(Map<String, String> options) {
        return new ConsumerName(
                options.getOrDefault("client", ""),
                options.getOrDefault("durable", ""),
                options.getOrDefault("group", ""));
    }

    private static Command limit(List<String> names, Map<String, String> options) {
        OwnLimitsProto.Builder own = OwnLimitsProto.newBuilder();
        ChannelLimitsProto wanted = limits(options, "").toProto();
        options.keySet().forEach(limit -> {
            switch (limit) {
                case "max-subs" -> own.setMaxSubscriptions(wanted.getMaxSubscriptions());
                case "max-messages" -> own.setMaxMessages(wanted.getMaxMessages());
                case "max-bytes" -> own.setMaxBytes(wanted.getMaxBytes());
                case "max-age" -> own.setMaxAgeNanos(wanted.getMaxAgeNanos());
                case "max-inactivity" -> own.setMaxInactivityNanos(wanted.getMaxInactivityNanos());
                case "id" -> {}
                default -> throw new IllegalArgumentException(limit);
            }
        });
        boolean isReset = names.contains("reset");
        return QualifiedPattern.of(names.get(0)).isWildcard()
                ? new SetPatternLimits(names.get(0), own.build(), isReset)
                : new SetChannelLimits(names.get(0), number(options, "id", 0), own.build(), isReset);
    }

    private static MoveDurable move(String channel, Map<String, String> options) {
        String to = options.get("start");
        long id = number(options, "id", 0);
        if (to.startsWith("at:")) {
            return new MoveDurable(channel, consumer(options), id, 2, 0, Scenario.BEGIN + nanos(to.substring(3)));
        }
        StartPosition start = start(to);
        return new MoveDurable(channel, consumer(options), id, start.position(), start.sequence(), 0);
    }

    /** Remembers where subscription {@code id} acknowledges, once the machine has said its number. */
    void subscribed(long id) {
        ackInboxes.put(Long.toString(id), "ack." + subscribes);
    }

    /** {@code orders.*:max-messages=3} is for channels that this pattern stands for. */
    private static Configure configure(Map<String, String> options) {
        TreeMap<ChannelPattern, ChannelLimits> special = new TreeMap<>();
        options.keySet().stream().filter(key -> key.contains(":")).forEach(key -> {
            String pattern = key.substring(0, key.indexOf(':'));
            special.put(ChannelPattern.of(pattern), limits(options, pattern + ":"));
        });
        ReplicatedSettings settings = new ReplicatedSettings(
                number(options, "max-channels", 0),
                limits(options, ""),
                special,
                (int) number(options, "fail-count", 10),
                options.containsKey("replace-durable"),
                options.containsKey("ack-wait-millis"),
                number(options, "max-memory", 0),
                options.containsKey("partitioning"),
                options.containsKey("expose")
                        ? JetStreamScript.exposing(
                                options.get("expose"), options.getOrDefault("account", StreamLog.ACCOUNT))
                        : JetStreamLimits.OFF);
        return new Configure(settings, number(options, "of-term", 0));
    }

    private static ChannelLimits limits(Map<String, String> options, String prefix) {
        return new ChannelLimits(
                number(options, prefix + "max-subs", 0),
                number(options, prefix + "max-messages", 0),
                number(options, prefix + "max-bytes", 0),
                nanos(options.getOrDefault(prefix + "max-age", "0s")),
                nanos(options.getOrDefault(prefix + "max-inactivity", "0s")));
    }

    private static OpenSession connect(String client, Map<String, String> options) {
        SessionRecord session = SessionRecord.newBuilder()
                .setClientId(client)
                .setHeartbeatInbox("hb." + client)
                .setProtocol(1)
                .setBehindLink(options.containsKey("behind-link"))
                .setUser(options.getOrDefault("user", ""))
                .setConnId(ByteString.copyFromUtf8(options.getOrDefault("conn", "conn-" + client)))
                .build();
        return new OpenSession(session, number(options, "replaces", 0));
    }

    private static ChannelAppend publish(String publishers, String channel, Map<String, String> options) {
        List<ChannelAppend.Publisher> list = new ArrayList<>();
        int total = 0;
        for (String word : publishers.split(",", -1)) {
            String[] parts = word.split("@", -1);
            String publisher = parts[0];
            long epoch = parts.length == 1 ? 0 : Long.parseLong(parts[1]);
            int star = publisher.indexOf('*');
            int count = star < 0 ? 1 : Integer.parseInt(publisher.substring(star + 1));
            String name = star < 0 ? publisher : publisher.substring(0, star);
            ByteString connId = ByteString.copyFromUtf8(name.startsWith("conn:") ? name.substring(5) : "");
            list.add(new ChannelAppend.Publisher(
                    connId, name, count, name.startsWith("operator:"), Login.ANONYMOUS, 0, 0, epoch));
            total += count;
        }
        if (options.containsKey("data")) {
            ByteString record = MsgProto.newBuilder()
                    .setData(ByteString.copyFromUtf8(options.get("data")))
                    .build()
                    .toByteString();
            return new ChannelAppend(
                    channel, list, ByteString.copyFrom(Collections.nCopies(total, RunRecordCursor.of(record))));
        }
        return new ChannelAppend(channel, list, records(total, (int) number(options, "size", 5)));
    }

    /** @param size of each record with its length */
    static ByteString records(int count, int size) {
        byte[] record = new byte[size];
        record[0] = (byte) (size - 1);
        List<ByteString> records = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            record[size - 1] = (byte) i;
            records.add(ByteString.copyFrom(record));
        }
        return ByteString.copyFrom(records);
    }

    private Command subscribe(List<String> names, Map<String, String> options) {
        String client = names.get(0).equals("nobody") ? "" : names.get(0);
        String ackInbox = options.getOrDefault("ack-inbox", "ack." + ++subscribes);
        SubscriptionOptions wanted = new SubscriptionOptions(
                options.getOrDefault("inbox", "in." + client),
                ackInbox,
                (int) number(options, "max-in-flight", 100),
                ackWait(options.getOrDefault("ack-wait", "30s")));
        return new Subscribe(
                client,
                names.get(1),
                options.getOrDefault("group", ""),
                options.getOrDefault("durable", ""),
                wanted,
                start(options.getOrDefault("start", "new")),
                options.getOrDefault("replaces", ""));
    }

    private static int ackWait(String text) {
        long nanos = nanos(text);
        return (int) (text.endsWith("ms") ? -nanos / 1_000_000L : nanos / 1_000_000_000L);
    }

    private static StartPosition start(String text) {
        int colon = text.indexOf(':');
        String argument = text.substring(colon + 1);
        return switch (colon < 0 ? text : text.substring(0, colon)) {
            case "new" -> new StartPosition(0, 0, 0);
            case "last" -> new StartPosition(1, 0, 0);
            case "ago" -> new StartPosition(2, 0, nanos(argument));
            case "seq" -> new StartPosition(3, Long.parseUnsignedLong(argument), 0);
            case "first" -> new StartPosition(4, 0, 0);
            default -> new StartPosition(Integer.parseInt(text), 0, 0);
        };
    }

    private static ImportMessages restore(List<String> names, Map<String, String> options) {
        List<Long> timestamps = new ArrayList<>();
        long before = 0;
        for (String sent : names.size() < 3 ? new String[0] : names.get(2).split(",", -1)) {
            long nanos = Scenario.BEGIN + nanos(sent);
            timestamps.add(nanos - before);
            before = nanos;
        }
        String follows = options.get("follows");
        return new ImportMessages(
                names.get(0),
                names.size() < 2 ? 0 : Long.parseLong(names.get(1)),
                follows == null ? 0 : Scenario.BEGIN + nanos(follows),
                timestamps,
                records(timestamps.size(), 5),
                number(options, "deleted-before", 0));
    }

    private static ImportDurable importDurable(List<String> names, Map<String, String> options) {
        String client = names.size() < 2 ? "" : names.get(1);
        return new ImportDurable(
                names.get(0),
                ConsumerName.of(client, options.get("durable"), options.getOrDefault("group", "")),
                SubscriptionRecord.newBuilder().setClientId(client).build(),
                number(options, "sent", 0),
                options.containsKey("pending") ? ranges(options.get("pending")) : SequenceRanges.fromPairs(List.of()));
    }

    private static CloseSubscription closing(List<String> names, EndReason why) {
        return new CloseSubscription(names.get(0), names.get(1), names.get(2), why);
    }

    /** The last ack inbox of a subscription, or the one that is named. */
    String ackInbox(String name) {
        return ackInboxes.getOrDefault(name, name);
    }

    static SequenceRanges ranges(String text) {
        List<Long> pairs = new ArrayList<>();
        for (String range : text.split(",", -1)) {
            int dots = range.indexOf("..");
            long first = Long.parseLong(dots < 0 ? range : range.substring(0, dots));
            pairs.add(first);
            pairs.add(dots < 0 ? 0 : Long.parseLong(range.substring(dots + 2)) - first);
        }
        return SequenceRanges.fromPairs(pairs);
    }

    private static long number(Map<String, String> options, String key, long otherwise) {
        String value = options.get(key);
        return value == null ? otherwise : Long.parseLong(value);
    }

    /** {@code 30s} or {@code 500ms}. */
    static long nanos(String text) {
        return text.endsWith("ms")
                ? Long.parseLong(text.substring(0, text.length() - 2)) * 1_000_000L
                : Long.parseLong(text.substring(0, text.length() - 1)) * 1_000_000_000L;
    }
}
