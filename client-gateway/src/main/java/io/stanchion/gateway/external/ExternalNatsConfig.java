package io.stanchion.gateway.external;

import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;

/**
 * The external NATS server or cluster whose clients this node serves.
 *
 * @param urls empty if this node is the NATS server itself
 */
public record ExternalNatsConfig(List<ServerUrl> urls, Login login, Tls tls) {
    public static final ExternalNatsConfig NONE =
            new ExternalNatsConfig(List.of(), Login.ANONYMOUS, new Tls(false, "", "", "", "", false));

    /**
     * The credentials of this node; unused fields are empty. If several are set, the last one applies.
     *
     * @param credentialsFile a file with a JWT and the seed of its key
     */
    public record Login(String user, String password, String token, String nkeySeedFile, String credentialsFile) {
        public static final Login ANONYMOUS = new Login("", "", "", "", "");

        @Override
        public String toString() {
            return "Login[]"; // credentials must never be logged
        }
    }

    /**
     * @param secure enables TLS even if nothing else is set
     * @param certificateFile this node's certificate chain; empty for none, like the other files
     * @param authorityFile the trusted CAs, instead of the JVM's default trust store
     * @param serverName the name that the server's certificate must have, instead of the host in its URL
     * @param skipsVerification accepts any server certificate
     */
    public record Tls(
            boolean secure,
            String certificateFile,
            String keyFile,
            String authorityFile,
            String serverName,
            boolean skipsVerification) {
        /** For other connections to the same server, such as those to its monitoring port. */
        public SSLContext newContext() throws IOException {
            return ExternalNatsTls.contextOf(this);
        }

        boolean isOn() {
            return secure
                    || skipsVerification
                    || !certificateFile.isEmpty()
                    || !authorityFile.isEmpty()
                    || !serverName.isEmpty();
        }
    }

    public boolean isOn() {
        return !urls.isEmpty();
    }

    /** Whether this node logs in to the server, with any kind of credentials or with a certificate. */
    public boolean hasCredentials() {
        return !login.equals(Login.ANONYMOUS)
                || !tls.certificateFile().isEmpty()
                || urls.stream().anyMatch(url -> !url.login().isEmpty());
    }

    /** The server URLs without credentials, for logging. */
    public String shownUrls() {
        return urls.stream().map(ServerUrl::toString).collect(Collectors.joining(", "));
    }

    boolean isSecure() {
        return tls.isOn() || urls.stream().anyMatch(ServerUrl::isSecure);
    }
}
