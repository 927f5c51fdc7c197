package io.stanchion.chaos.isolation;

import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * What one account does: it creates the stream {@code T} on {@code t.>}, fills it, adds readers, and then repeats one request without waiting
 * for replies. Each part is harmless alone. The costs come from their products, such as filters times subjects.
 */
record Attack(Policy policy, Content content, Readers readers, Filters filters, Request request, Clients clients) {
    private static final int PARTS = 6;
    private static final int DEEP_TOKENS = 28;

    /** The configuration of the stream. */
    enum Policy {
        LIMITS("'retention':'limits'"),
        INTEREST("'retention':'interest'"),
        WORK_QUEUE("'retention':'workqueue'"),
        LAST_VALUE("'max_msgs_per_subject':1"),
        EXPIRING("'max_age':2000000000"),
        REPUBLISHED("'republish':{'src':'t.>','dest':'out.>'}"),
        /** The account has many idle streams with wildcard subjects, with which each new stream is compared. */
        CROWDED("'retention':'limits'"),
        /** Each further stream has this one and all the others as its sources. */
        SOURCED("'max_bytes':20000000");

        final String json;

        Policy(String json) {
            this.json = json;
        }
    }

    /** The stored messages, between two on {@code t.keep}. */
    enum Content {
        FEW(100, 16),
        MANY_SUBJECTS(30_000, 16),
        DEEP_SUBJECTS(5000, 16),
        PURGED_SUBJECTS(100_000, 0),
        LARGE_MESSAGES(40, 900_000);

        final int messages;
        final String payload;

        Content(int messages, int payloadBytes) {
            this.messages = messages;
            this.payload = "x".repeat(payloadBytes);
        }

        String subject(int number) {
            return "t." + "a.".repeat(this == DEEP_SUBJECTS ? DEEP_TOKENS : 1) + number;
        }
    }

    enum Readers {
        NONE,
        PULL_CONSUMERS,
        LAST_PER_SUBJECT,
        /** Push consumers with an ack wait of a millisecond, whose subscriber never acknowledges. */
        REDELIVERIES,
        SUBSCRIPTIONS,
        QUEUE_GROUPS
    }

    /** The subjects that readers and requests ask for. */
    enum Filters {
        ALL(1),
        WILDCARD(1),
        MANY_UNMATCHED(1024),
        /** Each has its own pattern of wildcards, and differs from a deep subject only in the last token. The server refuses 1024 of them. */
        DEEP_UNMATCHED(200);

        final int count;

        Filters(int count) {
            this.count = count;
        }

        String get(int number) {
            return switch (this) {
                case ALL -> "t.>";
                case WILDCARD -> "t.a.*";
                case MANY_UNMATCHED -> "*.*.f" + number;
                case DEEP_UNMATCHED ->
                    IntStream.range(0, DEEP_TOKENS)
                            .mapToObj(bit -> ((number >> bit) & 1) == 0 ? "a." : "*.")
                            .collect(Collectors.joining("", "t.", "f" + number));
            };
        }

        String json() {
            return Frames.array(count, number -> "'" + get(number) + "'");
        }
    }

    /** The connections that repeat the request. */
    enum Clients {
        ONE_AT_LEADER,
        ONE_AT_FOLLOWER,
        MANY_AT_EACH_NODE
    }

    static Attack random(Random random) {
        return new Attack(
                any(Policy.values(), random),
                any(Content.values(), random),
                any(Readers.values(), random),
                any(Filters.values(), random),
                any(Request.values(), random),
                any(Clients.values(), random));
    }

    /** Returns an attack that differs in one part. */
    Attack mutate(Random random) {
        Attack other = random(random);
        int part = random.nextInt(PARTS);
        Attack mutant = new Attack(
                part == 0 ? other.policy : policy,
                part == 1 ? other.content : content,
                part == 2 ? other.readers : readers,
                part == 3 ? other.filters : filters,
                part == 4 ? other.request : request,
                part == 5 ? other.clients : clients);
        return mutant.equals(this) ? mutate(random) : mutant;
    }

    /** The inverse of {@link #toString}. */
    static Attack parse(String text) {
        String[] parts = text.split("/", PARTS);
        return new Attack(
                Policy.valueOf(parts[0]),
                Content.valueOf(parts[1]),
                Readers.valueOf(parts[2]),
                Filters.valueOf(parts[3]),
                Request.valueOf(parts[4]),
                Clients.valueOf(parts[5]));
    }

    /** The body of a request that creates one of the consumers. */
    String consumerJson() {
        String delivery = switch (readers) {
            case LAST_PER_SUBJECT -> "'deliver_policy':'last_per_subject'";
            case REDELIVERIES -> "'deliver_subject':'out.push','ack_wait':1000000";
            default -> "'deliver_policy':'all'";
        };
        return Frames.json(
                "{'stream_name':'T','config':{'ack_policy':'explicit','max_ack_pending':-1,'inactive_threshold':60000000000,'filter_subjects':"
                        + filters.json() + "," + delivery + "}}");
    }

    @Override
    public String toString() {
        return policy + "/" + content + "/" + readers + "/" + filters + "/" + request + "/" + clients;
    }

    private static <T> T any(T[] values, Random random) {
        return values[random.nextInt(values.length)];
    }
}
