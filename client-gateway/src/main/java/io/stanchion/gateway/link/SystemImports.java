package io.stanchion.gateway.link;

import io.stanchion.gateway.core.Subject;
import java.util.Set;

/**
 * The requests that every account of nats-server imports from the system account. The requester's server passes them on in the system
 * account. So a link that carries all accounts must not take them in the requester's account too, or this node would answer twice.
 */
public final class SystemImports {
    private static final Subject PREFIX = Subject.of("$SYS.REQ.");
    private static final Set<Subject> SUBJECTS = Set.of(
            Subject.of("$SYS.REQ.SERVER.PING.CONNZ"),
            Subject.of("$SYS.REQ.ACCOUNT.PING.CONNZ"),
            Subject.of("$SYS.REQ.ACCOUNT.PING.STATZ"));

    private SystemImports() {}

    public static boolean contains(Subject subject) {
        return subject.startsWith(PREFIX) && SUBJECTS.contains(subject);
    }
}
