package io.stanchion.systemtests.history;

import static io.stanchion.systemtests.fixture.JetStreamClient.API;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.JetStreamInbox;
import io.stanchion.systemtests.fixture.JsonReply;
import io.stanchion.systemtests.fixture.RawNatsClient;
import io.stanchion.systemtests.fixture.RawNatsClient.RawMessage;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Performs steps on one server, and describes all that a client can observe as named values. Used by one thread. */
final class HistoryClient implements AutoCloseable {
    /** Any time but the constants of the generator and the zero times. */
    private static final Pattern TIME = Pattern.compile("20(?!01|99)\\d\\d-\\d\\d-\\d\\dT[\\d:.]+Z|\\b\\d{19}\\b");

    private static final int TIME_CHARS_MIN = 19;
    /** Only the presence of these values is compared. */
    private static final Set<String> RANDOM =
            Set.of("id", "ack_time", "pause_remaining", "pinned_id", "pinned_client_id", "Nats-Pin-Id");

    /** These depend on when a copy learns of skipped messages, or contain the identity of its origin. */
    private static final Pattern COPY_PROGRESS =
            Pattern.compile("copy/(first_|last_|num_deleted|bytes|last/hdrs).*|reply/0/(mirror|sources).*");

    private static final Pattern REPLY_COUNTERS =
            Pattern.compile("reply/0/(delivered|ack_floor|num_|priority_groups).*");
    private static final AtomicLong LAST_INBOX = new AtomicLong();

    private final RawNatsClient client;
    private final JetStreamInbox observations;
    private final List<JetStreamInbox> advisories = new ArrayList<>();
    /** By the name under which their messages are compared. */
    private final Map<String, JetStreamInbox> inboxes = new TreeMap<>();
    /** Since the present step began. */
    private final Map<String, List<JetStreamFrame>> received = new TreeMap<>();

    private final Map<String, JsonNode> infos = new TreeMap<>();
    private final Duration replyTimeout;
    private final DeliveryLedger ledger = new DeliveryLedger();
    private int pulls;
    private int batches;
    private boolean hasCopy;

    HistoryClient(RawNatsClient client, Duration replyTimeout) throws IOException {
        this.replyTimeout = replyTimeout;
        this.client = client;
        observations = newInbox();
        deleteStreams();
        for (String events : List.of("ADVISORY.STREAM", "ADVISORY.CONSUMER", "METRIC")) {
            advisories.add(subscribe("$JS.EVENT." + events + ".>"));
        }
        inboxes.put("republished", subscribe("out.>"));
        inboxes.put("reply", newInbox());
    }

    /** Those of the previous history in this account, however that has ended. */
    private void deleteStreams() throws IOException {
        query("STREAM.DELETE.M", "");
        query("STREAM.DELETE.S", "");
    }

    private JetStreamInbox subscribe(String subject) throws IOException {
        return new JetStreamInbox(client, subject, client.subscribe(subject));
    }

    private JetStreamInbox newInbox() throws IOException {
        return subscribe("_INBOX." + LAST_INBOX.incrementAndGet());
    }

    private JsonNode query(String subject, String body) throws IOException {
        client.publishText(API + subject, observations.subject(), JsonReply.quoted(body));
        return observations.next().json().json();
    }

    /** The information about the stream or a consumer at the last observation. */
    JsonNode info(String name) {
        return infos.getOrDefault(name, MissingNode.getInstance());
    }

    void beginStep() {
        received.clear();
    }

    void perform(Step step) throws IOException, InterruptedException {
        String target = step.target();
        switch (step.verb()) {
            case API -> {
                request(API + target, step.body());
                if (target.startsWith("CONSUMER.RESET")
                        && received.getOrDefault("reply", List.of()).stream()
                                .anyMatch(reply -> reply.body().contains("reset_seq")
                                        && !reply.body().contains("err_code"))) {
                    ledger.forget(target::endsWith);
                }
            }
            case PUBLISH -> request(target, step.body(), step.headers().toArray(String[]::new));
            case BATCH -> publishBatch(step);
            case CREATE -> configure(target, "CREATE", defaults(target).setAll(step.fields()));
            case UPDATE, EXPIRE -> {
                ObjectNode present =
                        info(target).get("config") instanceof ObjectNode config ? config.deepCopy() : defaults(target);
                configure(target, "UPDATE", present.setAll(step.fields()));
            }
            case PULL -> pull(target, API + "CONSUMER.MSG.NEXT.S." + target, step.body());
            case ACK -> acknowledge(target.substring(0, 1), Integer.parseInt(target.substring(2)), step.body());
            case JOIN -> {
                if (!inboxes.containsKey("delivery/" + target + "/push")) {
                    inboxes.put("delivery/" + target + "/push", subscribe("push." + target));
                }
            }
            case LEAVE -> {
                for (String name : List.copyOf(inboxes.keySet())) {
                    if (name.startsWith("delivery/" + target)) {
                        inboxes.remove(name).unsubscribe();
                    }
                }
            }
        }
    }

