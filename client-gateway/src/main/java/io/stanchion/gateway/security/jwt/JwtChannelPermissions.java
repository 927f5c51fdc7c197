package io.stanchion.gateway.security.jwt;

import io.stanchion.gateway.core.ChannelPermissions;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.core.SubjectRules.Entry;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Channel permissions in a JWT. The JWT tools have no field for them, so they are written as subjects with a prefix:
 * {@code $CHANNEL.orders.*} and {@code $CLIENT_ID.billing}. This also works in scoped signing keys and in the defaults of an account.
 */
final class JwtChannelPermissions {
    static final String CHANNEL = "$CHANNEL.";
    static final String CLIENT_ID = "$CLIENT_ID.";

    private JwtChannelPermissions() {}

    /**
     * Extracts these entries from the subject permissions. As in a configuration file, a user with any such entry may do only what is
     * listed.
     */
    static Permissions split(Permissions written) {
        SubjectRules publish = written.publish();
        SubjectRules subscribe = written.subscribe();
        if (Stream.concat(all(publish), all(subscribe)).allMatch(JwtChannelPermissions::isSubject)) {
            return written;
        }
        SubjectRules clientIds = behind(CLIENT_ID, publish);
        ChannelPermissions channels = new ChannelPermissions(
                behind(CHANNEL, publish),
                behind(CHANNEL, subscribe),
                allowed(clientIds).isEmpty() ? new SubjectRules(null, clientIds.deny()) : clientIds);
        return new Permissions(
                subjects(publish), subjects(subscribe), written.responsesMax(), written.responseMillis(), channels);
    }

    private static SubjectRules subjects(SubjectRules rules) {
        List<Entry> deny =
                rules.deny().stream().filter(JwtChannelPermissions::isSubject).toList();
        List<Entry> allow =
                allowed(rules).stream().filter(JwtChannelPermissions::isSubject).toList();
        return new SubjectRules(rules.allow() == null && !deny.isEmpty() ? null : allow, deny);
    }

    private static SubjectRules behind(String prefix, SubjectRules rules) {
        return new SubjectRules(behind(prefix, allowed(rules)), behind(prefix, rules.deny()));
    }

    private static List<Entry> behind(String prefix, List<Entry> entries) {
        return entries.stream()
                .filter(entry -> startsWith(prefix, entry))
                .map(entry ->
                        new Entry(Subject.of(entry.pattern().toString().substring(prefix.length())), entry.group()))
                .toList();
    }

    private static boolean isSubject(Entry entry) {
        return !startsWith(CHANNEL, entry) && !startsWith(CLIENT_ID, entry);
    }

    private static boolean startsWith(String prefix, Entry entry) {
        return entry.pattern().startsWith(Subject.of(prefix));
    }

    private static List<Entry> allowed(SubjectRules rules) {
        return Objects.requireNonNullElse(rules.allow(), List.of());
    }

    private static Stream<Entry> all(SubjectRules rules) {
        return Stream.concat(allowed(rules).stream(), rules.deny().stream());
    }
}
