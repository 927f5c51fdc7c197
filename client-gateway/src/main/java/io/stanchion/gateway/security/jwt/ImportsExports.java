package io.stanchion.gateway.security.jwt;

import io.stanchion.gateway.core.AccountHashes;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectMapping;
import io.stanchion.gateway.core.account.Import.Kind;
import io.stanchion.gateway.core.account.LatencySampling;
import io.stanchion.gateway.core.trace.TraceSampling;
import io.stanchion.gateway.core.trace.Tracer;
import io.stanchion.gateway.security.JwtException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The exports, the imports and the trace destination in the JWT of an account, as the account has written them. */
record ImportsExports(
        List<Export> exports,
        List<ImportClaim> imports,
        @Nullable TraceSampling tracing) {
    private static final long ANSWER_MILLIS = TimeUnit.MINUTES.toMillis(2);

    /**
     * An export of the account.
     *
     * @param isPrivate whether the importer needs an activation token
     * @param revocations revoked activations, by public key of the importer, or {@code *} for all
     * @param accountToken the 1-based position of the subject token that must be the importer's key; 0 for none
     * @param isSingle whether a service sends one reply per request
     * @param responseMillis the maximum time until a reply
     */
    record Export(
            Kind kind,
            Subject subject,
            boolean isPrivate,
            Map<String, Long> revocations,
            int accountToken,
            boolean isSingle,
            long responseMillis,
            @Nullable LatencySampling latency,
            boolean allowsTrace) {
        private static Export read(String account, ClaimFields fields) throws JwtException {
            long nanos = fields.number("response_threshold", 0);
            String answers = fields.text("response_type");
            boolean isSingle = answers.isEmpty() || answers.equalsIgnoreCase("singleton");
            return new Export(
                    kindOf(fields.text("type")),
                    Subject.of(AccountHashes.expand(fields.text("subject"), account)),
                    fields.flag("token_req"),
                    fields.object("revocations").numbers(),
                    (int) Math.max(0, Math.min(fields.number("account_token_position", 0), Integer.MAX_VALUE)),
                    isSingle,
                    nanos <= 0 ? ANSWER_MILLIS : Math.max(1, TimeUnit.NANOSECONDS.toMillis(nanos)),
                    isSingle ? readLatency(fields.object("service_latency")) : null,
                    fields.flag("allow_trace"));
        }
    }

    /**
     * An import that the account requests.
     *
     * @param exporter public key of the exporting account
     * @param mapping from the exporter's subject to the importer's subject; null if there is none
     * @param activation a JWT of the exporter; empty for none
     */
    record ImportClaim(
            Kind kind,
            String exporter,
            @Nullable SubjectMapping mapping,
            boolean sharesClientInfo,
            String activation,
            boolean allowsTrace) {
        /**
         * The legacy field {@code to} depends on the import type: a local subject prefix for a stream, and the exporter's subject for a
         * service.
         */
        private static ImportClaim read(String importer, ClaimFields fields) throws JwtException {
            Kind kind = kindOf(fields.text("type"));
            String exporter = fields.text("account");
            String subject = AccountHashes.expandImport(fields.text("subject"), importer, exporter);
            String local = AccountHashes.expandImport(fields.text("local_subject"), importer, exporter);
            String to = AccountHashes.expandImport(fields.text("to"), importer, exporter);
            SubjectMapping mapping;
            if (!local.isEmpty()) {
                mapping = map(kind, subject, local);
            } else if (to.isEmpty()) {
                mapping = map(kind, subject, subject);
            } else if (kind == Kind.STREAM) {
                mapping = map(kind, subject, to.replaceFirst("\\.$", "") + "." + subject);
            } else {
                SubjectMapping back = map(Kind.STREAM, subject, to);
                mapping = back == null ? map(kind, to, subject) : back.reversed();
            }
            return new ImportClaim(
                    kind, exporter, mapping, fields.flag("share"), fields.text("token"), fields.flag("allow_trace"));
        }

        private static @Nullable SubjectMapping map(Kind kind, String from, String to) {
            try {
                return kind.mapping(from, to);
            } catch (IllegalArgumentException e) {
                return null;
            }
        }
    }

    static Kind kindOf(String text) throws JwtException {
        return switch (text) {
            case "stream" -> Kind.STREAM;
            case "service" -> Kind.SERVICE;
            default -> throw new JwtException("shares something that is neither a stream nor a service");
        };
    }

    static ImportsExports read(String key, ClaimFields account) throws JwtException {
        List<Export> exports = new ArrayList<>();
        for (ClaimFields each : account.objects("exports")) {
            exports.add(Export.read(key, each));
        }
        List<ImportClaim> imports = new ArrayList<>();
        for (ClaimFields each : account.objects("imports")) {
            imports.add(ImportClaim.read(key, each));
        }
        return new ImportsExports(List.copyOf(exports), List.copyOf(imports), readTracing(account.object("trace")));
    }

    /** An invalid subject or percentage turns the measurement off. */
    private static @Nullable LatencySampling readLatency(ClaimFields fields) throws JwtException {
        Subject results = Subject.of(fields.text("results"));
        boolean isByHeaders =
                fields.isText("sampling") && fields.text("sampling").equalsIgnoreCase("headers");
        long percent =
                isByHeaders ? LatencySampling.HEADERS_ONLY : fields.number("sampling", LatencySampling.HEADERS_ONLY);
        return Tracer.isDestination(results) && percent >= 0 && percent <= LatencySampling.ALL
                ? new LatencySampling(results, (int) percent)
                : null;
    }

    /** As in nats-server, an invalid destination is ignored, and an invalid percentage means all. */
    private static @Nullable TraceSampling readTracing(ClaimFields fields) throws JwtException {
        Subject destination = Subject.of(fields.text("dest"));
        long percent = fields.number("sampling", 0);
        return Tracer.isDestination(destination)
                ? new TraceSampling(
                        destination, percent > 0 && percent < TraceSampling.ALL ? (int) percent : TraceSampling.ALL)
                : null;
    }
}