    private void publishBatch(Step step) throws IOException, InterruptedException {
        String[] subjects = step.target().split(",", -1);
        batches++;
        for (int i = 0; i < subjects.length; i++) {
            List<String> headers = new ArrayList<>(subjects[i].endsWith("!") ? step.headers() : List.of());
            headers.addAll(List.of("Nats-Batch-Id: b" + batches, "Nats-Batch-Sequence: " + (i + 1)));
            String subject = subjects[i].replace("!", "");
            if (i < subjects.length - 1) {
                client.publishText(subject, null, step.body(), headers.toArray(String[]::new));
            } else {
                headers.add("Nats-Batch-Commit: 1");
                request(subject, step.body(), headers.toArray(String[]::new));
            }
        }
    }

    private static ObjectNode defaults(String name) {
        String json = switch (name) {
            case Step.STREAM -> "{'name':'S','subjects':['s.>']}";
            case Step.COPY -> "{'name':'M'}";
            case Step.EPHEMERAL -> "{'name':'C','ack_wait':3600000000000,'inactive_threshold':3600000000000}";
            default -> "{'durable_name':'" + name + "','ack_wait':3600000000000}";
        };
        return (ObjectNode) JsonReply.parse(JsonReply.quoted(json)).json();
    }

    private void configure(String name, String action, JsonNode config) throws IOException, InterruptedException {
        hasCopy |= name.equals(Step.COPY);
        if (Step.isStream(name)) {
            request(API + "STREAM." + action + "." + name, config.toString());
        } else {
            request(
                    API + "CONSUMER.CREATE.S." + name,
                    "{'stream_name':'S','config':" + config + (action.equals("UPDATE") ? ",'action':'update'}" : "}"));
        }
    }

    private void acknowledge(String consumer, int age, String body) throws IOException, InterruptedException {
        Optional<JetStreamFrame> delivery = ledger.delivery(consumer, age);
        delivery.ifPresent(frame -> ledger.onAck(frame, body, info(consumer)));
        if (delivery.isPresent() && body.startsWith("+NXT")) {
            pull(consumer, delivery.get().reply(), body);
        } else if (delivery.isPresent()) {
            request(delivery.get().reply(), body);
        }
    }

    private void pull(String consumer, String subject, String body) throws IOException {
        JetStreamInbox inbox = newInbox();
        client.publishText(subject, inbox.subject(), JsonReply.quoted(body));
        inboxes.put("delivery/" + consumer + "/" + ++pulls, inbox);
    }

    /** A missing reply is an observation like any other. */
    private void request(String subject, String body, String... headers) throws IOException, InterruptedException {
        JetStreamInbox inbox = inboxes.get("reply");
        client.publishText(subject, inbox.subject(), JsonReply.quoted(body), headers);
        RawMessage reply = inbox.queue().poll(replyTimeout.toNanos(), TimeUnit.NANOSECONDS);
        if (reply != null) {
            receive("reply", JetStreamFrame.of(reply));
        }
    }

    /** Returns the present state, and the messages since the step began. */
    Map<String, String> observe() throws IOException {
        infos.clear();
        query("CONSUMER.LIST.S", "")
                .path("consumers")
                .forEach(info -> infos.put(info.path("name").asText(), info));
        infos.put(Step.STREAM, query("STREAM.INFO.S", "{'deleted_details':true,'subjects_filter':'>'}"));
        inboxes.forEach((name, inbox) -> take(inbox).forEach(frame -> receive(name, frame)));
        advisories.stream().flatMap(HistoryClient::take).forEach(this::receiveAdvisory);
        ledger.forget(consumer -> !infos.containsKey(consumer));
        consumers()
                .forEach(info -> ledger.onObserved(
                        info, info(Step.STREAM).at("/state/last_seq").asLong()));

        Map<String, String> values = new HashMap<>();
        infos.forEach((name, info) -> flatten(name.equals(Step.STREAM) ? "stream" : "consumer/" + name, info, values));
        received.forEach((name, frames) -> {
            for (int i = 0; i < frames.size(); i++) {
                flatten(name + "/" + i, frames.get(i), values);
            }
        });
        if (hasCopy) {
            flatten("copy", query("STREAM.INFO.M", "{'subjects_filter':'>'}").path("state"), values);
            flatten(
                    "copy/last",
                    query("STREAM.MSG.GET.M", "{'last_by_subj':'>'}").path("message"),
                    values);
            values.keySet().removeIf(COPY_PROGRESS.asMatchPredicate());
        }
        if (received.keySet().stream().anyMatch(name -> name.startsWith("delivery"))) {
            // On both servers, the counters in a reply race with the deliveries that its request causes.
            values.keySet().removeIf(REPLY_COUNTERS.asMatchPredicate());
        }
        return values;
    }

