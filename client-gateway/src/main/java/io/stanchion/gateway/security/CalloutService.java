package io.stanchion.gateway.security;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.SubjectRules;
import java.util.List;
import java.util.stream.Stream;

/**
 * An auth callout service, as the configuration or the JWT of an account defines it.
 *
 * @param issuer the public account key that signs its responses
 * @param account the account in which it receives requests
 * @param authUsers the users as which the service itself connects; the server checks their logins
 * @param xkey the public key for which requests are encrypted; empty for no encryption
 * @param allowedAccounts in the configuration, the accounts whose users the service checks, or empty for all. In a JWT, the other accounts
 *     in which it may place clients, or {@code *} for all
 */
public record CalloutService(
        String issuer, String account, List<String> authUsers, String xkey, List<String> allowedAccounts) {
    public static final String REQUEST_SUBJECT = "$SYS.REQ.USER.AUTH";
    public static final String REPLY_PREFIX = "$SYS._INBOX.";

    private static final List<SubjectRules.Entry> REQUESTS = List.of(SubjectRules.Entry.parse(REQUEST_SUBJECT));
    private static final List<SubjectRules.Entry> REQUESTS_AND_REPLIES =
            List.of(REQUESTS.get(0), SubjectRules.Entry.parse(REPLY_PREFIX + ">"));

    /** The permissions of an auth user in the account of the service. Only servers may send requests. */
    public static Permissions restrictAuthUser(Permissions permissions) {
        return deny(permissions, REQUESTS, List.of());
    }

    /** The permissions of a client that was placed in the account of a service. Requests contain the passwords of other clients. */
    public static Permissions restrictClient(Permissions permissions) {
        return deny(permissions, REQUESTS_AND_REPLIES, REQUESTS_AND_REPLIES);
    }

    private static Permissions deny(
            Permissions before, List<SubjectRules.Entry> publish, List<SubjectRules.Entry> subscribe) {
        return new Permissions(
                deny(before.publish(), publish),
                deny(before.subscribe(), subscribe),
                before.responsesMax(),
                before.responseMillis(),
                before.channels());
    }

    private static SubjectRules deny(SubjectRules before, List<SubjectRules.Entry> more) {
        return new SubjectRules(
                before.allow(),
                Stream.concat(before.deny().stream(), more.stream()).toList());
    }
}
