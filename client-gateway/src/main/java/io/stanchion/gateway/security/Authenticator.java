package io.stanchion.gateway.security;

import io.stanchion.gateway.security.User.ConnectionType;
import io.stanchion.gateway.security.tls.CertificateSubject;
import io.stanchion.gateway.wire.Credentials;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Authenticates the clients of one port, with the methods of nats-server. Immutable; a reload replaces it as a whole. */
public final class Authenticator {
    public static final long TIMEOUT_MILLIS = 2_000;

    /** Accepts every client. */
    public static final Authenticator OPEN = new Authenticator(List.of(), "", TIMEOUT_MILLIS);

    private final List<User> users;
    private final String noAuthUser;
    private final boolean admitsGuests;
    private final long timeoutMillis;
    private final ConnectionType type;
    private final Map<String, User> byName;

    /** Null unless clients log in with JWTs. Then there are no users. */
    private final @Nullable JwtVerifier jwtVerifier;

    private final @Nullable ConfiguredCallout callout;
    private final List<Nkey> proxies;

    /** Logins of plain NATS connections. */
    public Authenticator(List<User> users, String noAuthUser, long timeoutMillis) {
        this(users, noAuthUser, timeoutMillis, ConnectionType.STANDARD);
    }

    /**
     * @param noAuthUser the user for clients without credentials; empty to refuse such clients
     * @param timeoutMillis time within which a client must send CONNECT
     * @param type the connection type of the port; a user may be restricted to some types
     */
    public Authenticator(List<User> users, String noAuthUser, long timeoutMillis, ConnectionType type) {
        this(users, noAuthUser, timeoutMillis, type, null, null, List.of());
    }

    private Authenticator(
            List<User> users,
            String noAuthUser,
            long timeoutMillis,
            ConnectionType type,
            @Nullable JwtVerifier tokens,
            @Nullable ConfiguredCallout callout,
            List<Nkey> proxies) {
        this.proxies = proxies;
        this.callout = callout;
        this.jwtVerifier = tokens;
        this.users = List.copyOf(users);
        this.noAuthUser = noAuthUser;
        this.admitsGuests = true;
        this.timeoutMillis = timeoutMillis;
        this.type = type;
        this.byName = users.stream().collect(Collectors.toUnmodifiableMap(User::name, Function.identity()));
    }

    private Authenticator(Authenticator original, ConnectionType type, String noAuthUser, boolean admitsGuests) {
        this.jwtVerifier = original.jwtVerifier;
        this.callout = original.callout;
        this.proxies = original.proxies;
        this.users = original.users;
        this.noAuthUser = noAuthUser;
        this.admitsGuests = admitsGuests;
        this.timeoutMillis = original.timeoutMillis;
        this.type = type;
        this.byName = original.byName;
    }

    /** Logins with JWTs. */
    public static Authenticator withJwtVerifier(JwtVerifier tokens, long timeoutMillis) {
        return new Authenticator(List.of(), "", timeoutMillis, ConnectionType.STANDARD, tokens, null, List.of());
    }

    /** A copy that finds only the users that are exempt from auth callout. For the other clients, see {@link #delegate}. */
    public Authenticator withCallout(ConfiguredCallout added) {
        return new Authenticator(
                users.stream().map(added::restrict).toList(), noAuthUser, timeoutMillis, type, null, added, proxies);
    }

    public Authenticator withProxies(List<Nkey> trusted) {
        return new Authenticator(users, noAuthUser, timeoutMillis, type, jwtVerifier, callout, trusted);
    }

    /** The keys of the trusted proxies. The caller checks them, see {@link ProxyProof}. */
    public List<Nkey> proxies() {
        return proxies;
    }

    /** Null unless the configuration has {@code auth_callout}. */
    public @Nullable ConfiguredCallout callout() {
        return callout;
    }

    /** Whether users come from JWTs, of accounts or of an auth callout service. Then any account may have users with any permissions. */
    public boolean hasExternalUsers() {
        return jwtVerifier != null || callout != null;
    }

    public ConnectionType type() {
        return type;
    }

    /** A copy for another connection type, which shares the users. */
    public Authenticator forConnectionType(ConnectionType other) {
        return new Authenticator(this, other, noAuthUser, admitsGuests);
    }

    /** A copy without a {@code no_auth_user}, anonymous clients and logins by name. If it has no users either, it admits nobody. */
    public Authenticator withoutGuest() {
        return new Authenticator(this, type, "", false);
    }

