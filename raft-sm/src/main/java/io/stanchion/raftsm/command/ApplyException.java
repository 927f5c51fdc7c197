package io.stanchion.raftsm.command;

import io.stanchion.proto.mark.RefusalMark;

/** Apply has thrown. The message names the entry, the command, and its account and stream. */
public final class ApplyException extends IllegalStateException {
    /** Stands for the account whose names have no prefix. Only the configuration of a node has its name. */
    public static final String HOME_ACCOUNT = "home account";

    private static final long serialVersionUID = 1L;

    private final RefusalMark mark;

    ApplyException(RefusalMark mark, String details, Throwable cause) {
        super(describe(mark) + " (" + details + ")", cause);
        this.mark = mark;
    }

    /** The mark that refuses the failed command. */
    public RefusalMark mark() {
        return mark;
    }

    public static String describe(RefusalMark mark) {
        return "entry " + mark.getIndex() + " of term " + mark.getTerm()
                + (mark.getCommand() == 0 ? "" : ", command " + mark.getCommand());
    }
}
