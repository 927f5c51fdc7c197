package io.stanchion.node.config.type;

import io.stanchion.node.config.syntax.SourceLocation;
import java.io.Serial;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A value is invalid for the type of its setting. The message is phrased to follow the name of the setting. */
public final class InvalidValueException extends Exception {
    @Serial
    private static final long serialVersionUID = 1L;

    private final transient List<Fault> faults;

    /**
     * @param location null for the location of the whole value
     * @param isWarning whether the value is usable nevertheless
     */
    public record Fault(@Nullable SourceLocation location, String message, boolean isWarning) {
        public Fault(@Nullable SourceLocation location, String message) {
            this(location, message, false);
        }
    }

    public InvalidValueException(String message) {
        this(null, message);
    }

    public InvalidValueException(@Nullable SourceLocation location, String message) {
        this(List.of(new Fault(location, message)));
    }

    /** A value with several parts can have several errors. */
    public InvalidValueException(List<Fault> faults) {
        super(faults.get(0).message());
        this.faults = List.copyOf(faults);
    }

    public static void throwIfAny(List<Fault> faults) throws InvalidValueException {
        List<Fault> errors = faults.stream().filter(fault -> !fault.isWarning()).toList();
        if (!errors.isEmpty()) {
            throw new InvalidValueException(errors);
        }
    }

    public List<Fault> faults() {
        return faults;
    }

    @Override
    public String getMessage() {
        return faults.get(0).message();
    }
}
