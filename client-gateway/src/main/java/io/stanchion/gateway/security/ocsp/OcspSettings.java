package io.stanchion.gateway.security.ocsp;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The OCSP settings that all ports of a node share.
 *
 * @param directory where responses are kept across restarts; null if the node has no data directory
 */
public record OcspSettings(
        Stapling stapling, Cache cache, @Nullable Path directory) {
    public static final OcspSettings DEFAULTS = new OcspSettings(Stapling.DEFAULTS, Cache.DEFAULTS, null);

    /** The name of the directory within the data directory. */
    public static final String SUBDIRECTORY = "ocsp";

    /** Which certificates get a staple, and whether the node stops if their status is not good. */
    public enum Mode {
        /** Certificates with Must-Staple; the node keeps running. */
        AUTO,
        /** Certificates with Must-Staple; the node stops. */
        MUST,
        /** All certificates; the node stops. */
        ALWAYS,
        NEVER
    }

    /**
     * The setting {@code ocsp}.
     *
     * @param responders replace the responders that a certificate names; empty to use those
     * @param isExplicit whether the configuration has the setting; only then does it apply between the nodes of a cluster
     */
    public record Stapling(Mode mode, List<URI> responders, boolean isExplicit) {
        public static final Stapling DEFAULTS = new Stapling(Mode.AUTO, List.of(), false);
        public static final Stapling ON = new Stapling(Mode.AUTO, List.of(), true);
        public static final Stapling OFF = new Stapling(Mode.NEVER, List.of(), true);

        private static final String TLS_FEATURE = "1.3.6.1.5.5.7.1.24";

        /** The responders for the certificate of another server: those of the setting, then those of the certificate. */
        List<String> respondersFor(OcspCertificate other) {
            return Stream.concat(responders.stream().map(URI::toString), other.responders().stream())
                    .toList();
        }

        /** Loads no ASN.1 classes for a certificate without the extension. */
        public boolean appliesTo(X509Certificate certificate) {
            byte[] features = certificate.getExtensionValue(TLS_FEATURE);
            return mode == Mode.ALWAYS
                    || (mode != Mode.NEVER && features != null && OcspCertificate.isMustStaple(features));
        }
    }

    /**
     * The setting {@code ocsp_cache}.
     *
     * @param directory null for that of the node
     * @param preservesRevoked whether a revocation stays in the cache after it has expired
     */
    public record Cache(boolean isOn, @Nullable Path directory, boolean preservesRevoked, Duration saveInterval) {
        public static final Cache DEFAULTS = new Cache(true, null, false, Duration.ofMinutes(5));
    }

    public OcspSettings with(Stapling changed) {
        return new OcspSettings(changed, cache, directory);
    }

    /** The file for the latest response about a certificate; null without a directory. */
    @Nullable
    Path fileOf(OcspCertificate certificate) {
        return directory == null ? null : directory.resolve(certificate.fingerprint() + ".der");
    }

    /** Empty unless the text is an HTTP or HTTPS URL with a host. */
    public static Optional<URI> parseResponder(String text) {
        try {
            URI url = new URI(text);
            return isHttp(text) && url.getHost() != null ? Optional.of(url) : Optional.empty();
        } catch (URISyntaxException e) {
            return Optional.empty();
        }
    }

    static boolean isHttp(String url) {
        return url.matches("(?is)https?://.*");
    }
}