    /** The counters of the last observation that contradict what this client has received and acknowledged. It needs no other server. */
    Map<String, String> audit() throws IOException {
        Map<Long, String> stored = new TreeMap<>();
        for (JsonNode message = messageAfter(0);
                message.has("seq");
                message = messageAfter(message.path("seq").asLong())) {
            stored.put(message.path("seq").asLong(), message.path("subject").asText());
        }
        Map<String, String> faults = new TreeMap<>();
        consumers().forEach(info -> faults.putAll(ledger.audit(info, stored)));
        return faults;
    }

    private Stream<JsonNode> consumers() {
        return infos.values().stream().filter(info -> info.has("delivered"));
    }

    private JsonNode messageAfter(long sequence) throws IOException {
        return query("STREAM.MSG.GET.S", "{'next_by_subj':'>','seq':" + (sequence + 1) + "}")
                .path("message");
    }

    private static Stream<JetStreamFrame> take(JetStreamInbox inbox) {
        List<RawMessage> messages = new ArrayList<>();
        inbox.queue().drainTo(messages);
        return messages.stream().map(JetStreamFrame::of);
    }

    /** Advisories about different messages have no order. The reference is a single server, which elects no leaders. */
    private void receiveAdvisory(JetStreamFrame frame) {
        // A batch whose commit has missed the subjects of the stream times out at any later step.
        boolean isTimeout =
                frame.subject().contains("BATCH_ABANDONED") && frame.body().contains("timeout");
        if (!frame.subject().contains("LEADER_ELECTED") && !isTimeout) {
            String event =
                    frame.subject().replaceFirst("\\$JS\\.EVENT\\.\\w+\\.", "").replaceFirst("\\.S\\.", "/");
            receive(
                    "advisory/" + event + "/"
                            + frame.json().json().path("stream_seq").asLong(),
                    frame);
        }
    }

    private void receive(String name, JetStreamFrame frame) {
        received.computeIfAbsent(name, absent -> new ArrayList<>()).add(frame);
        if (frame.reply().startsWith("$JS.ACK.")) {
            ledger.onDelivery(frame);
        } else if (name.contains("MAX_DELIVERIES")) {
            ledger.onExhausted(frame.json().json());
        }
    }

    private static void flatten(String name, JetStreamFrame frame, Map<String, String> values) {
        boolean isDelivery = frame.reply().startsWith("$JS.ACK.");
        JsonNode json =
                frame.body().startsWith("{") ? JsonReply.parse(frame.body()).json() : MissingNode.getInstance();
        if (json.isObject()) {
            flatten(name, json, values);
        } else {
            put(name + "/body", frame.body(), values);
        }
        if (isDelivery) {
            put(name, "message " + frame.sequence(), values);
            put(name + "/deliveries", Long.toString(frame.deliveries()), values);
            put(name + "/consumer_seq", Long.toString(frame.consumerSequence()), values);
            put(name + "/num_pending", frame.reply().substring(frame.reply().lastIndexOf('.') + 1), values);
        } else if (!json.isObject()) {
            put(name, frame.status().isEmpty() ? "ok" : frame.status(), values);
        }
        if (!frame.subject().startsWith("_INBOX.")) {
            put(name + "/subject", frame.subject(), values);
        }
        frame.headerBlock().lines().skip(1).filter(line -> !line.isEmpty()).forEach(line -> {
            String key = name + "/" + line.substring(0, line.indexOf(':'));
            put(key, (values.getOrDefault(key, "") + line.substring(line.indexOf(':') + 1)).strip(), values);
        });
    }

    private static void flatten(String name, JsonNode json, Map<String, String> values) {
        if (json.isObject()) {
            values.put(
                    name,
                    json.has("error")
                            ? "error " + json.at("/error/err_code") + " "
                                    + json.at("/error/description").asText()
                            : "ok");
            json.properties().stream()
                    .filter(field -> !field.getKey().equals("cluster"))
                    .forEach(field -> flatten(name + "/" + field.getKey(), field.getValue(), values));
        } else if (json.path(0).isObject()) {
            for (int i = 0; i < json.size(); i++) {
                flatten(name + "/" + i, json.get(i), values);
            }
        } else {
            put(name, json.isTextual() ? json.asText() : json.toString(), values);
        }
    }

    private static void put(String name, String value, Map<String, String> values) {
        boolean isRandom = RANDOM.contains(name.substring(name.lastIndexOf('/') + 1));
        values.put(
                name,
                isRandom
                        ? "any"
                        : value.length() < TIME_CHARS_MIN
                                ? value
                                : TIME.matcher(value).replaceAll("now"));
    }

    @Override
    public void close() throws IOException {
        client.close();
    }
}
