package io.stanchion.gateway.security.ocsp;

import io.stanchion.gateway.security.ocsp.OcspLookupException.Reason;
import io.stanchion.platform.Platform;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.bouncycastle.asn1.ASN1Integer;
import org.bouncycastle.asn1.ASN1OctetString;
import org.bouncycastle.asn1.ASN1Sequence;
import org.bouncycastle.asn1.x509.AccessDescription;
import org.bouncycastle.asn1.x509.AlgorithmIdentifier;
import org.bouncycastle.asn1.x509.AuthorityInformationAccess;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.cert.X509CertificateHolder;
import org.bouncycastle.cert.jcajce.JcaX509CertificateConverter;
import org.bouncycastle.cert.jcajce.JcaX509CertificateHolder;
import org.bouncycastle.cert.ocsp.BasicOCSPResp;
import org.bouncycastle.cert.ocsp.CertificateID;
import org.bouncycastle.cert.ocsp.OCSPException;
import org.bouncycastle.cert.ocsp.OCSPReqBuilder;
import org.bouncycastle.cert.ocsp.OCSPResp;
import org.bouncycastle.cert.ocsp.RevokedStatus;
import org.bouncycastle.cert.ocsp.SingleResp;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.RuntimeOperatorException;
import org.bouncycastle.operator.jcajce.JcaContentVerifierProviderBuilder;
import org.bouncycastle.operator.jcajce.JcaDigestCalculatorProviderBuilder;

/** A certificate with its issuer. Encodes the request for its status, and verifies the response (RFC 6960). */
record OcspCertificate(X509Certificate certificate, X509Certificate issuer) {
    private static final int STATUS_REQUEST = 5;

    /** @param features the value of the extension "TLS feature" (RFC 7633) */
    static boolean isMustStaple(byte[] features) {
        try {
            ASN1Sequence listed = ASN1Sequence.getInstance(
                    ASN1OctetString.getInstance(features).getOctets());
            return List.of(listed.toArray()).contains(new ASN1Integer(STATUS_REQUEST));
        } catch (IllegalArgumentException | IllegalStateException e) {
            return false; // clients cannot read it either
        }
    }

    /** The HTTP responders that the certificate names. They stay text, so that a malformed URL does not exempt it from the check. */
    List<String> responders() {
        byte[] extension = certificate.getExtensionValue(Extension.authorityInfoAccess.getId());
        if (extension == null) {
            return List.of();
        }
        var access = AuthorityInformationAccess.getInstance(
                ASN1OctetString.getInstance(extension).getOctets());
        return Stream.of(access.getAccessDescriptions())
                .filter(entry -> entry.getAccessMethod().equals(AccessDescription.id_ad_ocsp))
                .map(AccessDescription::getAccessLocation)
                .filter(location -> location.getTagNo() == GeneralName.uniformResourceIdentifier)
                .map(location -> location.getName().toString())
                .filter(OcspSettings::isHttp)
                .toList();
    }

    /** Covers only the signed part: anybody can derive a second valid ECDSA signature, and would evade a cached revocation with it. */
    String fingerprint() {
        try {
            var digest = Platform.sha256();
            digest.update(issuer.getPublicKey().getEncoded());
            return HexFormat.of().formatHex(digest.digest(certificate.getTBSCertificate()));
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("a certificate that was decoded has no encoding", e);
        }
    }

    /** Has no nonce, because most responders sign their responses in advance (RFC 5019). */
    byte[] newRequest() throws OcspLookupException {
        try {
            return new OCSPReqBuilder()
                    .addRequest(id(CertificateID.HASH_SHA1))
                    .build()
                    .getEncoded();
        } catch (OCSPException | OperatorCreationException | GeneralSecurityException | IOException e) {
            throw invalid("the request cannot be encoded: " + e.getMessage());
        }
    }

    private CertificateID id(AlgorithmIdentifier hash)
            throws OCSPException, OperatorCreationException, GeneralSecurityException {
        return new CertificateID(
                new JcaDigestCalculatorProviderBuilder().build().get(hash),
                new JcaX509CertificateHolder(issuer),
                certificate.getSerialNumber());
    }

    boolean hasId(CertificateID id) {
        try {
            return id.getSerialNumber().equals(certificate.getSerialNumber())
                    && id.matchesIssuer(
                            new JcaX509CertificateHolder(issuer), new JcaDigestCalculatorProviderBuilder().build());
        } catch (OCSPException | OperatorCreationException | GeneralSecurityException e) {
            return false; // an unknown hash algorithm
        }
    }

    /** Checks who has signed the response, and that it is about this certificate. The caller checks its validity period. */
    SignedOcspStatus verify(byte[] encoded, Instant now) throws OcspLookupException {
        try {
            OCSPResp response = new OCSPResp(encoded);
            if (response.getStatus() != OCSPResp.SUCCESSFUL
                    || !(response.getResponseObject() instanceof BasicOCSPResp basic)) {
                throw invalid("the response is the OCSP error " + response.getStatus());
            } else if (!isAuthorized(basic, now)) {
                throw invalid("the response is signed neither by the issuer nor by a valid OCSP signer of the issuer");
            }
            for (SingleResp single : basic.getResponses()) {
                if (hasId(single.getCertID())) {
                    return new SignedOcspStatus(statusOf(single), encoded);
                }
            }
            throw invalid("the response is about another certificate");
        } catch (OcspLookupException e) {
            throw e;
        } catch (IOException | OCSPException | GeneralSecurityException | RuntimeException e) {
            throw invalid("the response is malformed"); // Bouncy Castle reports that with many unchecked exceptions
        }
    }

    /** Empty if the response is missing, damaged or forged. */
    Optional<SignedOcspStatus> tryVerify(byte[] encoded, Instant now) {
        try {
            return Optional.of(verify(encoded, now));
        } catch (OcspLookupException e) {
            return Optional.empty();
        }
    }

    private static OcspStatus statusOf(SingleResp single) throws OcspLookupException {
        if (!single.getCriticalExtensionOIDs().isEmpty()) {
            throw invalid("the response has an unknown critical extension");
        }
        var status = single.getCertStatus(); // null stands for good
        OcspStatus.Value ifNotGood =
                status instanceof RevokedStatus ? OcspStatus.Value.REVOKED : OcspStatus.Value.UNKNOWN;
        Date next = single.getNextUpdate();
        return new OcspStatus(
                status == null ? OcspStatus.Value.GOOD : ifNotGood,
                single.getThisUpdate().toInstant(),
                next == null ? null : next.toInstant());
    }

    private boolean isAuthorized(BasicOCSPResp response, Instant now) throws GeneralSecurityException {
        for (X509CertificateHolder enclosed : response.getCerts()) {
            X509Certificate signer = new JcaX509CertificateConverter().getCertificate(enclosed);
            List<String> usages = signer.getExtendedKeyUsage();
            if (usages != null
                    && usages.contains(KeyPurposeId.id_kp_OCSPSigning.getId())
                    && CertificatePaths.isValidAt(signer, now)
                    && CertificatePaths.hasIssued(issuer, signer)
                    && hasSigned(signer, response)) {
                return true;
            }
        }
        return hasSigned(issuer, response);
    }

    private static boolean hasSigned(X509Certificate signer, BasicOCSPResp response) {
        try {
            return response.isSignatureValid(new JcaContentVerifierProviderBuilder().build(signer.getPublicKey()));
        } catch (OCSPException | OperatorCreationException | RuntimeOperatorException e) {
            return false; // a key of another algorithm or size
        }
    }

    private static OcspLookupException invalid(String message) {
        return new OcspLookupException(Reason.INVALID, message);
    }
}
