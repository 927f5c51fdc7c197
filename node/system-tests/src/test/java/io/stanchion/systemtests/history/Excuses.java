package io.stanchion.systemtests.history;

import io.stanchion.testkit.Difference;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Recognizes the intended differences. Each rule is as narrow as the observations allow, because it could hide a bug. */
final class Excuses {
    private static final String PURGE = "PURGE|Nats-Rollup|Nats-Schedule";
    private static final String NO_MESSAGE = "error 100(43|57) .*(found|EOF)";
    private static final String INVALID = "TTL: (0|soon)|Incr: x|Rollup: other";
    private static final String REMOVAL_BY_PUBLISH = " S [^\n]*max_(msgs|bytes)|Nats-(Rollup|Schedule)";
    private static final String DUE = "(-NAK|expire [A-C])";

    /** @param names a pattern for the names of the values that may differ */
    private record Rule(Difference difference, Pattern names, Predicate<Mismatch> condition) {
        Rule(Difference difference, String names, Predicate<Mismatch> condition) {
            this(difference, Pattern.compile(names), condition);
        }
    }

    /** Only a reported value differs, so the history continues. */
    private static final List<Rule> OF_VALUES = List.of(
            new Rule(
                    Difference.REPLY_FIELDS,
                    "consumer/./config/metadata/_nats.(ver|level)|reply/0/Nats-Stream-Identity",
                    it -> it.expected().equals(Mismatch.ABSENT)),
            new Rule(
                    Difference.REPLY_FIELDS, "(stream|reply/0)/(limit|streams)", it -> it.has("0|null", "100000|\\[]")),
            new Rule(
                    Difference.REPLY_FIELDS,
                    "reply/0/\\w+",
                    it -> it.ours().containsKey("reply/0/error") && it.has("\\[]|false|0001-.*", Mismatch.ABSENT)),
            new Rule(
                    Difference.ERROR_TEXTS,
                    "reply/0",
                    it -> it.has("error 10069.*,.*", "error 10069.*,.*") || it.has(".*start start.*", "error 10094.*")),
            new Rule(
                    Difference.LAST_ACK_TIME,
                    ".*/ack_floor/last_active",
                    it -> it.follows("\nack " + it.consumer()) || it.actual().equals(Mismatch.ABSENT)),
            new Rule(
                    Difference.POSITION_OVER_GAPS,
                    ".*/ack_floor/\\w+_seq",
                    it -> it.setting("ack_policy").equals("all") && !it.isLower()),
            new Rule(
                    Difference.ACK_SAMPLES,
                    "advisory/CONSUMER.ACK/.*/(consumer_seq|deliveries)",
                    it -> it.follows(DUE)),
            new Rule(
                    Difference.TERMINATED_ADVISORY,
                    "advisory/CONSUMER.MSG_TERMINATED/.*/deliveries",
                    it -> !it.isAt("^ack") && !it.isLower()),
            new Rule(
                    Difference.UNPINNED_ADVISORY,
                    "advisory/CONSUMER.UNPINNED/.*\\d",
                    it -> it.isAt("^(create|update)") && it.has(Mismatch.ABSENT, "ok")),
            new Rule(
                    Difference.UNPINNED_ADVISORY,
                    "reply/0/priority_groups/0/pinned_(client_id|ts)",
                    Excuses::hasRemovedPolicyOfPin),
            new Rule(
                    Difference.MULTI_LAST_BEYOND_END,
                    "reply/\\d",
                    it -> it.isAt("up_to_seq")
                            && "404 No Results".equals(it.reference().get("reply/0"))
                            && !it.isStored(it.step().fields().path("up_to_seq").asLong())),
            new Rule(Difference.DELETE_OF_MISSING_MESSAGE, "reply/0", it -> it.has(NO_MESSAGE, NO_MESSAGE)),
            new Rule(
                    Difference.ERROR_PRECEDENCE,
                    "reply/0",
                    it -> it.has("503", "408 .*")
                            || it.has(".*storage type can not be updated", ".*can not be updated")
                            || it.has("error 100(59|84).*", "error.*")
                            || it.has("error.*", "error (10149|10026).*")),
            new Rule(
                    Difference.ERROR_PRECEDENCE,
                    "reply/0",
                    it -> it.isAt("^create")
                            && it.has("error.*", "error.*")
                            && it.step().fields().size() > 2),
            new Rule(
                    Difference.COPY_WITHOUT_CONSUMER,
                    "advisory/CONSUMER.(CREATED|DELETED)/JS_(MIRROR|SRC)_.*",
                    it -> it.has("ok", Mismatch.ABSENT)),
            new Rule(
                    Difference.ACK_SAMPLES,
                    "advisory/CONSUMER.ACK/.*\\d",
                    it -> it.isAt("^ack")
                            && it.has(Mismatch.ABSENT, "ok")
                            && it.setting("ack_policy").equals("all")),
            new Rule(
                    Difference.DELIVERY_DURING_PUBLISH,
                    "delivery/.*/num_pending",
                    it -> it.isAt("^batch|^publish.*(Rollup|Schedule)")),
            new Rule(
                    Difference.ERROR_PRECEDENCE,
                    "advisory/STREAM.BATCH_ABANDONED.*",
                    it -> it.at("reply/0").has("error 10054.*", "error 10176.*")),
            new Rule(
                    Difference.UNUSABLE_PIN,
                    "advisory/CONSUMER.PINNED/.*\\d",
                    it -> it.has("ok", Mismatch.ABSENT)
                            && it.reference().containsValue("409 Message Size Exceeds MaxBytes")),
            new Rule(
                    Difference.PAUSE_ADVISORY,
                    "advisory/CONSUMER.PAUSE/.*\\d",
                    it -> it.isAt("^(create|update|expire)")
                            && it.has("ok", Mismatch.ABSENT)
                            && it.before().containsKey("consumer/" + it.consumer() + "/paused")),
            new Rule(
                    Difference.EMPTY_STREAM,
                    ".*/state/(deleted|num_deleted|first_seq)",
                    it -> it.ours().getOrDefault("stream/state/last_seq", "").equals("0")),
            new Rule(
                    Difference.RESET_OF_MISSING_CONSUMER,
                    "reply/0",
                    it -> it.isAt("RESET") && it.has(Mismatch.ABSENT, "error.* not found")),
            new Rule(
                    Difference.REMOVED_SAMPLING,
                    "advisory/CONSUMER.ACK/.*\\d",
                    it -> it.has("ok", Mismatch.ABSENT)
                            && it.setting("sample_freq").isEmpty()),
            new Rule(
                    Difference.POSITION_OVER_GAPS,
                    ".*/(delivered|ack_floor)/stream_seq|reply/0/reset_seq",
                    Excuses::differsByGap),
            new Rule(
                    Difference.POSITION_OVER_GAPS,
                    ".*/ack_floor/\\w+_seq",
                    it -> it.follows(PURGE + "|max_deliver':\\d")),
            new Rule(
                    Difference.ERROR_PRECEDENCE,
                    "reply/0",
                    it -> it.isAt("^publish.*\\||^batch")
                            && it.has("error.*", "error.*")
                            && (it.step().headers().size() > 1
                                    || it.isAt(INVALID + "|!.*!.*\\|")
                                    || it.has(".*rollup not permitted", ".*batch rollup \\w+ invalid")
                                    || it.has("error 10174.*", ".*")
                                    || it.has(".*", "error 10174.*")
                                    || it.follows("max_msg_size|sealed|counter|'new'"))),
            new Rule(
                    Difference.DUPLICATE_BEFORE_EXPECTATIONS,
                    "reply/0",
                    it -> it.has("error 10071.*", "ok") && it.ours().containsKey("reply/0/duplicate")),
            new Rule(
                    Difference.TERMINATED_ADVISORY,
                    "advisory/CONSUMER.MSG_TERMINATED/.*\\d",
                    it -> it.isAt(PURGE)
                            || (it.isAt("\\+TERM")
                                    && it.has("ok", Mismatch.ABSENT)
                                    && it.change("num_ack_pending") == 0)));

