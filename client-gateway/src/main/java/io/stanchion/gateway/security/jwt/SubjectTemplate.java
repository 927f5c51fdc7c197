package io.stanchion.gateway.security.jwt;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.security.jwt.UserPermissionsAndLimits.Subjects;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Expands the subject templates of a scoped signing key, such as {@code orders.{{name()}}.>}, for one user. A tag with several values
 * yields several subjects.
 */
final class SubjectTemplate {
    private static final Pattern PLACEHOLDER = Pattern.compile("\\{\\{([^}]+)\\}\\}");
    private static final int SUBJECTS_MAX = 4_096;
    private static final String TAG = "tag(";
    private static final String ACCOUNT_TAG = "account-tag(";

    private final Jwt user;
    private final Jwt account;

    private SubjectTemplate(Jwt user, Jwt account) {
        this.user = user;
        this.account = account;
    }

    /** @param scope the permissions of all users of the signing key */
    static UserPermissionsAndLimits fill(UserPermissionsAndLimits scope, Jwt user, Jwt account) throws JwtException {
        SubjectTemplate template = new SubjectTemplate(user, account);
        return scope.withSubjects(template.fill(scope.publish()), template.fill(scope.subscribe()));
    }

    /** If no allowed subject is left, nothing is allowed. An empty list would allow everything. */
    private Subjects fill(Subjects subjects) throws JwtException {
        List<String> allow = fill(subjects.allow(), false);
        List<String> deny = fill(subjects.deny(), true);
        for (String prefix : List.of("", JwtChannelPermissions.CHANNEL, JwtChannelPermissions.CLIENT_ID)) {
            if (hasAny(prefix, subjects.allow()) && !hasAny(prefix, allow)) {
                deny.add(prefix + ">");
            }
        }
        return new Subjects(List.copyOf(allow), List.copyOf(deny));
    }

    private static boolean hasAny(String prefix, List<String> subjects) {
        return subjects.stream().anyMatch(subject -> subject.startsWith(prefix));
    }

    /** @param isComplete whether a template that cannot be expanded is an error; otherwise it is omitted */
    private List<String> fill(List<String> subjects, boolean isComplete) throws JwtException {
        List<String> filled = new ArrayList<>();
        for (String subject : subjects) {
            if (!subject.contains("{{")) {
                filled.add(subject);
                continue;
            }
            for (String made : expand(subject)) {
                if (Subject.of(made).isPattern() && made.indexOf(' ') < 0) {
                    filled.add(made);
                } else if (isComplete) {
                    throw new JwtException("has a template that denies no valid subject for this user");
                }
            }
            checkNumber(filled.size());
        }
        return filled;
    }

    /** Returns the subject for each combination of values. A variable that occurs twice has the same value both times. */
    private Set<String> expand(String subject) throws JwtException {
        Set<String> made = Set.of(subject);
        for (MatchResult placeholder : PLACEHOLDER.matcher(subject).results().toList()) {
            List<String> values = values(placeholder.group(1).strip());
            checkNumber((long) made.size() * values.size());
            Set<String> filled = new LinkedHashSet<>();
            for (String text : made) {
                values.forEach(value -> filled.add(text.replace(placeholder.group(), value)));
            }
            made = filled;
        }
        return made;
    }

    private static void checkNumber(long subjects) throws JwtException {
        if (subjects > SUBJECTS_MAX) {
            throw new JwtException("has a template for more than " + SUBJECTS_MAX + " subjects");
        }
    }

    private List<String> values(String operation) throws JwtException {
        String name = operation.toLowerCase(Locale.ROOT);
        if (name.startsWith(ACCOUNT_TAG) && name.endsWith(")")) {
            return valuesOf(name.substring(ACCOUNT_TAG.length(), name.length() - 1), account.tags());
        }
        if (name.startsWith(TAG) && name.endsWith(")")) {
            return valuesOf(name.substring(TAG.length(), name.length() - 1), user.tags());
        }
        return List.of(
                switch (name) {
                    case "name()" -> user.name();
                    case "subject()" -> user.subject();
                    case "account-name()" -> account.name();
                    case "account-subject()" -> account.subject();
                    default -> throw new JwtException("has a template with an unknown operation");
                });
    }

    /** A tag has the form {@code team:blue}. A missing tag expands to a space, which makes the subject invalid. */
    private static List<String> valuesOf(String tag, List<String> tags) {
        List<String> values = tags.stream()
                .filter(text -> text.startsWith(tag + ":"))
                .map(text -> text.substring(tag.length() + 1))
                .toList();
        return values.isEmpty() ? List.of(" ") : values;
    }
}
