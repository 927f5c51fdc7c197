package io.stanchion.gateway.security.jwt;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.core.SubjectRules.Entry;
import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.security.User.ConnectionType;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The permissions and limits of a user, from the user JWT or from the account's scoped signing key.
 *
 * @param allowed the permitted connection types; empty for all
 * @param subscriptionsMax negative for no limit
 * @param payloadMaxBytes negative for no limit
 * @param isBearer whether the JWT suffices to log in, without a signed nonce
 * @param wantsProxy whether the user may only connect through a trusted proxy
 */
record UserPermissionsAndLimits(
        Subjects publish,
        Subjects subscribe,
        @Nullable Responses responses,
        AllowedNetworks sources,
        AllowedConnectTimes times,
        long subscriptionsMax,
        long payloadMaxBytes,
        boolean isBearer,
        boolean wantsProxy,
        List<String> allowed) {
    private static final int ANSWERS_MAX = 1;
    private static final long ANSWER_MILLIS = TimeUnit.MINUTES.toMillis(2);

    /** Subjects as written in the JWT, possibly with templates. */
    record Subjects(List<String> allow, List<String> deny) {
        private static Subjects read(ClaimFields fields) throws JwtException {
            return new Subjects(fields.texts("allow"), fields.texts("deny"));
        }

        private boolean areNone() {
            return allow.isEmpty() && deny.isEmpty();
        }

        private SubjectRules rules(boolean withGroups) throws JwtException {
            return new SubjectRules(allow.isEmpty() ? null : entries(allow, withGroups), entries(deny, withGroups));
        }

        private static List<Entry> entries(List<String> texts, boolean withGroups) throws JwtException {
            List<Entry> entries = new ArrayList<>();
            for (String text : texts) {
                try {
                    entries.add(Entry.parse(text));
                } catch (IllegalArgumentException e) {
                    throw new JwtException("permits or denies an invalid subject");
                }
                if (!withGroups && text.strip().indexOf(' ') >= 0) {
                    throw new JwtException("names a queue group in a permission to publish");
                }
            }
            return List.copyOf(entries);
        }
    }

    /** How often and for how long the user may reply to a message, regardless of its publish permissions. */
    record Responses(int max, long millis) {
        private static Responses read(ClaimFields fields) throws JwtException {
            long max = fields.number("max", 0);
            long nanos = fields.number("ttl", 0);
            return new Responses(
                    max == 0 ? ANSWERS_MAX : (int) Math.max(-1, Math.min(max, Integer.MAX_VALUE)),
                    nanos == 0 ? ANSWER_MILLIS : nanos < 0 ? -1 : Math.max(1, TimeUnit.NANOSECONDS.toMillis(nanos)));
        }
    }

    /** @param missingMax the value of a limit that the JWT omits */
    static UserPermissionsAndLimits read(ClaimFields fields, long missingMax) throws JwtException {
        return new UserPermissionsAndLimits(
                Subjects.read(fields.object("pub")),
                Subjects.read(fields.object("sub")),
                fields.has("resp") ? Responses.read(fields.object("resp")) : null,
                AllowedNetworks.read(fields),
                AllowedConnectTimes.read(fields),
                fields.number("subs", missingMax),
                fields.number("payload", missingMax),
                fields.flag("bearer_token"),
                fields.flag("proxy_required"),
                fields.texts("allowed_connection_types"));
    }

    /** Whether the JWT sets nothing, as is required for the user of a scoped signing key. */
    boolean isEmpty() {
        return haveNoSubjects()
                && sources.equals(AllowedNetworks.ALL)
                && times.equals(AllowedConnectTimes.ALWAYS)
                && subscriptionsMax == 0
                && payloadMaxBytes == 0
                && !isBearer
                && !wantsProxy
                && allowed.isEmpty();
    }

    private boolean haveNoSubjects() {
        return publish.areNone() && subscribe.areNone() && responses == null;
    }

    UserPermissionsAndLimits withSubjects(Subjects newPublish, Subjects newSubscribe) {
        return new UserPermissionsAndLimits(
                newPublish,
                newSubscribe,
                responses,
                sources,
                times,
                subscriptionsMax,
                payloadMaxBytes,
                isBearer,
                wantsProxy,
                allowed);
    }

    /** Null if the JWT names no permissions, so that those of the account apply. */
    @Nullable
    Permissions permissions() throws JwtException {
        if (haveNoSubjects()) {
            return null;
        }
        int answersMax = responses == null ? 0 : responses.max();
        long answerMillis = responses == null ? 0 : responses.millis();
        return JwtChannelPermissions.split(
                new Permissions(publish.rules(false), subscribe.rules(true), answersMax, answerMillis));
    }

    /** The permitted connection types that this server recognizes. */
    Set<ConnectionType> connectionTypes() throws JwtException {
        Set<ConnectionType> types = EnumSet.noneOf(ConnectionType.class);
        for (ConnectionType type : ConnectionType.values()) {
            if (allowed.stream().anyMatch(type.name()::equalsIgnoreCase)) {
                types.add(type);
            }
        }
        if (types.isEmpty() && !allowed.isEmpty()) {
            throw new JwtException("allows only connection types that this server does not know");
        }
        return types;
    }

    /** Returns the connection types that the user may use; empty for all. */
    Set<ConnectionType> checkOrigin(String ip, ConnectionType type) throws JwtException {
        Set<ConnectionType> types = connectionTypes();
        if (!types.isEmpty() && !types.contains(type)) {
            throw new JwtException("the user may not connect this way, only by " + types);
        }
        if (!sources.contain(ip)) {
            throw new JwtException("the user may not connect from this address");
        }
        return types;
    }

    /** Returns the end of the time range in which the user may be connected now. */
    Instant checkTimeOfDay(Instant now) throws JwtException {
        Instant end = times.end(now);
        if (end == null) {
            throw new JwtException(JwtException.Failure.USER_EXPIRED, "the user may not connect at this time of day");
        }
        return end;
    }
}