    /** The servers are in different states now, so the history ends. */
    private static final List<Rule> OF_STATES = List.of(
            new Rule(
                    Difference.INVALID_HEADER,
                    "reply/0",
                    it -> it.isAt(INVALID)
                            && it.has("ok", "error 101(11|65|66).*")
                            && it.agreesOn("stream/state/messages")),
            new Rule(
                    Difference.ROLLUP_AT_LIMIT,
                    "stream/state/messages",
                    it -> it.isAt("Rollup|Schedule")
                            && !it.isLower()
                            && it.follows(" S [^\n]*max_(msgs|bytes)':[1-9]")),
            new Rule(
                    Difference.ROLLUP_AT_LIMIT,
                    "copy/messages",
                    it -> it.follows("Rollup|Schedule") && !it.isLower() && it.follows(" M [^\n]*max_msgs'")),
            new Rule(
                    Difference.DELIVERY_DURING_PUBLISH,
                    "delivery/.*\\d",
                    it -> it.isAt("^(publish|batch)")
                            && it.has("message.*", ".*")
                            && !it.isStored(Mismatch.number(it.expected()))
                            && it.follows(REMOVAL_BY_PUBLISH)
                            && (it.isAt("^batch") || it.follows("max_bytes':40\\b"))),
            new Rule(Difference.INTEREST_CLEANUP, "stream/state/messages", Excuses::hasRemovedUnneededMessage),
            new Rule(Difference.UNCLAIMED_AFTER_LATE_START, "stream/state/messages", Excuses::hasKeptUnclaimedMessage),
            new Rule(Difference.PURGE_AND_REDELIVERY, "stream/state/messages", Excuses::hasKeptUnacknowledgedMessage),
            new Rule(Difference.PURGE_AND_REDELIVERY, "stream/state/first_seq", Excuses::hasKeptUnacknowledgedFirst),
            new Rule(
                    Difference.PUSH_WITHOUT_ACKS_UNDER_LIMIT,
                    "reply/0",
                    it -> it.has("error 10082.*", ".*")
                            && it.before().containsKey("stream/config/consumer_limits/max_ack_pending")),
            new Rule(
                    Difference.LAST_MESSAGES_AFTER_CHANGES,
                    "delivery/.*|consumer/./num_pending",
                    Excuses::hasOutdatedSelection),
            new Rule(
                    Difference.UNUSABLE_PIN,
                    "consumer/.*/pinned_client_id",
                    it -> it.has("any", Mismatch.ABSENT)
                            && it.follows("ack " + it.consumer() + ".. \\+NXT")
                            && hasDeliveredNoFewer(it)),
            new Rule(
                    Difference.PURGE_AND_REDELIVERY,
                    "advisory/CONSUMER.MSG_NAKED/.*\\d",
                    it -> it.isAt("-NAK") && it.has(Mismatch.ABSENT, "ok") && it.follows(PURGE)),
            new Rule(
                    Difference.POSITION_OVER_GAPS,
                    "consumer/./(num_pending|delivered/consumer_seq)",
                    it -> it.hasChangedFilter()
                            && it.follows("RESET.S." + it.consumer() + " \\{('seq':0)?}")
                            && it.isAt("RESET|filter_subject")
                            && !(it.agreesOn("reply/0/reset_seq")
                                    && it.agreesOn("consumer/" + it.consumer() + "/delivered/stream_seq"))),
            new Rule(
                    Difference.PURGE_AND_REDELIVERY,
                    "consumer/./num_redelivered",
                    it -> !it.isLower()
                            && it.hasChanged("config/max_deliver")
                            && it.follows("max_deliver':1.*" + dueAt(it) + ".*(" + PURGE + ")")),
            new Rule(
                    Difference.REMOVAL_WITH_ACK_ALL,
                    "consumer/./num_ack_pending",
                    it -> it.setting("ack_policy").equals("all") && !it.isLower() && !it.isAt("^(ack|pull)")),
            new Rule(
                    Difference.REMOVAL_WITH_ACK_ALL,
                    "consumer/./ack_floor/stream_seq",
                    it -> it.setting("ack_policy").equals("all")
                            && !it.isAt("^(ack|pull)")
                            && it.change("ack_floor/stream_seq") > 0
                            && it.at("consumer/" + it.consumer() + "/num_ack_pending")
                                    .actual()
                                    .equals(it.setting("max_ack_pending"))),
            new Rule(
                    Difference.NEXT_WITHOUT_ACKS,
                    "delivery/.*\\d",
                    it -> it.isAt("NXT")
                            && it.has("503", ".*")
                            && it.setting("ack_policy").equals("none")),
            new Rule(
                    Difference.UNPINNED_ADVISORY,
                    "consumer/.*/pinned_client_id|delivery/.*\\d",
                    it -> it.follows("pinned_client.*pull")
                            && it.isAt("^(create|update) [A-C]")
                            && it.hasChanged("config/priority_policy")
                            && hasDeliveredNoFewer(it)),
            new Rule(
                    Difference.CHANGED_PRIORITY_POLICY,
                    "delivery/.*\\d",
                    it -> hasPulledUnderAnotherPolicy(it) && hasDeliveredNoFewer(it)),
            new Rule(
                    Difference.CHANGED_PRIORITY_POLICY,
                    "delivery/.*\\d",
                    it -> it.has(Mismatch.ABSENT, "message.*")
                            && it.hasChanged("config/priority_policy")
                            && it.follows("pull " + it.consumer() + " [^\n]*min_(ack_)?pending")),
            new Rule(
                    Difference.IMPLIED_SETTINGS,
                    "reply/0",
                    it -> (it.has("ok", ".*counter stream cannot use message TTLs") && it.isAt("marker"))
                            || (it.has(".*(scheduling cannot use discard new|cancel deny .*)", ".*")
                                    && it.follows("sealed")
                                    && it.follows("marker|schedules|deny_"))),
            new Rule(
                    Difference.NO_WAIT_AT_LIMIT,
                    "delivery/.*\\d",
                    it -> it.has(Mismatch.ABSENT, "404 .*")
                            && it.counter("num_pending") == 0
                            && !it.setting("max_ack_pending").matches("|-1")
                            && it.counter("num_ack_pending") - Math.min(0, it.change("num_ack_pending"))
                                    >= Mismatch.number(it.setting("max_ack_pending"))),
            new Rule(
                    Difference.CHANGED_FILTER,
                    "consumer/./(num_pending|delivered/consumer_seq)",
                    it -> !it.isLower() && it.isAt("filter_subject") && it.hasChangedFilter()),
            new Rule(
                    Difference.PURGE_AND_REDELIVERY,
                    "consumer/./num_(ack_pending|redelivered)",
                    it -> !it.isLower() && it.isAt(PURGE) && (it.hasChangedFilter() || it.follows("max_deliver':\\d"))),
            new Rule(
                    Difference.REMOVED_WHILE_PENDING,
                    "consumer/./num_ack_pending",
                    it -> it.isLower() && it.hasChangedFilter()),
            new Rule(
                    Difference.REPLACEMENT_AT_MAX_BYTES,
                    "reply/0",
                    it -> it.has(".*maximum bytes exceeded", "ok") && it.follows("per_subject':[1-9]")),
            new Rule(
                    Difference.LAST_DELIVERY,
                    "advisory/CONSUMER.MAX_DELIVERIES/.*\\d",
                    it -> it.has(Mismatch.ABSENT, "ok")
                            && it.isAt(DUE + "|max_deliver")
                            && it.setting("max_deliver").matches("[1-9]")
                            && Mismatch.number(it.ours().get(it.name() + "/deliveries"))
                                    >= Mismatch.number(it.setting("max_deliver"))),
            new Rule(
                    Difference.REMOVED_WHILE_PENDING,
                    "consumer/./num_(pending|ack_pending|redelivered)",
                    it -> it.isLower() && it.isAt(PURGE)),
            new Rule(
                    Difference.REDELIVERY_ORDER,
                    "delivery/.*\\d",
                    it -> isRedelivery(it, it.reference()) && isRedelivery(it, it.ours()) && it.isLower()),
            new Rule(
                    Difference.PURGE_AND_REDELIVERY,
                    "delivery/.*\\d",
                    it -> isRedelivery(it, it.ours()) && it.follows(dueAt(it) + ".*(" + PURGE + ")")),
            new Rule(
                    Difference.UNPINNED_ADVISORY,
                    "consumer/.*/pinned_client_id",
                    it -> hasRemovedPolicyOfPin(it) && hasDeliveredNoFewer(it)),
            new Rule(
                    Difference.POSITION_OVER_GAPS,
                    "consumer/./(num_pending|delivered/consumer_seq)",
                    Excuses::hasResetBeyondAcknowledged),
            new Rule(
                    Difference.NAK_DELAY_AFTER_UPDATE,
                    "delivery/.*\\d",
                    it -> isRedelivery(it, it.reference())
                            && it.follows("ack " + it.consumer() + ".. -NAK \\{'delay.*expire " + it.consumer())),
            new Rule(
                    Difference.WINDOW_LOWERED_TO_ONE,
                    "delivery/./push/\\d+",
                    it -> isRedelivery(it, it.reference())
                            && it.setting("max_ack_pending").equals("1")
                            && it.counter("num_ack_pending") > 1),
            new Rule(
                    Difference.LATE_PROGRESS,
                    "delivery/.*\\d",
                    it -> isRedelivery(it, it.reference())
                            && it.follows(dueAt(it) + ".*ack " + it.consumer() + ".. \\+WPI")));

