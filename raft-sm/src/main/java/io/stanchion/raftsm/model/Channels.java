package io.stanchion.raftsm.model;

import io.stanchion.proto.QualifiedName;
import io.stanchion.proto.Refusals;
import io.stanchion.proto.command.Refusal;
import io.stanchion.raftsm.model.limits.ReplicatedSettings;
import java.util.Collection;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Channels by ID and by name. No two names of an account differ in case only. */
public final class Channels {
    /** A reply has a refusal for each message of a batch, and the last replies are a part of the state. */
    private static final int QUOTED_CHARS_MAX = 100;

    /** Below this code point, case mappings are the same in all supported JDKs, with one exception. */
    private static final int STABLE_CASE_END = 0x2C00;

    /** The exception: Cyrillic Tje, added in Unicode 16. */
    private static final char CYRILLIC_TJE = '\u1C89';

    private final TreeMap<Long, Channel> byId = new TreeMap<>();
    private final TreeMap<String, Channel> byName = new TreeMap<>();
    private final TreeMap<String, Channel> byFoldedName = new TreeMap<>();

    /** How many channels each account has. */
    private final TreeMap<String, Integer> counts = new TreeMap<>();

    void add(Channel channel) {
        byId.put(channel.id(), channel);
        byName.put(channel.name(), channel);
        byFoldedName.put(fold(channel.name()), channel);
        counts.merge(QualifiedName.of(channel.name()).account(), 1, Integer::sum);
    }

    void remove(Channel channel) {
        byId.remove(channel.id());
        byName.remove(channel.name());
        byFoldedName.remove(fold(channel.name()));
        counts.merge(QualifiedName.of(channel.name()).account(), -1, Integer::sum);
    }

    @Nullable
    Channel byName(String name) {
        return byName.get(name);
    }

    @Nullable
    Channel byId(long id) {
        return byId.get(id);
    }

    Collection<Channel> afterId(long id) {
        return byId.tailMap(id, false).values();
    }

    Collection<Channel> all() {
        return byId.values();
    }

    /** Returns the channels whose names sort after {@code name}, ordered by name. */
    public Collection<Channel> after(String name) {
        return byName.tailMap(name, false).values();
    }

    /**
     * Returns why a channel of this name cannot be used; null if it exists or can be created. The number of channels is limited for each
     * account, so that no account can use up the channels of another one.
     */
    @Nullable
    Refusal refusal(String name, ReplicatedSettings settings) {
        if (!settings.serves(name)) {
            return Refusals.of(Refusal.Code.NOT_IN_PARTITION);
        } else if (byName.containsKey(name)) {
            return null;
        }
        Channel clashing = byFoldedName.get(fold(name));
        QualifiedName wanted = QualifiedName.of(name);
        if (clashing != null) {
            String present = QualifiedName.of(clashing.name()).name();
            return Refusals.of(Refusal.Code.CHANNEL_CASE_CLASH, shortened(wanted.name()), shortened(present));
        }
        long maxChannels = settings.maxChannels();
        boolean isFull = maxChannels > 0 && counts.getOrDefault(wanted.account(), 0) >= maxChannels;
        return isFull ? Refusals.of(Refusal.Code.TOO_MANY_CHANNELS) : null;
    }

    /**
     * Folds the case equally on every node, whatever the Unicode version of its JDK. The account keeps its case, because accounts may differ in
     * case only.
     */
    private static String fold(String name) {
        int account = name.indexOf('/') + 1;
        StringBuilder folded = new StringBuilder(name.length()).append(name, 0, account);
        for (int i = account; i < name.length(); i++) {
            char c = name.charAt(i);
            folded.append(c < STABLE_CASE_END && c != CYRILLIC_TJE ? (char) Character.toLowerCase((int) c) : c);
        }
        return folded.toString();
    }

    private static String shortened(String name) {
        return name.codePointCount(0, name.length()) <= QUOTED_CHARS_MAX
                ? name
                : name.substring(0, name.offsetByCodePoints(0, QUOTED_CHARS_MAX)) + "...";
    }
}
