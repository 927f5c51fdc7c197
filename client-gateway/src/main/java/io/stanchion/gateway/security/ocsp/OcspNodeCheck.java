package io.stanchion.gateway.security.ocsp;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Refuses other nodes of the cluster whose latest status is not good. A node without a status is admitted, because an outage of the responder
 * must not stop replication. The requests and the cache of {@link OcspPeerCheck} are not used, because clients can fill them. Thread-safe.
 */
public final class OcspNodeCheck {
    /** How long the first lookup of a certificate may delay its use. The request goes on after that. */
    static final long WAIT_MILLIS_MAX = 2_000;

    private static final int CERTIFICATES_MAX = 128;

    private final OcspService service;
    private final OcspSettings settings;
    private final CertificatePaths paths;

    /** By fingerprint, in the order of last use. Guarded by itself. */
    private final Map<String, OcspNodeStatus> statuses;

    /** The first lookup of a certificate has not ended. That is no fault: the next attempt to connect gets the verdict. */
    public static final class PendingException extends CertificateException {
        private static final long serialVersionUID = 1;

        PendingException() {
            super("the OCSP status of the certificate is not known yet");
        }
    }

    /** @param previous the check before a reload, whose statuses stay in force */
    public OcspNodeCheck(
            OcspService service, OcspSettings settings, CertificatePaths paths, @Nullable OcspNodeCheck previous) {
        this.service = service;
        this.settings = settings;
        this.paths = paths;
        this.statuses = previous == null ? new LinkedHashMap<>(16, 0.75f, true) : previous.statuses;
    }

    /**
     * @param chain which the trust manager has accepted
     * @param staples of the handshake, in the order of the chain
     * @param mayWait whether this thread waits for the first lookup of a certificate, in place of a {@link PendingException}
     */
    public void check(List<X509Certificate> chain, List<byte[]> staples, boolean mayWait) throws CertificateException {
        OcspNodeStatus node;
        try {
            List<OcspCertificate> path = paths.verifiedPath(chain, service.now());
            if (path.isEmpty() || settings.stapling().respondersFor(path.get(0)).isEmpty()) {
                return;
            }
            node = statusOf(path.get(0));
        } catch (GeneralSecurityException | IllegalArgumentException | IllegalStateException e) {
            throw new CertificateException("the chain is malformed, or leads to no trusted authority", e);
        }
        if (!staples.isEmpty()) {
            node.onStaple(staples.get(0));
        }
        if (!mayWait && !node.firstLookup().isDone()) {
            throw new PendingException();
        }
        node.firstLookup().join();
        OcspStatus status = node.status();
        if (status != null && !status.isGood()) {
            throw new CertificateException("the OCSP status of its certificate "
                    + chain.get(0).getSubjectX500Principal() + " is " + status.value() + "; replace that certificate");
        }
    }

    private OcspNodeStatus statusOf(OcspCertificate certificate) {
        String fingerprint = certificate.fingerprint();
        synchronized (statuses) {
            OcspNodeStatus node = statuses.get(fingerprint);
            if (node == null) {
                node = new OcspNodeStatus(service, certificate, settings.fileOf(certificate));
                node.start(settings.stapling());
                statuses.put(fingerprint, node);
                if (statuses.size() > CERTIFICATES_MAX) {
                    statuses.remove(statuses.keySet().iterator().next());
                }
            }
            return node;
        }
    }

    /** Returns at once. Called by one thread. */
    void renewIfDue() {
        synchronized (statuses) {
            statuses.values().forEach(node -> node.renewIfDue(settings.stapling()));
        }
    }
}