    private Excuses() {}

    static Optional<Difference> ofValue(Mismatch mismatch) {
        return find(OF_VALUES, mismatch);
    }

    /** Empty unless each mismatch has an excuse, or can be the effect of a mismatch that has one. */
    static Set<Difference> ofStates(List<Mismatch> mismatches) {
        Set<Difference> excuses = new TreeSet<>();
        List<Mismatch> open = new ArrayList<>(mismatches);
        for (Mismatch cause : mismatches) {
            find(OF_STATES, cause).ifPresent(excuse -> {
                excuses.add(excuse);
                open.removeIf(effect -> canCause(cause, effect));
            });
        }
        return open.isEmpty() ? excuses : Set.of();
    }

    /** A difference in one consumer explains none in another consumer, and no message that only nats-server has. */
    private static boolean canCause(Mismatch cause, Mismatch effect) {
        if (cause.name().matches("(stream|reply)/.*")) {
            return true;
        } else if (cause.name().startsWith("copy")) {
            return effect.name().startsWith("copy");
        }
        return effect.name().matches("(stream|reply)/.*")
                ? !effect.at("stream/state/messages").isLower()
                : effect.consumer().equals(cause.consumer());
    }

    private static Optional<Difference> find(List<Rule> rules, Mismatch it) {
        return rules.stream()
                .filter(rule -> rule.names.matcher(it.name()).matches() && rule.condition.test(it))
                .map(Rule::difference)
                .findFirst();
    }

