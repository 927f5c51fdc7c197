package io.stanchion.raftsm.model.row;

import io.stanchion.proto.command.ObjectIdProto;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Names an object of tiered storage. No ID is used twice, so an object never changes.
 *
 * @param owner the time at which the cluster that wrote the object was founded or restored
 * @param term of the leader that wrote the object
 * @param number grows within a term; about the Unix nanoseconds of the upload
 */
public record ObjectId(long owner, long term, long number) {
    public static final ObjectId NONE = new ObjectId(0, 0, 0);

    private static final String PART = "([0-9a-f]{16})";
    private static final Pattern KEY = Pattern.compile(PART + "/" + PART + "-" + PART);
    private static final HexFormat HEX = HexFormat.of();

    public static ObjectId from(ObjectIdProto proto) {
        return new ObjectId(proto.getOwner(), proto.getTerm(), proto.getNumber());
    }

    public ObjectIdProto toProto() {
        return ObjectIdProto.newBuilder()
                .setOwner(owner)
                .setTerm(term)
                .setNumber(number)
                .build();
    }

    /** Returns null for a key that {@link #key} has not made. */
    public static @Nullable ObjectId tryParse(String key) {
        Matcher parts = KEY.matcher(key);
        return parts.matches()
                ? new ObjectId(
                        HexFormat.fromHexDigitsToLong(parts.group(1)),
                        HexFormat.fromHexDigitsToLong(parts.group(2)),
                        HexFormat.fromHexDigitsToLong(parts.group(3)))
                : null;
    }

    /** The beginning of the keys of one owner. */
    public static String prefixOf(long owner) {
        return HEX.toHexDigits(owner) + "/";
    }

    public String key() {
        return prefixOf(owner) + HEX.toHexDigits(term) + "-" + HEX.toHexDigits(number);
    }

    /** Compares the order of the uploads. The terms of a restored cluster follow those of its backup. */
    public boolean isAfter(ObjectId other) {
        return term != other.term ? term > other.term : number > other.number;
    }
}