    /** A copy whose clients without a login become the same user as at the other port. If that user is unknown here, they are refused. */
    public Authenticator withGuestOf(Authenticator port) {
        Authenticator copy = new Authenticator(this, type, port.noAuthUser, admitsGuests);
        return copy.hasGuestOf(port) ? copy : withoutGuest();
    }

    /** Whether clients without a login become the same user at both ports, or no user at either. */
    public boolean hasGuestOf(Authenticator port) {
        return Objects.equals(guest(), port.guest());
    }

    /** The user of clients without a login, before its connection types and auth callout are considered. */
    private @Nullable User guest() {
        if (!admitsGuests) {
            return null;
        }
        return areOpen() ? User.ANONYMOUS : byName.get(noAuthUser);
    }

    /** Checks the JWTs of clients; null if clients log in as users of the configuration. */
    public @Nullable JwtVerifier jwtVerifier() {
        return jwtVerifier;
    }

    private boolean areOpen() {
        return users.isEmpty() && !hasExternalUsers();
    }

    /** Whether the user may log in to this port without the decision of an auth callout service. */
    private boolean admits(User user) {
        return user.mayConnectBy(type)
                && (admitsGuests || !user.logsInByName())
                && (callout == null || callout.exempts(user, type));
    }

    /** Whether INFO sets {@code auth_required}. As in nats-server, it does so even if anonymous clients are accepted alongside users. */
    public boolean isRequired() {
        User before = beforeConnect();
        return before == null || before.requiresProxy() || (before.equals(User.ANONYMOUS) && hasUsers());
    }

    /** Whether any client can log in to the default account. */
    public boolean admitsToDefaultAccount() {
        return areOpen()
                || callout != null
                || users.stream().anyMatch(user -> user.account().equals(User.ANONYMOUS.account()));
    }

    /** Whether the configuration has users. Without them, everyone may connect, or clients log in with JWTs. */
    public boolean hasUsers() {
        return !users.isEmpty();
    }

    /** Whether any user belongs to this account. With JWTs, the account itself decides that. */
    public boolean hasUsersOf(String account) {
        return hasExternalUsers()
                || users.stream().anyMatch(user -> user.account().equals(account));
    }

    /** Whether any user has restricted permissions. */
    public boolean hasRestrictedUser() {
        return hasExternalUsers()
                || users.stream().anyMatch(user -> !user.permissions().areAll());
    }

    /** Whether INFO must have a nonce, for clients to sign. */
    public boolean needsNonce() {
        return jwtVerifier != null || !proxies.isEmpty() || users.stream().anyMatch(user -> user.nkey() != null);
    }

    public long timeoutMillis() {
        return timeoutMillis;
    }

    /** The user of a client that has not sent CONNECT yet; null if the client must log in first. */
    public @Nullable User beforeConnect() {
        User assumed = guest();
        return assumed != null && admits(assumed) ? assumed : null;
    }

    /** Whether {@link #find} may take a tenth of a second, too long for an event loop. */
    public boolean isSlow(Credentials shown) {
        User claimed = shown.isEmpty() ? null : claimed(shown);
        Password password = claimed == null || !admits(claimed) ? null : claimed.password();
        return password != null && password.isSlow(secretOf(claimed, shown));
    }

    /**
     * Finds the user whose credentials these are.
     *
     * @param nonce the nonce sent to this client in INFO
     * @return null if the client may not connect
     */
    public @Nullable User find(Credentials shown, String nonce) {
        if (areOpen() || isGuest(shown)) {
            return beforeConnect();
        }
        User claimed = claimed(shown);
        return claimed != null && admits(claimed) && isProven(claimed, shown, nonce) ? claimed : null;
    }

    /** Whether these credentials prove nothing, so that the client can only become the {@link #beforeConnect guest}. */
    public boolean isGuest(Credentials shown) {
        return shown.isEmpty() || namesGuest(shown);
    }

    /** Whether the client sends only the name of the {@code no_auth_user}, and that user has no password. */
    private boolean namesGuest(Credentials shown) {
        User guest = noAuthUser.isEmpty() ? null : byName.get(noAuthUser);
        return guest != null
                && guest.password() == null
                && guest.nkey() == null
                && shown.user().equals(noAuthUser)
                && shown.password().isEmpty()
                && shown.nkey().isEmpty();
    }

    /** Finds the user that a client's certificate names; null if there is none. The authority that has signed it vouches for the name. */
    public @Nullable User find(X509Certificate certificate) {
        if (areOpen()) {
            return beforeConnect();
        }
        User named = namedBy(certificate);
        return named != null && admits(named) ? named : null;
    }

