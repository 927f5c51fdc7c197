package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectMapping;
import io.stanchion.proto.SourceNames;
import io.stanchion.proto.jetstream.SubjectTransform;
import org.jspecify.annotations.Nullable;

/** The subject transform of a stream, of a mirror or a source, or of {@code republish}. Immutable. */
public final class StreamSubjectTransform {
    private static final String ALL = ">";

    /** Each stream in a chain of copies can make a subject longer. */
    private static final int COPIED_SUBJECT_BYTES_MAX = 16 << 10;

    private final Subject source;

    /** Null if the subjects stay as they are. */
    private final @Nullable SubjectMapping mapping;

    private StreamSubjectTransform(Subject source, @Nullable SubjectMapping mapping) {
        this.source = source;
        this.mapping = mapping;
    }

    /**
     * @param src empty for all subjects
     * @param dest empty if the subjects stay as they are
     * @throws IllegalArgumentException if the destination does not fit the source; never for a stored configuration
     */
    public static StreamSubjectTransform of(String src, String dest) {
        String source = src.isEmpty() ? ALL : src;
        return new StreamSubjectTransform(
                Subject.of(source), dest.isEmpty() ? null : SubjectMapping.oneWay(source, dest));
    }

    public static StreamSubjectTransform of(SubjectTransform transform) {
        return of(transform.getSrc(), transform.getDest());
    }

    public boolean matches(Subject subject) {
        return source.matches(subject);
    }

    /** A subject that does not match stays as it is. */
    public Subject apply(Subject subject) {
        return apply(subject, subject.length() + COPIED_SUBJECT_BYTES_MAX);
    }

    /** A result that is too long gets a hash for each variable token. It still matches the target, on which the checks for cycles and permissions rely. */
    private Subject apply(Subject subject, int bytesMax) {
        if (mapping == null || !matches(subject)) {
            return subject;
        }
        Subject result = mapping.tryApply(subject, bytesMax);
        return result == null ? mapping.fillTarget(SourceNames.hash(subject.toString())) : result;
    }

    /** As {@link #apply(Subject)}, with a limit that does not grow with the subject. */
    public Subject applyToCopy(Subject subject) {
        return apply(subject, COPIED_SUBJECT_BYTES_MAX);
    }

    /** A pattern that covers the results for all subjects that match. */
    Subject target() {
        return mapping == null ? source : mapping.target();
    }
}
