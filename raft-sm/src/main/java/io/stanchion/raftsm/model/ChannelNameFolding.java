package io.stanchion.raftsm.model;

/**
 * Channel names are unique within an account, ignoring case. Case folding must be equal on every node, so it must not
 * depend on the Unicode version of the node's JDK.
 */
final class ChannelNameFolding {
    /** Below this code point, case mappings are the same in all supported JDKs, with one exception. */
    private static final int STABLE_CASE_END = 0x2C00;

    /** The exception: Cyrillic Tje, added in Unicode 16. */
    private static final char CYRILLIC_TJE = '\u1C89';

    private ChannelNameFolding() {}

    /** The account of a channel keeps its case, because accounts may differ in case only. */
    static String fold(String name) {
        int account = name.indexOf('/') + 1;
        StringBuilder folded = new StringBuilder(name.length()).append(name, 0, account);
        for (int i = account; i < name.length(); i++) {
            char c = name.charAt(i);
            folded.append(c < STABLE_CASE_END && c != CYRILLIC_TJE ? (char) Character.toLowerCase((int) c) : c);
        }
        return folded.toString();
    }
}
