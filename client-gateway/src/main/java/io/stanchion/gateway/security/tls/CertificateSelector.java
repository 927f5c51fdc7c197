package io.stanchion.gateway.security.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the certificate for a handshake. As in nats-server, a client gets the first certificate for the host name that it asks for (SNI),
 * or else the first of all. Java's own key manager ignores SNI, and its key stores refuse a chain that is out of order. Immutable.
 */
public final class CertificateSelector extends X509ExtendedKeyManager {
    /** Aliases are unique in the process, so that a handshake during a renewal never mixes an old key with a new certificate. */
    private static final AtomicLong ALIASES = new AtomicLong();

    private final Map<String, Entry> entries = new LinkedHashMap<>();
    private final Predicate<X509Certificate> isServable;

    /** @param hosts the DNS names of the certificate, in lower case */
    private record Entry(String alias, CertifiedKey key, Set<String> hosts) {
        boolean isFor(String host) {
            int dot = host.indexOf('.');
            return hosts.contains(host) || (dot > 0 && hosts.contains("*" + host.substring(dot)));
        }
    }

    /** @param keys at least one */
    public CertificateSelector(List<CertifiedKey> keys) {
        this(keys, certificate -> true);
    }

    /** @param isServable whether a server may present a certificate now */
    CertificateSelector(List<CertifiedKey> keys, Predicate<X509Certificate> isServable) {
        this.isServable = isServable;
        for (CertifiedKey key : keys) {
            String alias = "key-" + ALIASES.incrementAndGet();
            Set<String> hosts = AlternativeNames.hosts(key.certificate()).stream()
                    .map(host -> host.toLowerCase(Locale.ROOT))
                    .collect(Collectors.toSet());
            entries.put(alias, new Entry(alias, key, hosts));
        }
    }

    /**
     * More than one if there are certificates with different key types for a host. The handshake selects a type that the client supports.
     */
    private List<Entry> candidates(@Nullable SSLSession handshake) {
        String host = requestedHost(handshake);
        List<Entry> named =
                entries.values().stream().filter(entry -> entry.isFor(host)).toList();
        if (!named.isEmpty()) {
            return named;
        }
        Entry first = entries.values().iterator().next();
        return entries.values().stream()
                .filter(entry -> entry.hosts().equals(first.hosts()))
                .toList();
    }

    private List<Entry> servable(@Nullable SSLSession handshake) {
        return candidates(handshake).stream()
                .filter(entry -> isServable.test(entry.key().certificate()))
                .toList();
    }

    /** The certificates from the authorities that a server names. If there are none, all: the server then logs why it refuses one. */
    private Collection<Entry> issuedBy(Principal @Nullable [] issuers) {
        List<Principal> named = issuers == null ? List.of() : List.of(issuers);
        List<Entry> issued = entries.values().stream()
                .filter(entry ->
                        entry.key().chain().stream().anyMatch(each -> named.contains(each.getIssuerX500Principal())))
                .toList();
        return issued.isEmpty() ? entries.values() : issued;
    }

    private static String requestedHost(@Nullable SSLSession handshake) {
        if (handshake instanceof ExtendedSSLSession session) {
            for (var name : session.getRequestedServerNames()) {
                if (name instanceof SNIHostName host) {
                    return host.getAsciiName().toLowerCase(Locale.ROOT);
                }
            }
        }
        return "";
    }

    private static Stream<String> aliases(Collection<Entry> candidates, String... keyTypes) {
        return candidates.stream()
                .filter(entry -> List.of(keyTypes)
                        .contains(entry.key().certificate().getPublicKey().getAlgorithm()))
                .map(Entry::alias);
    }

    private static @Nullable String firstAlias(Collection<Entry> candidates, String... keyTypes) {
        return aliases(candidates, keyTypes).findFirst().orElse(null);
    }

    @Override
    public @Nullable String chooseEngineServerAlias(
            String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return firstAlias(servable(engine == null ? null : engine.getHandshakeSession()), keyType);
    }

    @Override
    public @Nullable String chooseServerAlias(String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return firstAlias(servable(socket instanceof SSLSocket tls ? tls.getHandshakeSession() : null), keyType);
    }

    @Override
    public @Nullable String chooseEngineClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
        return firstAlias(issuedBy(issuers), keyTypes);
    }

    @Override
    public @Nullable String chooseClientAlias(
            String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
        return firstAlias(issuedBy(issuers), keyTypes);
    }

    @Override
    public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
        String[] aliases = aliases(entries.values(), keyType).toArray(String[]::new);
        return aliases.length == 0 ? null : aliases;
    }

    @Override
    public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
        return getServerAliases(keyType, issuers);
    }

    @Override
    public X509Certificate @Nullable [] getCertificateChain(String alias) {
        Entry entry = entries.get(alias);
        return entry == null ? null : entry.key().chain().toArray(X509Certificate[]::new);
    }

    @Override
    public @Nullable PrivateKey getPrivateKey(String alias) {
        Entry entry = entries.get(alias);
        return entry == null ? null : entry.key().key();
    }
}