    /** A pattern for the steps that make messages of this consumer due. */
    private static String dueAt(Mismatch it) {
        return "(ack " + it.consumer() + ".. -NAK|expire " + it.consumer() + ")";
    }

    private static boolean hasDeliveredNoFewer(Mismatch it) {
        return !it.at("consumer/" + it.consumer() + "/delivered/consumer_seq").isLower();
    }

    private static boolean hasRemovedPolicyOfPin(Mismatch it) {
        return it.before().containsKey("consumer/" + it.consumer() + "/priority_groups/0/pinned_client_id")
                && it.hasChanged("config/priority_policy");
    }

    /** The consumer starts later than on nats-server, and still owes as many messages as before the reset. */
    private static boolean hasResetBeyondAcknowledged(Mismatch it) {
        return it.isAt("RESET.S." + it.consumer() + " \\{('seq':0)?}")
                && it.isLower()
                && !it.agreesOn("reply/0/reset_seq")
                && it.follows(PURGE)
                && it.follows("\nack " + it.consumer())
                && owed(it, it.ours()) >= owed(it, it.before());
    }

    private static long owed(Mismatch it, Map<String, String> values) {
        String prefix = "consumer/" + it.consumer();
        return Mismatch.number(values.get(prefix + "/num_pending"))
                + Mismatch.number(values.get(prefix + "/num_ack_pending"));
    }

