package io.stanchion.gateway.security.jwt;

import io.stanchion.gateway.core.Import.Kind;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectMapping;
import io.stanchion.gateway.security.TokenException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The exports and imports in the JWT of an account, as the account has written them. */
record Sharing(List<Export> exports, List<Wish> imports) {
    private static final long ANSWER_MILLIS = TimeUnit.MINUTES.toMillis(2);

    /**
     * What the account offers.
     *
     * @param isPrivate whether the importer needs an activation of this account
     * @param revocations of activations, by public key of the importer, or {@code *} for all
     * @param accountToken the token of an imported subject that must be the importer's key, from 1; 0 for none
     * @param isSingle whether a service gives one answer to each request
     * @param answerMillis the longest time to an answer
     */
    record Export(
            Kind kind,
            Subject subject,
            boolean isPrivate,
            Map<String, Long> revocations,
            int accountToken,
            boolean isSingle,
            long answerMillis) {
        private static Export read(Fields fields) throws TokenException {
            long nanos = fields.number("response_threshold", 0);
            String answers = fields.text("response_type");
            return new Export(
                    kindOf(fields.text("type")),
                    Subject.of(fields.text("subject")),
                    fields.flag("token_req"),
                    fields.object("revocations").numbers(),
                    (int) Math.max(0, Math.min(fields.number("account_token_position", 0), Integer.MAX_VALUE)),
                    answers.isEmpty() || answers.equalsIgnoreCase("singleton"),
                    nanos <= 0 ? ANSWER_MILLIS : Math.max(1, TimeUnit.NANOSECONDS.toMillis(nanos)));
        }
    }

    /**
     * What the account wants.
     *
     * @param exporter public key of the other account
     * @param mapping from the subject there to the subject here; null if there is none
     * @param activation a JWT of the other account; empty for none
     */
    record Wish(Kind kind, String exporter, @Nullable SubjectMapping mapping, boolean tellsClient, String activation) {
        /**
         * The old field {@code to} means something else for each kind: a prefix for the subject of a stream here, and the subject of a service
         * there.
         */
        private static Wish read(Fields fields) throws TokenException {
            Kind kind = kindOf(fields.text("type"));
            String subject = fields.text("subject");
            String local = fields.text("local_subject");
            String to = fields.text("to");
            SubjectMapping mapping;
            if (!local.isEmpty()) {
                mapping = map(subject, local);
            } else if (to.isEmpty()) {
                mapping = map(subject, subject);
            } else if (kind == Kind.STREAM) {
                mapping = map(subject, to.replaceFirst("\\.$", "") + "." + subject);
            } else {
                SubjectMapping back = map(subject, to);
                mapping = back == null ? null : back.reversed();
            }
            return new Wish(kind, fields.text("account"), mapping, fields.flag("share"), fields.text("token"));
        }

        private static @Nullable SubjectMapping map(String from, String to) {
            try {
                return SubjectMapping.of(from, to);
            } catch (IllegalArgumentException e) {
                return null;
            }
        }
    }

    static Kind kindOf(String text) throws TokenException {
        return switch (text) {
            case "stream" -> Kind.STREAM;
            case "service" -> Kind.SERVICE;
            default -> throw new TokenException("shares something that is neither a stream nor a service");
        };
    }

    static Sharing read(Fields account) throws TokenException {
        List<Export> exports = new ArrayList<>();
        for (Fields each : account.objects("exports")) {
            exports.add(Export.read(each));
        }
        List<Wish> imports = new ArrayList<>();
        for (Fields each : account.objects("imports")) {
            imports.add(Wish.read(each));
        }
        return new Sharing(List.copyOf(exports), List.copyOf(imports));
    }
}
