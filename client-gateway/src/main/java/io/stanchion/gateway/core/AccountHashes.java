package io.stanchion.gateway.core;

import java.util.Arrays;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Replaces the tokens <code>{{account-hash()}}</code> and their variants in a configured subject with the hash of an account's name. */
public final class AccountHashes {
    private static final int HASH_CHARS = 8;
    private static final Pattern CALL =
            Pattern.compile("\\{\\{\\s*account-hash([a-z-]*)\\s*\\(\\s*\\)\\s*}}", Pattern.CASE_INSENSITIVE);

    private AccountHashes() {}

    /** For a mapping or an export. */
    public static String expand(String subject, String account) {
        return replace(subject, "", account);
    }

    public static String expandImport(String subject, String importer, String exporter) {
        return replace(expand(subject, importer), "-import", exporter);
    }

    /** For the deny lists of a leaf remote. */
    public static List<Subject> expandLeaf(List<Subject> subjects, String spokeAccount, String hubAccount) {
        return subjects.stream()
                .map(subject -> {
                    String text = subject.toString();
                    String expanded = replace(expand(text, spokeAccount), "-leaf-remote", hubAccount);
                    return expanded.equals(text) ? subject : Subject.of(expanded);
                })
                .toList();
    }

    private static String replace(String subject, String variant, String account) {
        if (!subject.contains("{{")) {
            return subject;
        }
        String hash = Base62Hash.of(account, HASH_CHARS);
        return Arrays.stream(subject.split("\\.", -1))
                .map(token -> {
                    Matcher call = CALL.matcher(token);
                    return call.matches() && call.group(1).equalsIgnoreCase(variant) ? hash : token;
                })
                .collect(Collectors.joining("."));
    }
}