    private static boolean isRedelivery(Mismatch it, Map<String, String> values) {
        return Mismatch.number(values.get(it.name() + "/deliveries")) > 1;
    }

    /** Whether the messages between two positions are removed, or may be excluded by a filter. */
    private static boolean differsByGap(Mismatch it) {
        long offset = it.name().endsWith("reset_seq") ? 1 : 0;
        long expected = Mismatch.number(it.expected()) - offset;
        long actual = Mismatch.number(it.actual()) - offset;
        return it.follows("(create|update) " + it.consumer() + " [^\n]*filter_subject")
                || LongStream.rangeClosed(Math.min(expected, actual) + 1, Math.max(expected, actual))
                        .noneMatch(it::isStored);
    }

    private static boolean hasOutdatedSelection(Mismatch it) {
        String policy = it.setting("deliver_policy");
        boolean hasRemovals = Mismatch.number(it.reference().get("stream/state/messages"))
                < Mismatch.number(it.reference().get("stream/state/last_seq"));
        return policy.startsWith("last")
                && (it.hasChangedFilter()
                        || it.follows("RESET.S." + it.consumer())
                        || (policy.equals("last_per_subject") && hasRemovals && hasDeliveredNoFewer(it)));
    }

    /** No consumer misses a message, and nats-server is known to leave one behind here. */
    private static boolean hasRemovedUnneededMessage(Mismatch it) {
        if (!it.isLower()
                || !it.at("stream/config/retention").actual().equals("interest")
                || !namesOf(it, "consumer/./(num_(pending|ack_pending)|delivered/consumer_seq)")
                        .allMatch(it::agreesOn)) {
            return false;
        }
        long lastBefore = Mismatch.number(it.before().get("stream/state/last_seq"));
        boolean isAhead = namesOf(it, "consumer/./delivered/stream_seq")
                .anyMatch(name ->
                        Mismatch.number((it.isAt("RESET") ? it.reference() : it.before()).get(name)) > lastBefore);
        boolean isOlderWithoutAcks = it.follows("update S [^\n]*'interest'.*\n")
                && namesOf(it, "consumer/./config/ack_policy")
                        .anyMatch(name -> it.at(name).expected().equals("none"));
        boolean hasLeftExhausted =
                it.isAt("CONSUMER.DELETE|^expire.*inactive|filter_subject") && it.follows("max_deliver':\\d.*" + DUE);
        boolean hasSelectedAgain =
                it.isAt("RESET") && it.setting("deliver_policy").equals("last_per_subject");
        return isAhead || hasSelectedAgain || isOlderWithoutAcks || hasLeftExhausted;
    }

