package io.stanchion.node.cli.command;

import java.util.regex.Pattern;

/** Clients choose the names of channels and durables. Control characters in them could change what an operator sees on a terminal. */
final class TerminalSanitizer {
    private static final Pattern CONTROLS = Pattern.compile("[\\p{Cc}&&[^\n]]");

    private TerminalSanitizer() {}

    /** The text with a dot for each control character but line ends. */
    static String of(String text) {
        return CONTROLS.matcher(text).replaceAll("\u00b7");
    }
}
