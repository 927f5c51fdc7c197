package io.stanchion.proto;

/**
 * The authenticated identity of a client, within its account. Client IDs, connection IDs and inboxes are public, so only a login shows who owns a session.
 *
 * @param user empty if the client did not have to log in
 * @param isRestricted whether permissions limit what the user may do
 */
public record Login(String user, boolean isRestricted) {
    /** A client that did not have to log in, a client of an external NATS server, or the cluster itself. */
    public static final Login ANONYMOUS = new Login("", false);

    /** A client of another account, or one that has yet to log in. It owns nothing. */
    public static final Login FOREIGN = new Login("", true);

    private static final String REMOTE_PREFIX = "(leaf remote ";
    private static final String ANY_REMOTE = REMOTE_PREFIX + "*";

    /**
     * The subscribers behind one leaf remote. Such a link has no user.
     *
     * @param id has no space
     * @param otherAccount the account that the other server names
     */
    public static Login ofRemote(String id, String otherAccount) {
        return new Login(REMOTE_PREFIX + id + " " + otherAccount + ")", false);
    }

    /** Like the constructor, but allocates nothing for a client without a login. */
    public static Login of(String user, boolean isRestricted) {
        return user.isEmpty() && !isRestricted ? ANONYMOUS : new Login(user, isRestricted);
    }

    /** Reads the field {@code restricted_user} of a command. The names of other users do not matter there. */
    public static Login ofRestrictedUser(String user) {
        return user.isEmpty() ? ANONYMOUS : new Login(user, true);
    }

    /** The value for the field {@code restricted_user} of a command. */
    public String restrictedUser() {
        return isRestricted ? user : "";
    }

    /** See {@link #ofRemote}. */
    public boolean isOfRemote() {
        return user.startsWith(REMOTE_PREFIX);
    }

    /** Only for a login {@link #ofRemote of a remote}, like the next method. */
    public String remoteId() {
        return user.substring(REMOTE_PREFIX.length(), remoteIdEnd());
    }

    /** Stands for all remotes whose other server names the same account. */
    public Login ofAnyRemote() {
        return new Login(ANY_REMOTE + user.substring(remoteIdEnd()), isRestricted);
    }

    private int remoteIdEnd() {
        int space = user.indexOf(' ', REMOTE_PREFIX.length());
        return space < 0 ? user.length() : space;
    }

    /** See {@link #ofAnyRemote}. */
    boolean standsFor(Login other) {
        return user.startsWith(ANY_REMOTE) && other.isOfRemote() && user.equals(other.ofAnyRemote().user);
    }

    public boolean isAuthenticated() {
        return !user.isEmpty();
    }

    public boolean isSameUser(Login other) {
        return isAuthenticated() && user.equals(other.user);
    }

    /**
     * Whether this user shares its inboxes with the other one. Unrestricted users trust each other, as in nats-streaming-server. A restricted
     * user and any other user do not, because the restricted user could name an inbox of the other one.
     */
    public boolean sharesInboxesWith(Login other) {
        return isSameUser(other) || (!isRestricted && !other.isRestricted);
    }

    /** An unrestricted user may use the sessions of all users, as in nats-streaming-server. */
    public boolean mayActFor(Login owner) {
        return !isRestricted || isSameUser(owner);
    }

    /** Logins are compared for each message of JetStream. Without C2, the method that a record generates is several times slower. */
    @Override
    public boolean equals(Object other) {
        return other instanceof Login login && isRestricted == login.isRestricted && user.equals(login.user);
    }

    @Override
    public int hashCode() {
        return 31 * user.hashCode() + Boolean.hashCode(isRestricted);
    }
}
