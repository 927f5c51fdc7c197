package io.stanchion.node.config.security;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.trace.TraceSampling;
import io.stanchion.gateway.core.trace.Tracer;
import io.stanchion.node.config.syntax.ConfigValue;
import io.stanchion.node.config.type.BlockReader;
import io.stanchion.node.config.type.FeaturePredicate;
import io.stanchion.node.config.type.InvalidValueException.Fault;
import io.stanchion.node.config.type.ValueTypes;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads {@code msg_trace} of an account: a subject, or a block with {@code dest} and {@code sampling}. */
final class TraceSamplingReader {
    private static final Pattern PERCENT = Pattern.compile("([1-9]\\d?|100)%?");

    private TraceSamplingReader() {}

    static @Nullable TraceSampling read(@Nullable ConfigValue value, List<Fault> faults) {
        if (value == null || FeaturePredicate.isOff(value)) {
            return null;
        }
        String destination = value.text();
        int percent = TraceSampling.ALL;
        if (destination == null) {
            BlockReader block = new BlockReader(value, faults);
            destination = block.takeText("dest");
            Matcher sampling = PERCENT.matcher(block.takeTextOr("sampling", "100"));
            if (sampling.matches()) {
                percent = Integer.parseInt(sampling.group(1));
            } else {
                block.fault("sampling: must be a percentage from 1 to 100");
            }
            block.finish();
        }
        if (destination != null && !Tracer.isDestination(Subject.of(destination))) {
            faults.add(
                    new Fault(
                            value.location(),
                            "msg_trace: the destination must be a subject without wildcards, and not begin with $, _STAN. or _GR_."));
        }
        return destination == null ? null : new TraceSampling(Subject.of(destination), percent);
    }

    static String show(TraceSampling value) {
        return "{ dest: " + ValueTypes.TEXT.show(value.destination().toString()) + ", sampling: " + value.percent()
                + " }";
    }
}
