package io.stanchion.gateway.connection;

import io.stanchion.gateway.core.Subject;

/** Subjects that nats-server reserves for use between servers. Clients may not publish to them or use them as reply subjects. */
final class ReservedSubjects {
    private static final Subject GATEWAY_REPLY = Subject.of("_GR_.");
    private static final Subject SERVICE_REPLY = Subject.of("_R_.");
    private static final Subject JETSTREAM = Subject.of("$JS.");
    private static final Subject RAFT = Subject.of("$NRG.");

    private ReservedSubjects() {}

    static boolean isReserved(Subject subject) {
        return subject.startsWith(GATEWAY_REPLY) || subject.startsWith(RAFT);
    }

    static boolean isReservedReply(Subject reply) {
        return reply.startsWith(SERVICE_REPLY) || reply.startsWith(JETSTREAM) || reply.startsWith(GATEWAY_REPLY);
    }
}