    private @Nullable User namedBy(X509Certificate certificate) {
        List<String> names = users.stream()
                .filter(user -> user.hasName() && user.mayConnectBy(type))
                .map(User::name)
                .toList();
        return CertificateSubject.findUser(certificate, names).map(byName::get).orElse(null);
    }

    /**
     * The auth callout for a client that {@code find} does not accept.
     *
     * @param certificate null unless the port maps certificates to users
     * @return null if there is no service, or if the client claims to be an auth user
     */
    public @Nullable DelegatedLogin delegate(Credentials shown, @Nullable X509Certificate certificate) {
        if (callout == null) {
            return null;
        }
        Credentials completed = complete(shown.withJwt(""), certificate);
        User claimed = byName.get(completed.nkey().isEmpty() ? completed.user() : completed.nkey());
        boolean requiresProxy = claimed == null ? callout.requiresProxy() : claimed.requiresProxy();
        return claimed != null && callout.isAuthUser(claimed)
                ? null
                : new DelegatedLogin(
                        callout.service(),
                        completed,
                        DelegatedLogin.Sentinel.NONE,
                        callout.serverTags(),
                        requiresProxy);
    }

    /** As in nats-server, a service sees the user of the certificate, or the {@code no_auth_user}, as if the client had sent it. */
    private Credentials complete(Credentials shown, @Nullable X509Certificate certificate) {
        if (certificate != null && shown.nkey().isEmpty()) {
            User named = namedBy(certificate);
            return named == null ? shown : new Credentials(named.name(), "", "", "", "").or(shown);
        }
        User guest = shown.isEmpty() ? guest() : null;
        if (guest == null) {
            return shown;
        }
        Password password = guest.password();
        return shown.or(
                guest.nkey() == null
                        ? new Credentials(guest.name(), password == null ? "" : password.text(), "", "", "")
                        : new Credentials("", "", "", guest.name(), ""));
    }

    /** Whether the same clients cause the same requests to the same auth callout service, so that its decisions survive a reload. */
    public boolean delegatesLike(Authenticator before) {
        return callout != null
                && before.callout != null
                && callout.service().equals(before.callout.service())
                && callout.serverTags().equals(before.callout.serverTags())
                && noAuthUser.equals(before.noAuthUser)
                && callout.requiresProxy() == before.callout.requiresProxy()
                && (users.equals(before.users)
                        || (users.size() == before.users.size()
                                && before.users.stream().allMatch(this::hasLoginOf)));
    }

    private boolean hasLoginOf(User before) {
        User now = byName.get(before.name());
        return now != null && now.equals(before.withPermissions(now.permissions()));
    }

    /** The user that the client claims to be. An NKey takes precedence over all other credentials. */
    private @Nullable User claimed(Credentials shown) {
        if (!shown.nkey().isEmpty()) {
            User byKey = byName.get(shown.nkey());
            return byKey != null && byKey.nkey() != null ? byKey : null;
        }
        User user = byName.get(shown.user());
        return user != null && user.password() != null && !user.name().equals(User.TOKEN)
                ? user
                : byName.get(User.TOKEN);
    }

    private static boolean isProven(User user, Credentials shown, String nonce) {
        Nkey key = user.nkey();
        Password password = user.password();
        return key != null
                ? key.hasSigned(nonce, shown.signature())
                : password != null && password.matches(secretOf(user, shown));
    }

    private static String secretOf(@Nullable User user, Credentials shown) {
        return user != null && user.name().equals(User.TOKEN) ? shown.token() : shown.password();
    }

    /**
     * Looks a user up again after a reload.
     *
     * @return the current definition of the user; null if its clients must be disconnected
     */
    public @Nullable User renewed(User before) {
        if (before.equals(User.ANONYMOUS)) {
            return beforeConnect();
        }
        User now = byName.get(before.name());
        return now != null && before.hasSameLogin(now) && admits(now) ? now : null;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Authenticator that
                && users.equals(that.users)
                && noAuthUser.equals(that.noAuthUser)
                && admitsGuests == that.admitsGuests
                && timeoutMillis == that.timeoutMillis
                && type == that.type
                && proxies.equals(that.proxies)
                && Objects.equals(callout, that.callout)
                && Objects.equals(jwtVerifier, that.jwtVerifier);
    }

    @Override
    public int hashCode() {
        return users.hashCode();
    }
}
