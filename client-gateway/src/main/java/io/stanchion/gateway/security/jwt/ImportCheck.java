package io.stanchion.gateway.security.jwt;

import io.stanchion.gateway.core.Import;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectMapping;
import io.stanchion.gateway.security.TokenException;
import io.stanchion.gateway.security.TokenException.Failure;
import io.stanchion.gateway.security.jwt.Sharing.Export;
import io.stanchion.gateway.security.jwt.Sharing.Wish;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds out what an account may import from others (protocol specification 6.4 and 6.5): the other account must export it, and a private export
 * also needs an activation, a JWT in which the other account names the importer. Immutable.
 */
final class ImportCheck {
    private final Trust trust;
    private final AccountBook accounts;
    private final Instant now;
    private final AccountJwt importer;

    private final List<Import> found = new ArrayList<>();
    private final List<String> refusals = new ArrayList<>();
    private Instant until = Instant.MAX;

    private ImportCheck(Trust trust, AccountBook accounts, Instant now, AccountJwt importer) {
        this.trust = trust;
        this.accounts = accounts;
        this.now = now;
        this.importer = importer;
    }

    static Operators.Imports find(Trust trust, AccountBook accounts, Instant now, AccountJwt importer) {
        ImportCheck check = new ImportCheck(trust, accounts, now, importer);
        importer.sharing().imports().forEach(check::add);
        return new Operators.Imports(List.copyOf(check.found), List.copyOf(check.refusals), check.until);
    }

    private void add(Wish wish) {
        try {
            Import allowed = check(wish);
            if (found.stream().noneMatch(other -> isSame(other, allowed))) {
                found.add(allowed);
            }
        } catch (TokenException e) {
            SubjectMapping mapping = wish.mapping();
            refusals.add((mapping == null ? "a subject" : mapping.source()) + " from the account " + wish.exporter()
                    + ": " + e.getMessage());
        }
    }

    /** Otherwise clients would get each message of a stream twice, or two answers to a request. */
    private static boolean isSame(Import one, Import other) {
        return one.kind() == other.kind()
                && one.mapping().target().equals(other.mapping().target())
                && (one.kind() == Import.Kind.SERVICE || one.exporter().equals(other.exporter()));
    }

    private Import check(Wish wish) throws TokenException {
        SubjectMapping mapping = wish.mapping();
        if (mapping == null) {
            throw new TokenException("the subject is invalid, or has other wildcards here than there");
        }
        AccountJwt exporter = accounts.find(wish.exporter());
        if (exporter == null || !trust.issuers().contains(exporter.head().issuer())) {
            throw new TokenException("there is no JWT of this account");
        }
        Export export = exportOf(exporter, wish, mapping.source());
        if (export.isPrivate()) {
            checkActivation(wish, mapping.source(), exporter, export);
        }
        return new Import(
                wish.kind(),
                wish.exporter(),
                mapping,
                new Import.Answers(export.isSingle(), export.answerMillis(), wish.tellsClient()));
    }

    /** An export of exactly this subject decides alone. */
    private Export exportOf(AccountJwt exporter, Wish wish, Subject subject) throws TokenException {
        List<Export> covering = exporter.sharing().exports().stream()
                .filter(export ->
                        export.kind() == wish.kind() && export.subject().covers(subject))
                .toList();
        List<Export> exact = covering.stream()
                .filter(export -> export.subject().equals(subject))
                .toList();
        return (exact.isEmpty() ? covering : exact)
                .stream()
                        .filter(export -> isMeantFor(export, subject))
                        .findFirst()
                        .orElseThrow(() -> new TokenException("it does not export this subject to the importer"));
    }

    private boolean isMeantFor(Export export, Subject subject) {
        String[] tokens = subject.toString().split("\\.", -1);
        int position = export.accountToken();
        return position <= 0
                || (position <= tokens.length
                        && tokens[position - 1].equals(importer.head().subject()));
    }

    private void checkActivation(Wish wish, Subject subject, AccountJwt exporter, Export export) throws TokenException {
        if (wish.activation().isEmpty()) {
            throw new TokenException("the export is private, and the import has no activation");
        }
        Jwt activation = Jwt.decode(Jwt.Kind.ACTIVATION, wish.activation());
        Fields content = activation.content();
        String kind = content.text(activation.version() == 1 ? "type" : "kind");
        String key = exporter.head().subject();
        boolean isOfExporter = activation.issuerAccount().isEmpty()
                ? activation.issuer().equals(key)
                : activation.issuerAccount().equals(key) && trust.isIssuer(exporter, activation.issuer());
        if (!isOfExporter) {
            throw new TokenException("the activation is not signed by this account");
        } else if (!activation.subject().equals(importer.head().subject())) {
            throw new TokenException("the activation is for another importer");
        } else if (Sharing.kindOf(kind) != wish.kind()
                || !Subject.of(content.text("subject")).covers(subject)) {
            throw new TokenException("the activation is for another subject");
        } else if (AccountJwt.isRevoked(activation, export.revocations())) {
            throw new TokenException("the activation is revoked");
        }
        activation.checkTime(now, Failure.REFUSED);
        if (activation.end().isBefore(until)) {
            until = activation.end();
        }
    }
}
