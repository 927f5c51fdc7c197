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
import java.util.ArrayList;
import java.util.Comparator;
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
    /** Only the presence of these values is compared. */
    private static final Set<String> RANDOM =
            Set.of("id", "ack_time", "pause_remaining", "pinned_id", "pinned_client_id", "Nats-Pin-Id");

    private static final AtomicLong LAST_INBOX = new AtomicLong();

    private final RawNatsClient client;
    private final JetStreamInbox observations;
    private final List<JetStreamInbox> advisories = new ArrayList<>();
    /** By the name under which their messages are compared. */
    private final Map<String, JetStreamInbox> inboxes = new TreeMap<>();
    /** Since the present step began. */
    private final Map<String, List<JetStreamFrame>> received = new TreeMap<>();
    /** Of the present consumers. */
    private final List<JetStreamFrame> deliveries = new ArrayList<>();

    private final Map<String, JsonNode> infos = new TreeMap<>();
    private int pulls;

    HistoryClient(RawNatsClient client) throws IOException {
        this.client = client;
        observations = newInbox();
        for (String events : List.of("ADVISORY.STREAM", "ADVISORY.CONSUMER", "METRIC")) {
            advisories.add(subscribe("$JS.EVENT." + events + ".>"));
        }
        inboxes.put("republished", subscribe("out.>"));
        inboxes.put("reply", newInbox());
        observe();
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
                deliveries.removeIf(delivery -> target.equals("CONSUMER.RESET.S." + consumerOf(delivery)));
            }
            case PUBLISH -> request(target, step.body(), step.headers().toArray(String[]::new));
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

    private static ObjectNode defaults(String name) {
        String json = name.equals(Step.STREAM)
                ? "{'name':'S','subjects':['s.>']}"
                : "{'durable_name':'" + name + "','ack_wait':3600000000000}";
        return (ObjectNode) JsonReply.parse(JsonReply.quoted(json)).json();
    }

    private void configure(String name, String action, JsonNode config) throws IOException, InterruptedException {
        if (name.equals(Step.STREAM)) {
            request(API + "STREAM." + action + ".S", config.toString());
        } else {
            request(
                    API + "CONSUMER.CREATE.S." + name,
                    "{'stream_name':'S','config':" + config + (action.equals("UPDATE") ? ",'action':'update'}" : "}"));
        }
    }

    /** Empty if the consumer has made fewer deliveries. */
    private Optional<JetStreamFrame> delivery(String consumer, int age) {
        return deliveries.stream()
                .filter(delivery -> consumerOf(delivery).equals(consumer))
                .sorted(Comparator.comparingLong(JetStreamFrame::consumerSequence)
                        .reversed())
                .skip(age)
                .findFirst();
    }

    private static String consumerOf(JetStreamFrame delivery) {
        return delivery.reply().split("\\.", -1)[3];
    }

    private void acknowledge(String consumer, int age, String body) throws IOException, InterruptedException {
        Optional<JetStreamFrame> delivery = delivery(consumer, age);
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
        RawMessage reply = inbox.queue().poll(1, TimeUnit.SECONDS);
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
        deliveries.removeIf(delivery -> !infos.containsKey(consumerOf(delivery)));

        Map<String, String> values = new TreeMap<>();
        infos.forEach((name, info) -> flatten(name.equals(Step.STREAM) ? "stream" : "consumer/" + name, info, values));
        received.forEach((name, frames) -> {
            for (int i = 0; i < frames.size(); i++) {
                flatten(name + "/" + i, frames.get(i), values);
            }
        });
        if (received.keySet().stream().anyMatch(name -> name.startsWith("delivery"))) {
            // On both servers, the counters in a reply race with the deliveries that its request causes.
            values.keySet().removeIf(name -> name.matches("reply/0/(delivered|ack_floor|num_|priority_groups).*"));
        }
        return values;
    }

    private static Stream<JetStreamFrame> take(JetStreamInbox inbox) {
        List<RawMessage> messages = new ArrayList<>();
        inbox.queue().drainTo(messages);
        return messages.stream().map(JetStreamFrame::of);
    }

    /** Advisories about different messages have no order. The reference is a single server, which elects no leaders. */
    private void receiveAdvisory(JetStreamFrame frame) {
        if (!frame.subject().contains("LEADER_ELECTED")) {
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
            deliveries.add(frame);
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
        values.put(name, isRandom ? "any" : TIME.matcher(value).replaceAll("now"));
    }

    @Override
    public void close() throws IOException {
        try (client) {
            query("STREAM.DELETE.S", "");
        }
    }
}
