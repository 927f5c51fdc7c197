package io.stanchion.node.config;

import io.stanchion.gateway.security.tls.OutboundTlsSettings;
import io.stanchion.gateway.security.tls.TlsIdentity.Named;
import io.stanchion.node.config.type.Secret;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.Optional;

/**
 * An account server, such as nats-account-server, from which a node fetches the JWTs of accounts.
 *
 * @param url with http or https, without a login, and with a slash at its end; the public key of an account is appended
 * @param login {@code user:password} for HTTP basic authentication; empty for none
 * @param tls applies to an https URL
 */
public record AccountServerConfig(URI url, Secret login, OutboundTlsSettings tls) {
    /** Empty unless the text is an http or https URL without a query. */
    public static Optional<AccountServerConfig> parse(String text) {
        try {
            URI given = new URI(text.endsWith("/") ? text : text + "/");
            String scheme = String.valueOf(given.getScheme()).toLowerCase(Locale.ROOT);
            String authority = given.getRawAuthority();
            if (!scheme.matches("https?")
                    || authority == null
                    || given.getQuery() != null
                    || given.getFragment() != null) {
                return Optional.empty();
            }
            // URI has no host and no user for a name with an underscore, as containers have.
            String address = authority.substring(authority.lastIndexOf('@') + 1);
            String login = given.getAuthority()
                    .substring(0, Math.max(0, given.getAuthority().lastIndexOf('@')));
            return address.matches("(\\[.+]|[^:]+)(:\\d{1,5})?")
                    ? Optional.of(new AccountServerConfig(
                            new URI(scheme + "://" + address + given.getRawPath()),
                            new Secret(login),
                            tls("", "", "", false)))
                    : Optional.empty();
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }

    /** The values of the block {@code resolver_tls}; a file is empty if it is not set. */
    public static OutboundTlsSettings tls(
            String certificateFile, String keyFile, String authorityFile, boolean isInsecure) {
        return new OutboundTlsSettings(
                new Named("resolver_tls.cert_file", certificateFile),
                new Named("resolver_tls.key_file", keyFile),
                new Named("resolver_tls.ca_file", authorityFile),
                isInsecure);
    }

    public AccountServerConfig with(OutboundTlsSettings files) {
        return new AccountServerConfig(url, login, files);
    }

    public boolean isSecure() {
        return url.getScheme().equals("https");
    }
}
