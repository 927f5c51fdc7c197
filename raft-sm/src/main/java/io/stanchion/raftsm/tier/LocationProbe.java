package io.stanchion.raftsm.tier;

import io.stanchion.raftsm.command.ConfirmLocation;
import io.stanchion.raftsm.model.Tiers;
import io.stanchion.raftsm.model.row.ObjectId;
import io.stanchion.raftsm.store.TierReader;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Proves that the leader and a follower see the same object store. Otherwise a directory that is not shared would get the only copy of
 * the messages. The leader of each term writes a probe object, and the followers confirm it in the log. The methods block.
 */
public final class LocationProbe {
    private static final Pattern KEY = Pattern.compile("\\w+/term-(\\d{1,18})");

    private LocationProbe() {}

    /** For the leader. Returns whether a follower has confirmed the probe; if not, writes it. */
    public static boolean offer(TierContext context, TierReader store, long term) throws IOException {
        boolean isConfirmed = store.query(Tiers::summary).confirmedTerm() == term;
        if (!isConfirmed) {
            context.storage().put(key(store, term), new byte[1]);
        }
        return isConfirmed;
    }

    /** For a follower. Returns whether it has found and confirmed the probe. */
    public static boolean tryConfirm(TierContext context, TierReader store, long term)
            throws IOException, InterruptedException {
        try {
            context.storage().get(key(store, term), 0, 1);
        } catch (NoSuchFileException e) {
            return false;
        }
        return !TierContext.await(context.log().apply(new ConfirmLocation(term).toProto()))
                .hasRefusal();
    }

    private static String key(TierReader store, long term) throws IOException {
        return ObjectId.prefixOf(TierContext.ownerOf(store)) + "term-" + term;
    }

    static boolean isProbeBefore(String key, long term) {
        Matcher probe = KEY.matcher(key);
        return probe.matches() && Long.parseLong(probe.group(1)) < term;
    }
}
