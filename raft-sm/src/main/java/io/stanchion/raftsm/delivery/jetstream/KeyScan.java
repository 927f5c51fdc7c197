package io.stanchion.raftsm.delivery.jetstream;

import com.google.protobuf.ByteString;
import java.util.List;
import java.util.StringJoiner;

/**
 * Asks the index of a stream for the keys of some messages.
 *
 * @param tokens the positions of the tokens of a subject that make its key, from 1; 0 stands for the whole subject
 * @param sequences ascending
 */
public record KeyScan(long channelId, List<Integer> tokens, List<Long> sequences) {
    /** A longer key ends with a hash. Keys that collide lose only their parallelism. */
    private static final int KEY_CHARS_MAX = 100;

    /** A token that the subject does not have counts as empty. */
    public static String keyOf(List<Integer> tokens, ByteString subject) {
        String whole = subject.toStringUtf8();
        String[] parts = whole.split("\\.", -1);
        StringJoiner joined = new StringJoiner(".");
        for (int token : tokens) {
            joined.add(token <= 0 ? whole : token <= parts.length ? parts[token - 1] : "");
        }
        String key = joined.toString();
        if (key.length() <= KEY_CHARS_MAX) {
            return key;
        }
        // A key may be stored as UTF-8, which cannot encode half of a surrogate pair.
        int end = Character.isLowSurrogate(key.charAt(KEY_CHARS_MAX)) ? KEY_CHARS_MAX - 1 : KEY_CHARS_MAX;
        return key.substring(0, end) + "..." + Integer.toHexString(key.hashCode());
    }
}
