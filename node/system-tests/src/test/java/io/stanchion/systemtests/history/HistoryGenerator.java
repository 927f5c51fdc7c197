package io.stanchion.systemtests.history;

import io.stanchion.testkit.Difference;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Makes the history of a seed. Each history uses only a random subset of the features (swarm testing), so that those features meet often.
 *
 * <p>In the templates, {@code <a;b>} is one of the alternatives, {@code #} a sequence near those of the stream, {@code %} a consumer,
 * {@code ~} a subject, and {@code ^} a filter. No timeout elapses during a history, except in a step that waits for it.
 */
final class HistoryGenerator {
    private static final int STEPS = 60;
    private static final String HOUR = "3600000000000";
    private static final String TIME = "'<2001;2099>-01-01T00:00:00Z'";
    private static final Pattern CHOICE = Pattern.compile("<([^<>]*)>");

    private static final List<String> STREAM_SETTINGS = List.of(
            "'max_msgs':<-1;0;1;3;6>",
            "'max_bytes':<-1;40;120;200;400>",
            "'max_msgs_per_subject':<-1;0;1;2;3>",
            "'discard':'<old;new;new>','max_<msgs':4;bytes':180;msgs_per_subject':2>",
            "'discard':'new','discard_new_per_subject':<true;true;false>,'max_msgs_per_subject':<1;2>",
            "'max_msg_size':<-1;10;50>",
            "'max_consumers':<-1;1;2>",
            "'<max_age;duplicate_window>':<0;" + HOUR + ";" + HOUR + "0>",
            "'deny_<delete;purge>':<true;false>",
            "'allow_rollup_hdrs':<true;true;false>",
            "'allow_direct':<true;false>",
            "'allow_msg_<ttl;ttl;schedules;counter>':<true;true;false>",
            "'subject_delete_marker_ttl':<0;" + HOUR + ">",
            "'first_seq':<0;1;4>",
            "'subjects':[<'s.*';'s.a','s.b';'s.*','s.*.*'>]",
            "'subject_transform':<null;{'src':'s.a','dest':'s.b'};{'src':'s.*','dest':'s.c.$1'}>",
            "'republish':<null;{'src':'s.*','dest':'out.$1'};{'src':'s.a','dest':'out.a','headers_only':true}>",
            "'consumer_limits':{<;'max_ack_pending':2;'max_ack_pending':2000;'inactive_threshold':" + HOUR + ">}",
            "<'description':'d';'metadata':{'k':'v'};'compression':'s2';'storage':'memory';'sealed':true>",
            "'retention':'<limits;interest;workqueue>'");

    private static final List<String> CONSUMER_SETTINGS = List.of(
            "'filter_subject':'^','filter_subjects':null",
            "'filter_subject':'','filter_subjects':[<'^';'s.a','s.b';'s.b','s.c.*';'^','^'>]",
            "'ack_policy':'<all;all;none>'",
            "'deliver_policy':'<last;new>'",
            "'deliver_policy':'last_per_subject','filter_subject':'^'",
            "'deliver_policy':<'by_start_sequence','opt_start_seq':#;'by_start_time','opt_start_time':" + TIME + ">",
            "'max_deliver':<-1;1;2;3>",
            "'max_ack_pending':<-1;1;2;4>",
            "'backoff':[<;" + HOUR + ";" + HOUR + "," + HOUR + "0>]",
            "'headers_only':<true;false>",
            "'sample_freq':'<100;100;0>'",
            "<'max_waiting':1;'max_waiting':2;'max_batch':2;'max_bytes':200;'max_expires':" + HOUR + ">",
            "'priority_groups':['g'],'priority_policy':'<overflow;prioritized;pinned_client>'",
            "<'description':'d';'metadata':{'k':'v'};'mem_storage':true;'num_replicas':1;'inactive_threshold':" + HOUR
                    + ";'pause_until':" + TIME + ">");

    private static final List<String> HEADERS = List.of(
            "Nats-Msg-Id: <a;b;c;d>",
            "Nats-Expected-Last-Sequence: #",
            "Nats-Expected-Last-Subject-Sequence: <0;#><;; | Nats-Expected-Last-Subject-Sequence-Subject: ^>",
            "Nats-Expected-<Last-Msg-Id: a;Last-Msg-Id: b;Stream: S;Stream: T>",
            "Nats-Rollup: <sub;sub;sub;all;other>",
            "Nats-TTL: <30m;30m;2h;never;<0;soon>>",
            "Nats-Incr: <+1;-2;x>",
            "Nats-Schedule: <@at 2099-01-01T00:00:00Z;@every 1h> | Nats-Schedule-Target: ~",
            "Color: red");

    private static final List<String> ACTIONS = List.of(
            "ack %.<0;0;1;2> -NAK",
            "ack %.<0;0;1;2> <-NAK;-NAK {'delay':" + HOUR + "};+WPI>",
            "ack %.<0;0;1;2> +TERM<; why>",
            "ack %.<0;0;1;2> +NXT<; 2; {'batch':2,'no_wait':true}>",
            "api STREAM.PURGE.S {<;'seq':#;'keep':<1;2;5>;'seq':#,'keep':1>}",
            "api STREAM.PURGE.S {'filter':'^'<;;,'seq':#;,'keep':<1;2>>}",
            "api STREAM.MSG.DELETE.S {'seq':#<;,'no_erase':true>}",
            "api <STREAM.MSG;DIRECT>.GET.S {<'seq':#;'last_by_subj':'^';'seq':#,'next_by_subj':'^';'start_time':" + TIME
                    + ">}",
            "api DIRECT.GET.S {<'seq':#,'batch':3<;,'next_by_subj':'^'>;'multi_last':['^']<;,'up_to_seq':#;,'batch':1>>}",
            "api <CONSUMER.NAMES.S;CONSUMER.INFO.S.%;STREAM.NAMES {'subject':'^'};STREAM.INFO.S {'subjects_filter':'^'}>",
            "api CONSUMER.DELETE.S.%",
            "api CONSUMER.PAUSE.S.% {<;'pause_until':" + TIME + ">}",
            "api CONSUMER.RESET.S.% {<;'seq':#>}",
            "<join;leave> %",
            "batch <~!;~!,~;~,~!;~,~!,~;~!,~!> b",
            "expire % {<'ack_wait':1000000;'ack_wait':1000000;'ack_wait':1000000;'inactive_threshold':200000000>}",
            "<expire S {'max_age':100000000,'duplicate_window':0};pull % {'batch':3,'expires':"
                    + Replay.SHORT_PULL_NANOS + "};api CONSUMER.UNPIN.S.% {'group':'g'}>");

    private static final String ORIGIN = "{'name':'S'<;;,'opt_start_seq':#>"
            + "<;,'filter_subject':'^';,'subject_transforms':[{'src':'s.*','dest':'m.$1'}]>}";

    /**
     * See {@link Difference#COPY_WITHOUT_CONSUMER} and {@link Difference#PUSH_WITHOUT_ACKS_UNDER_LIMIT}. A direct get goes to the origin or
     * to its mirror at random.
     */
    private static final String NOT_WITH_COPY = ".*(retention|consumer_limits|DIRECT).*";

    private final SplittableRandom random;
    private final boolean hasCopy;

    private final List<String> streamSettings;
    private final List<String> consumerSettings;
    private final List<String> headers;
    private final List<String> actions;
    private final List<String> consumers;
    private final List<String> pushConsumers;
    private final List<Step> steps = new ArrayList<>();
    private final Set<String> created = new HashSet<>();
    private int published;
    private boolean isCopying;

    private HistoryGenerator(long seed) {
        random = new SplittableRandom(seed);
        hasCopy = random.nextInt(6) == 0;
        streamSettings = some(STREAM_SETTINGS, 4);
        consumerSettings = some(CONSUMER_SETTINGS, 4);
        headers = some(HEADERS, 3);
        actions = some(ACTIONS, 5);
        consumers = some(List.of("A", "B", "C"), random.nextInt(1, 6));
        pushConsumers =
                consumers.stream().filter(name -> random.nextInt(4) == 0).toList();
    }

    static List<Step> historyOf(long seed) {
        HistoryGenerator generator = new HistoryGenerator(seed);
        generator.createStream();
        while (generator.steps.size() < STEPS) {
            generator.addAny();
        }
        return List.copyOf(generator.steps);
    }

    private void addAny() {
        int percent = random.nextInt(100);
        if (percent < 30) {
            publish();
        } else if (percent < 33 || (percent < 65 && created.size() < consumers.size())) {
            createConsumer(any(consumers));
        } else if (percent < 50) {
            boolean hasGroups = consumerSettings.toString().contains("priority_groups");
            add("pull % {'batch':<1;1;2;3;8><;,'no_wait':true><;;;;,'max_bytes':<60;150;300>>"
                    + (hasGroups ? ",'group':'g'<;;;,'min_pending':2;,'min_ack_pending':1;,'priority':1>}" : "}"));
        } else if (percent < 62) {
            add("ack %.<0;0;1;2;3> +ACK");
        } else if (percent < 67) {
            add("update S {" + any(streamSettings) + "}");
        } else if (percent < 72) {
            add("update % {" + any(consumerSettings) + "}");
        } else if (hasCopy && percent < 80 && !isCopying) {
            isCopying = true;
            add(
                    "create M {<'mirror':" + ORIGIN + ";'sources':[" + ORIGIN
                            + "]><;;,'max_msgs':3;,'max_msgs_per_subject':1><;,'allow_rollup_hdrs':true><;,'allow_msg_ttl':true>}");
        } else if (percent < 73 && !hasCopy) { // nats-server takes many seconds to notice a new origin
            add("api STREAM.DELETE.S");
            createStream();
        } else {
            String action = any(actions);
            add(action + (action.startsWith("batch") ? joinSome(" | ", headers, 4) : ""));
        }
    }

    private void createStream() {
        created.clear();
        add("create S {'retention':'" + (hasCopy ? "limits" : "<limits;limits;interest;workqueue>")
                + "'<;;;,'storage':'memory'>"
                + ifUsed("Rollup", "allow_rollup_hdrs") + ifUsed("TTL", "allow_msg_ttl")
                + ifUsed("batch <", "allow_atomic") + ifUsed("DIRECT", "allow_direct")
                + ifUsed("Schedule", "allow_msg_schedules") + joinSome(",", streamSettings, 2) + "}");
    }

    private String ifUsed(String feature, String setting) {
        return (headers.toString() + actions).contains(feature) && random.nextInt(4) > 0
                ? ",'" + setting + "':true"
                : "";
    }

    /** No step removes a filter, because nats-server then ignores new messages: {@link Difference#REMOVED_FILTER}. */
    private void createConsumer(String name) {
        boolean isPush = pushConsumers.contains(name);
        add("create " + name + " {'ack_policy':'explicit'"
                + (created.add(name) ? "<;,'filter_subject':'^'>" : ",'filter_subject':'^'")
                + (isPush ? ",'deliver_subject':'push." + name + "'" : "") + joinSome(",", consumerSettings, 3) + "}");
        if (isPush) {
            add("join " + name);
        }
    }

    private void publish() {
        published++;
        add("publish ~ <;m" + published + ";m" + published + ";a-longer-message-" + published + ">"
                + joinSome(" | ", headers, 6));
    }

    private void add(String template) {
        String line = template;
        while (line.contains("<")) {
            line = CHOICE.matcher(line)
                    .replaceAll(choice ->
                            Matcher.quoteReplacement(any(List.of(choice.group(1).split(";", -1)))));
        }
        steps.add(Step.parse(line.chars().mapToObj(this::expand).collect(Collectors.joining())));
    }

    private String expand(int character) {
        return switch (character) {
            case '#' ->
                Integer.toString(
                        random.nextBoolean()
                                ? random.nextInt(published + 3)
                                : Math.max(0, published - random.nextInt(3)));
            case '%' -> any(consumers);
            case '~' -> any(List.of("s.a", "s.a", "s.b", "s.b", "s.c.a"));
            case '^' -> any(List.of("s.a", "s.a", "s.b", "s.*", "s.c.*", "s.>"));
            default -> Character.toString(character);
        };
    }

    private String joinSome(String separator, List<String> all, int oneIn) {
        return all.stream()
                .filter(one -> random.nextInt(oneIn) == 0)
                .map(one -> separator + one)
                .collect(Collectors.joining());
    }

    private List<String> some(List<String> all, int countMax) {
        return Stream.generate(() -> any(all))
                .filter(feature -> !hasCopy || !feature.matches(NOT_WITH_COPY))
                .limit(countMax)
                .distinct()
                .toList();
    }

    private String any(List<String> all) {
        return all.get(random.nextInt(all.size()));
    }
}
