package io.stanchion.systemtests.jetstream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamFrame;
import io.stanchion.systemtests.fixture.JetStreamServer;
import io.stanchion.systemtests.fixture.JsonReply;
import io.stanchion.systemtests.fixture.RawNatsClient;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.SeededTest;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;

/** One client sends seeded hostile requests, headers, pulls and acks. The node must survive them and their replay, and keep what another client has stored. */
@InSuite(Suite.JETSTREAM)
class JetStreamFuzzIT {
    private static final List<String> NUMBERS = words(
            "0 1 1 2 2 3 7 100 -1 100000000 2147483647 2147483648 4611686018427387903 4611686018427387904 9223372036854775807 -9223372036854775808");
    private static final List<String> ODD_VALUES =
            words("null true 1e400 18446744073709551615 [] [null] {} '' '\\ud800' '\u00ff' '>' [[[[");
    private static final List<String> TOKENS = words("a a a b b c * > \u00ff \u00c3\u00a4 @ $ " + "x".repeat(1_500));
    private static final List<String> TIMES =
            words("0001-01-01T00:00:00Z 2020-01-01T00:00:00Z 2262-04-11T23:47:16Z 9999-12-31T23:59:59Z");
    private static final List<String> REPLIES =
            words("r.a r.a r.a r.a r.a r.b r.* > nobody F0.a $JS.API.STREAM.DELETE.S _STAN.discover.x");
    private static final List<String> ACKS = words("+ACK +ACK -NAK +WPI +TERM +NXT \u00ff");

    private final Random random = new Random();

    private long deliveries;

    private static List<String> words(String text) {
        return List.of(text.split(" ", -1));
    }

    @SeededTest
    void shouldSurviveHostileRequestsAndRestarts(long seed) throws Exception {
        random.setSeed(seed);
        survive(3, 8_000);

        assertThat(deliveries).as("the requests have reached working consumers").isGreaterThan(100);
    }

    private void survive(int rounds, int requests) throws Exception {
        try (JetStreamServer server = JetStreamServer.start(JetStreamServer.Kind.SINGLE);
                JetStreamClient witness = new JetStreamClient(server)) {
            witness.createStream();
            witness.createConsumer();
            for (int round = 1; round <= rounds; round++) {
                witness.store("s.a");
                attack(server, witness, requests);
                if (round < rounds) {
                    witness.restartServer();
                }
                witness.assertState("'messages':" + round);
                JetStreamFrame delivery = witness.pull(1).next();
                assertThat(delivery.sequence()).isEqualTo(round);
                witness.ack(delivery, "+ACK");
            }
            witness.deleteStreams();
        }
    }

    private void attack(JetStreamServer server, JetStreamClient witness, int requests) throws IOException {
        try (RawNatsClient nats = RawNatsClient.connect(server.port())) {
            var replies = nats.subscribe("r.a");
            for (int i = 1; i <= requests; i++) {
                sendOne(nats, pick(words("F0 F0 F1 F1 F2")), "C" + random.nextInt(3));
                if (i % 20 == 0) { // so that later requests find what earlier ones have created
                    nats.roundTrip();
                    witness.api("STREAM.PURGE.S", "'filter':'s.none'").succeeds();
                    for (var reply = replies.poll(); reply != null; reply = replies.poll()) {
                        deliveries += reply.reply().startsWith("$JS.ACK.") ? 1 : 0;
                    }
                }
            }
        }
    }

    private void sendOne(RawNatsClient nats, String stream, String consumer) throws IOException {
        String api = JetStreamClient.API;
        String both = stream + "." + consumer;
        switch (random.nextInt(20)) {
            case 0, 1 ->
                send(nats, api + pick(words("STREAM.CREATE. STREAM.UPDATE.")) + stream, "", streamConfig(stream));
            case 2, 3, 4 -> send(nats, api + "CONSUMER.CREATE." + both, "", consumerConfig(stream));
            case 5, 6, 7 ->
                send(
                        nats,
                        api + "CONSUMER.MSG.NEXT." + both,
                        "",
                        object(stream, "", "batch=# batch=# max_bytes=# expires=# idle_heartbeat=# no_wait=true"));
            case 8, 9, 10 ->
                send(nats, "$JS.ACK." + both + "." + number() + "." + random.nextInt(30) + ".1.1.1", "", ack(stream));
            case 11 -> send(nats, "$JS.ACK." + both + ".1." + number() + "." + number() + ".1.1", "", ack(stream));
            case 12 ->
                send(
                        nats,
                        api + pick(words("STREAM.MSG.GET. DIRECT.GET. STREAM.MSG.DELETE.")) + stream,
                        "",
                        object(stream, "", "seq=# seq=# last_by_subj=@ next_by_subj=@ start_time=T"));
            case 13 ->
                send(
                        nats,
                        api + pick(words("STREAM.PURGE. STREAM.INFO. CONSUMER.LIST.")) + stream,
                        "",
                        object(stream, "", "seq=# keep=# filter=@ subjects_filter=@ offset=# deleted_details=true"));
            case 14 ->
                send(
                        nats,
                        random.nextInt(6) == 0
                                ? api + "STREAM.DELETE." + stream
                                : pick(List.of(
                                                api + "CONSUMER.DELETE.",
                                                api + "CONSUMER.INFO.",
                                                "$JS.FC.C0.",
                                                "$JS.ACK."))
                                        + both,
                        "",
                        "");
            default ->
                send(nats, subject(stream), header(stream) + header(stream), "x".repeat(random.nextInt(3) * 500));
        }
    }

