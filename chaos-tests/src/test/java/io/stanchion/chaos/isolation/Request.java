package io.stanchion.chaos.isolation;

import static io.stanchion.chaos.isolation.Frames.api;
import static io.stanchion.chaos.isolation.Frames.array;
import static io.stanchion.chaos.isolation.Frames.request;
import static io.stanchion.chaos.isolation.Frames.withHeaders;

/** The operation that an {@link Attack} repeats. */
enum Request {
    PING,
    SUBSCRIBE,
    PLAIN_PUBLISH,
    PUBLISH,
    MANY_HEADERS,
    EXPECTED_SEQUENCE,
    ROLLUP,
    PURGE,
    DELETE_MESSAGE,
    GET_NEXT,
    GET_LAST,
    STREAM_DETAILS,
    CREATE_STREAM,
    LARGE_JSON,
    CREATE_CONSUMER,
    LIST_CONSUMERS,
    PULL,
    NAK;

    /** Returns the frames of repetition {@code n}, from 0 on. */
    String frames(Attack attack, int n) {
        String subject = attack.content().subject(n);
        String filter = attack.filters().get(n);
        String consumer = "T.c" + n % Attacker.CONSUMERS;
        return switch (this) {
            case PING -> "PING\r\n";
            case SUBSCRIBE -> "SUB " + filter + " " + n + "\r\nUNSUB " + n / 2 + "\r\n";
            case PLAIN_PUBLISH -> request("out.plain", attack.content().payload);
            case PUBLISH -> request(subject, attack.content().payload);
            case MANY_HEADERS -> withHeaders(subject, "Nats-X: y\r\n".repeat(5000) + "Nats-Msg-Id: " + n);
            case EXPECTED_SEQUENCE ->
                withHeaders(
                        "t.keep",
                        "Nats-Expected-Last-Subject-Sequence: 7",
                        "Nats-Expected-Last-Subject-Sequence-Subject: " + filter);
            case ROLLUP -> withHeaders(subject, "Nats-Rollup: " + (n % 1000 == 999 ? "all" : "sub"));
            case PURGE ->
                api(
                        "STREAM.PURGE.T",
                        "{'filter':'" + filter + "','keep':" + Math.max(1, attack.content().messages - n) + "}");
            case DELETE_MESSAGE -> api("STREAM.MSG.DELETE.T", "{'seq':" + (2 * n + 2) + "}");
            case GET_NEXT -> api("DIRECT.GET.T", "{'seq':2,'next_by_subj':'" + filter + "'}");
            case GET_LAST -> api("STREAM.MSG.GET.T", "{'last_by_subj':'" + filter + "'}");
            case STREAM_DETAILS -> api("STREAM.INFO.T", "{'deleted_details':true,'subjects_filter':'" + filter + "'}");
            case CREATE_STREAM -> recreateStream("S" + n % Attacker.FURTHER_STREAMS, attack.filters());
            case LARGE_JSON -> api("STREAM.CREATE.S0", "{'name':'S0','unknown':[" + "{},".repeat(300_000) + "0]}");
            case CREATE_CONSUMER ->
                api("CONSUMER.DELETE." + consumer, "") + api("CONSUMER.CREATE." + consumer, attack.consumerJson());
            case LIST_CONSUMERS -> api("CONSUMER.LIST.T", "");
            case PULL -> api("CONSUMER.MSG.NEXT." + consumer, "{'batch':100000,'expires':1000000000}");
            case NAK ->
                api("CONSUMER.MSG.NEXT." + consumer, "{'batch':10,'no_wait':true}")
                        + request("$JS.ACK." + consumer + ".1." + (n / Attacker.CONSUMERS + 1) + ".1.1.0", "-NAK");
        };
    }

    /** The subjects of all these streams differ only at their ends, so that each check for overlap reads them whole. */
    private static String recreateStream(String name, Attack.Filters filters) {
        String subjects =
                array(filters.count, i -> "'s." + filters.get(i).replace('>', '*') + "." + name + "-" + i + "'");
        return api("STREAM.DELETE." + name, "")
                + api("STREAM.CREATE." + name, "{'name':'" + name + "','subjects':" + subjects + "}");
    }
}
