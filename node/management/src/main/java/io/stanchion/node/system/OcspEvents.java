package io.stanchion.node.system;

import com.fasterxml.jackson.core.JsonGenerator;
import io.stanchion.gateway.security.ocsp.OcspPeerKind;
import io.stanchion.gateway.security.ocsp.OcspRejection;
import io.stanchion.gateway.security.tls.CertificateSubject;
import io.stanchion.gateway.wire.Json;
import io.stanchion.platform.Platform;
import java.io.IOException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;

/** Events about peers that {@code ocsp_peer} has refused. */
record OcspEvents(ServerEnvelopeWriter envelope, EventPublisher events, String serverId) {
    void publish(OcspRejection rejection) {
        String prefix = "$SYS.SERVER." + serverId + ".OCSP.PEER.";
        events.publish(
                prefix + "LINK.INVALID",
                () -> envelope.event("ocsp_peer_link_invalid", json -> {
                    writeCertificate(json, "link", rejection.invalid());
                    writeCertificate(json, "peer", rejection.peer());
                    json.writeStringField("reason", rejection.reason());
                }));
        events.publish(
                prefix + "CONN.REJECT",
                () -> envelope.event("ocsp_peer_reject", json -> {
                    json.writeStringField("kind", rejection.kind() == OcspPeerKind.CLIENT ? "Client" : "Leafnode");
                    writeCertificate(json, "peer", rejection.peer());
                    json.writeStringField("reason", rejection.summary());
                }));
    }

    private static void writeCertificate(JsonGenerator json, String name, X509Certificate certificate)
            throws IOException {
        byte[] encoded;
        try {
            encoded = certificate.getEncoded();
        } catch (CertificateEncodingException e) {
            throw new IOException(e);
        }
        json.writeObjectFieldStart(name);
        Json.writeIfSet(json, "subject", new CertificateSubject(certificate.getSubjectX500Principal()).standardForm());
        Json.writeIfSet(json, "issuer", new CertificateSubject(certificate.getIssuerX500Principal()).standardForm());
        json.writeBinaryField("fingerprint", Platform.sha256().digest(encoded));
        json.writeBinaryField("raw", encoded);
        json.writeEndObject();
    }
}
