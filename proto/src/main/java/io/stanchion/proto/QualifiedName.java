package io.stanchion.proto;

/**
 * The name of a channel or a client ID, with its account. In the text form, which the log, the database and the admin
 * commands use, the account precedes a slash: {@code BILLING/orders}. Names of the home account have no prefix, so a
 * cluster with streaming in one account has no slash in any name. No valid name of a channel or a client contains a
 * slash.
 *
 * @param account empty for the home account, which is named by the setting {@code streaming.account}
 * @param name as the clients of that account know it
 */
public record QualifiedName(String account, String name) {
    /** The home account, whose names have no prefix. */
    public static final String HOME = "";

    private static final char SEPARATOR = '/';

    public static QualifiedName of(String text) {
        int end = text.indexOf(SEPARATOR);
        return end < 0
                ? new QualifiedName(HOME, text)
                : new QualifiedName(text.substring(0, end), text.substring(end + 1));
    }

    /** The account of a name in text form. */
    public static String accountOf(String text) {
        int end = text.indexOf(SEPARATOR);
        return end < 0 ? HOME : text.substring(0, end);
    }

    /**
     * The full name as text. A client can send any name, valid or not. If a client of the home account sends one with a slash, the text begins
     * with a slash, so it never names something in another account.
     */
    @Override
    public String toString() {
        return account.isEmpty() && name.indexOf(SEPARATOR) < 0 ? name : account + SEPARATOR + name;
    }
}