    private static boolean hasKeptUnclaimedMessage(Mismatch it) {
        String updated = "(publish|batch) .*update S [^\n]*'interest'";
        String reset = "create ([A-C]) [^\n]*deliver_policy':'(?!all).*RESET.S.\\1";
        boolean isAckAfterChange = it.isAt("^ack") && it.follows(updated + ".*(create|update) [A-C] ");
        boolean hasMoved = it.follows(reset) || ((it.isAt("RESET") || isAckAfterChange) && it.hasChangedFilter());
        return !it.isLower()
                && it.at("stream/config/retention").actual().equals("interest")
                && (it.follows(updated + ".*deliver_policy':'last") || (it.follows(updated) && hasMoved));
    }

    /** After a purge, an ack floor of nats-server has passed a pending message, so the ack of another consumer removes that message. */
    private static boolean hasKeptUnacknowledgedMessage(Mismatch it) {
        return !it.isLower()
                && it.isAt("^ack")
                && it.follows(PURGE)
                && it.at("stream/config/retention").actual().equals("interest")
                && namesOf(it, "consumer/./ack_floor/stream_seq")
                        .map(it::at)
                        .anyMatch(floor -> floor.isLower() && floor.counter("num_ack_pending") > 0);
    }

    /**
     * The same at an update to {@code interest}. The number of messages can agree, because of {@link Difference#INTEREST_CLEANUP}. No consumer may
     * have fewer messages to deliver than on nats-server.
     */
    private static boolean hasKeptUnacknowledgedFirst(Mismatch it) {
        return it.isLower()
                && it.isAt("^update S .*'interest'")
                && it.follows(PURGE)
                && !it.at("stream/state/messages").isLower()
                && namesOf(it, "consumer/./num_(ack_)?pending").map(it::at).noneMatch(Mismatch::isLower)
                && namesOf(it, "consumer/./ack_floor/stream_seq")
                        .map(it::at)
                        .anyMatch(floor -> floor.isLower()
                                && floor.counter("num_ack_pending") > 0
                                && Mismatch.number(floor.actual()) + 1 == Mismatch.number(it.actual()));
    }

    private static Stream<String> namesOf(Mismatch it, String pattern) {
        return it.reference().keySet().stream().filter(name -> name.matches(pattern));
    }

    private static boolean hasPulledUnderAnotherPolicy(Mismatch it) {
        String policy = it.setting("priority_policy");
        String configured = "(create|update) " + it.consumer() + " [^\n]*";
        String pulled = "pull " + it.consumer();
        return Stream.of("pinned_client", "prioritized")
                        .anyMatch(former -> !policy.equals(former) && it.follows(configured + former + ".*" + pulled))
                || (policy.equals("prioritized") && it.follows(pulled + ".*" + configured + policy));
    }
}
