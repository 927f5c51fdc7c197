package io.stanchion.gateway.security.jwt;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectMapping;
import io.stanchion.gateway.core.account.Import;
import io.stanchion.gateway.security.JwtException;
import io.stanchion.gateway.security.JwtException.Failure;
import io.stanchion.gateway.security.jwt.ImportsExports.Export;
import io.stanchion.gateway.security.jwt.ImportsExports.ImportClaim;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Validates the imports of an account, as nats-server does: the other account must export the subject, and a private export also needs an
 * activation token, a JWT in which the exporter names the importer. Immutable.
 */
final class ImportValidator {
    private final TrustedOperators trustedOperators;
    private final AccountJwtCache accounts;
    private final Instant now;
    private final AccountJwt importer;

    private final List<Import> found = new ArrayList<>();
    private final List<String> refusals = new ArrayList<>();
    private Instant until = Instant.MAX;

    private ImportValidator(
            TrustedOperators trustedOperators, AccountJwtCache accounts, Instant now, AccountJwt importer) {
        this.trustedOperators = trustedOperators;
        this.accounts = accounts;
        this.now = now;
        this.importer = importer;
    }

    static JwtAuthenticator.Imports find(
            TrustedOperators trustedOperators, AccountJwtCache accounts, Instant now, AccountJwt importer) {
        ImportValidator check = new ImportValidator(trustedOperators, accounts, now, importer);
        importer.importsExports().imports().forEach(check::add);
        return new JwtAuthenticator.Imports(
                List.copyOf(check.found),
                List.copyOf(check.refusals),
                check.until,
                importer.importsExports().tracing(),
                MappingClaims.of(importer));
    }

    private void add(ImportClaim importClaim) {
        try {
            Import allowed = check(importClaim);
            if (found.stream().noneMatch(other -> isSame(other, allowed))) {
                found.add(allowed);
            }
        } catch (JwtException e) {
            SubjectMapping mapping = importClaim.mapping();
            refusals.add((mapping == null ? "a subject" : mapping.source()) + " from the account "
                    + importClaim.exporter() + ": " + e.getMessage());
        }
    }

    /** Detects duplicate imports, which would deliver each stream message twice, or two replies to a request. */
    private static boolean isSame(Import one, Import other) {
        return one.kind() == other.kind()
                && one.mapping().target().equals(other.mapping().target())
                && (one.kind() == Import.Kind.SERVICE || one.exporter().equals(other.exporter()));
    }

    private Import check(ImportClaim importClaim) throws JwtException {
        SubjectMapping mapping = importClaim.mapping();
        if (mapping == null) {
            throw new JwtException("the subject is invalid, or has different wildcards in the two accounts");
        }
        AccountJwt exporter = accounts.find(importClaim.exporter());
        if (exporter == null
                || !trustedOperators.issuers().contains(exporter.head().issuer())) {
            throw new JwtException("there is no JWT of this account");
        }
        Export export = exportOf(exporter, importClaim, mapping.source());
        if (export.isPrivate()) {
            checkActivation(importClaim, mapping.source(), exporter, export);
        }
        return new Import(
                importClaim.kind(),
                importClaim.exporter(),
                mapping,
                new Import.Responses(
                        export.isSingle(), export.responseMillis(), importClaim.sharesClientInfo(), export.latency()),
                importClaim.kind() == Import.Kind.STREAM ? importClaim.allowsTrace() : export.allowsTrace());
    }

    /** An export of exactly this subject takes precedence over all others. */
    private Export exportOf(AccountJwt exporter, ImportClaim importClaim, Subject subject) throws JwtException {
        List<Export> covering = exporter.importsExports().exports().stream()
                .filter(export ->
                        export.kind() == importClaim.kind() && export.subject().covers(subject))
                .toList();
        List<Export> exact = covering.stream()
                .filter(export -> export.subject().equals(subject))
                .toList();
        return (exact.isEmpty() ? covering : exact)
                .stream()
                        .filter(export -> isMeantFor(export, subject))
                        .findFirst()
                        .orElseThrow(() -> new JwtException("it does not export this subject to the importer"));
    }

    private boolean isMeantFor(Export export, Subject subject) {
        String[] tokens = subject.toString().split("\\.", -1);
        int position = export.accountToken();
        return position <= 0
                || (position <= tokens.length
                        && tokens[position - 1].equals(importer.head().subject()));
    }

    private void checkActivation(ImportClaim importClaim, Subject subject, AccountJwt exporter, Export export)
            throws JwtException {
        if (importClaim.activation().isEmpty()) {
            throw new JwtException("the export is private, and the import has no activation");
        }
        Jwt activation = Jwt.decode(Jwt.Kind.ACTIVATION, importClaim.activation());
        ClaimFields content = activation.content();
        String kind = content.text(activation.version() == 1 ? "type" : "kind");
        String key = exporter.head().subject();
        boolean isOfExporter = activation.issuerAccount().isEmpty()
                ? activation.issuer().equals(key)
                : activation.issuerAccount().equals(key) && trustedOperators.isIssuer(exporter, activation.issuer());
        if (!isOfExporter) {
            throw new JwtException("the activation is not signed by this account");
        } else if (!activation.subject().equals(importer.head().subject())) {
            throw new JwtException("the activation is for another importer");
        } else if (ImportsExports.kindOf(kind) != importClaim.kind()
                || !Subject.of(content.text("subject")).covers(subject)) {
            throw new JwtException("the activation is for another subject");
        } else if (AccountJwt.isRevoked(activation, export.revocations())) {
            throw new JwtException("the activation is revoked");
        }
        activation.checkTime(now, Failure.REFUSED);
        if (activation.expiry().isBefore(until)) {
            until = activation.expiry();
        }
    }
}