    /** F2 is a mirror, and F1 has a source. */
    private String streamConfig(String stream) {
        String origin = object(
                "F0",
                "'name':'F0'",
                "opt_start_seq=# opt_start_time=T filter_subject=@ subject_transforms=[{'src':'>','dest':'F0.>'}]");
        String input = stream.equals("F2")
                ? "'mirror':" + origin
                : "'subjects':['" + stream + ".>']" + (stream.equals("F1") ? ",'sources':[" + origin + "]" : "");
        return object(
                stream,
                "'name':'" + stream + "','allow_rollup_hdrs':true,'allow_direct':true," + input,
                "republish={'src':'>','dest':'r.>'} subject_transform={'src':@,'dest':@} max_msgs=# max_bytes=# max_age=# max_msgs_per_subject=# max_msg_size=# max_consumers=# duplicate_window=# first_seq=# "
                        + "retention='interest' retention='workqueue' discard='new' no_ack=true consumer_limits={'max_ack_pending':#}");
    }

    private String consumerConfig(String stream) {
        String start = pick(List.of(
                "'all'",
                "'all'",
                "'new'",
                "'last'",
                "'last_per_subject'",
                "'by_start_sequence','opt_start_seq':" + number(),
                "'by_start_time','opt_start_time':'" + pick(TIMES) + "'"));
        String fixed =
                "'ack_policy':" + pick(words("'explicit' 'explicit' 'all' 'none'")) + ",'deliver_policy':" + start;
        return "{'stream_name':'" + stream + "','config':"
                + object(
                        stream,
                        fixed,
                        "ack_wait=# max_deliver=# backoff=[#,#] filter_subject=@ filter_subjects=[@,@] replay_policy='original' max_ack_pending=# "
                                + "deliver_subject='r.a' deliver_subject='r.a','rate_limit_bps':# deliver_subject='r.a','idle_heartbeat':#,'flow_control':true "
                                + "sample_freq='100%' max_waiting=# headers_only=true max_batch=# max_bytes=# inactive_threshold=#")
                + "}";
    }

    private String ack(String stream) {
        String kind = pick(ACKS);
        return kind.equals("+ACK") || random.nextBoolean()
                ? kind
                : kind + " " + object(stream, "", "delay=# batch=# expires=#");
    }

    private String header(String stream) {
        return switch (random.nextInt(16)) {
            case 0, 1 -> "Nats-Msg-Id: " + pick(TOKENS) + "\r\n";
            case 2 -> "Nats-Rollup: " + pick(words("sub sub all \u00ff")) + "\r\n";
            case 3 -> pick(words("Nats-Expected-Last-Sequence: Nats-Expected-Last-Msg-Id:")) + number() + "\r\n";
            case 4 ->
                "Nats-Expected-Last-Subject-Sequence: " + number() + "\r\nNats-Expected-Last-Subject-Sequence-Subject: "
                        + subject(stream) + "\r\n";
            case 5 -> pick(List.of("Nats-", "\r\n\r\n", ":\n", "\u0000"));
            default -> "";
        };
    }

    /** Has the fixed fields and up to three others. In their values, # is a number, @ a subject and T a time. */
    private String object(String stream, String fixed, String optional) {
        StringJoiner fields = new StringJoiner(",", "{", "}");
        if (!fixed.isEmpty()) {
            fields.add(fixed);
        }
        for (int i = random.nextInt(4); i > 0; i--) {
            String[] field = pick(words(optional)).split("=", 2);
            StringBuilder value = new StringBuilder();
            field[1].chars()
                    .forEach(c -> value.append(
                            switch (c) {
                                case '#' -> number();
                                case '@' -> "'" + subject(stream) + "'";
                                case 'T' -> "'" + pick(TIMES) + "'";
                                default -> Character.toString(c);
                            }));
            fields.add("'" + field[0] + "':" + (random.nextInt(12) == 0 ? pick(ODD_VALUES) : value.toString()));
        }
        return fields.toString();
    }

    private String subject(String stream) {
        return stream + "." + pick(TOKENS) + (random.nextInt(3) == 0 ? "." + pick(TOKENS) : "");
    }

    private String number() {
        return pick(NUMBERS);
    }

    private String pick(List<String> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Each character is one byte, so that the text need not be valid UTF-8. */
    private void send(RawNatsClient nats, String subject, String headers, String body) throws IOException {
        String block = headers.isEmpty() ? "" : "NATS/1.0\r\n" + headers + "\r\n";
        String sizes = (block.isEmpty() ? "" : block.length() + " ") + (block.length() + body.length());
        nats.sendRaw(((block.isEmpty() ? "PUB " : "HPUB ") + subject + " " + pick(REPLIES) + " " + sizes + "\r\n"
                        + block + JsonReply.quoted(body) + "\r\n")
                .getBytes(ISO_8859_1));
    }
}
