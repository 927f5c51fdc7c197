package io.stanchion.raftsm.model;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.StreamSources;
import io.stanchion.proto.Wildcards;
import io.stanchion.proto.jetstream.ApiError;
import io.stanchion.proto.jetstream.StreamConfig;
import io.stanchion.proto.jetstream.StreamSource;
import io.stanchion.proto.jetstream.SubjectTransform;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Follows subject patterns through streams that source each other, to find out whether a message could circulate. If A copies {@code b.>} from B,
 * and B copies {@code a.>} from A, each path ends after one copy. For one check on the apply thread.
 */
final class CopyPaths {
    static final ApiError CYCLE = JetStreamError.INVALID_CONFIG.with("detected cycle");

    /** A step stands for one byte of a pattern. It also limits the copies of one message. Apply decides by it, so it is part of the data format. */
    private static final long STEPS_MAX = 6_400_000;

    private static final int COMPARISON_STEPS = 64;
    private static final String ALL = ">";
    private static final Pattern SPLITTING = Pattern.compile("split|slice", Pattern.CASE_INSENSITIVE);

    private final Map<String, List<Reader>> byOrigin = new LinkedHashMap<>();
    private final ArrayDeque<Path> open = new ArrayDeque<>();
    private long steps;

    private record Reader(StreamConfig target, StreamSource source, int firstFilter) {}

    /** @param filter the number of the filter through which these subjects have reached the stream; negative at the beginning */
    private record Path(
            String stream,
            String subjects,
            int filter,
            @Nullable Path before) {}

    CopyPaths(Collection<StreamConfig> streams) {
        int filters = 0;
        for (StreamConfig target : streams) {
            for (StreamSource source : StreamSources.inAccount(target)) {
                byOrigin.computeIfAbsent(source.getName(), first -> new ArrayList<>())
                        .add(new Reader(target, source, filters));
                filters += Math.max(1, source.getSubjectTransformsCount());
            }
        }
    }

    /** Returns null if all paths from these streams end. A stream may hold any subject, because its configuration may have changed. */
    @Nullable
    ApiError check(Collection<String> origins) {
        origins.forEach(origin -> open.add(new Path(origin, ALL, -1, null)));
        while (!open.isEmpty() && steps <= STEPS_MAX) {
            Path path = open.removeLast();
            if (repeatsFilter(path)) {
                return CYCLE;
            }
            byOrigin.getOrDefault(path.stream, List.of()).forEach(reader -> extend(path, reader));
        }
        return steps <= STEPS_MAX
                ? null
                : JetStreamError.CONFIG_WORK_EXCEEDED.with(
                        "too many paths between the streams that source each other; use fewer sources or narrower filters");
    }

    private boolean repeatsFilter(Path path) {
        for (Path earlier = path.before; earlier != null; earlier = earlier.before) {
            steps++;
            if (earlier.filter == path.filter) {
                return true;
            }
        }
        return false;
    }

    private void extend(Path path, Reader reader) {
        String target = reader.target.getName();
        SubjectTransform ofStream = reader.target.getSubjectTransform();
        int filter = reader.firstFilter;
        for (SubjectTransform transform : StreamSources.transformsOf(reader.source)) {
            String copied = steps > STEPS_MAX ? null : resultOf(transform, path.subjects);
            String renamed = copied == null || ofStream.getDest().isEmpty() ? null : resultOf(ofStream, copied);
            if (renamed != null) {
                open.add(new Path(target, renamed, filter, path));
            }
            if (copied != null && (renamed == null || !Wildcards.covers(bytes(ofStream.getSrc()), bytes(copied)))) {
                open.add(new Path(target, copied, filter, path));
            }
            filter++;
        }
    }

    /** A pattern for what the transform makes of these subjects; null if it matches none of them. */
    private @Nullable String resultOf(SubjectTransform transform, String subjects) {
        steps += COMPARISON_STEPS + transform.getSerializedSize() + subjects.length();
        byte[] common = Wildcards.intersection(bytes(transform.getSrc()), bytes(subjects));
        if (common == null) {
            return null;
        }
        // In a source, a function is a literal token.
        return transform.getDest().isEmpty()
                        || (transform.getDest().equals(transform.getSrc())
                                && !transform.getDest().contains("{{"))
                ? new String(common, StandardCharsets.UTF_8)
                : patternOf(transform.getDest());
    }

    /** A function that splits or slices may give any number of tokens. */
    private static String patternOf(String destination) {
        StringJoiner pattern = new StringJoiner(".");
        for (String token : destination.split("\\.", -1)) {
            boolean isFunction = token.contains("{{");
            if (isFunction && SPLITTING.matcher(token).find()) {
                return pattern.add(ALL).toString();
            }
            boolean isNumbered =
                    token.length() > 1 && token.charAt(0) == '$' && token.charAt(1) >= '0' && token.charAt(1) <= '9';
            pattern.add(isFunction || isNumbered ? "*" : token);
        }
        return pattern.toString();
    }

    private static byte[] bytes(String pattern) {
        return (pattern.isEmpty() ? ALL : pattern).getBytes(StandardCharsets.UTF_8);
    }
}
