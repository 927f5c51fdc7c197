package io.stanchion.raftsm.model.version;

/**
 * The version of the stored data, and of the rules by which a log is applied. A log that is replayed under other rules gives another state:
 * for example, a stream that was created then may be refused now, together with all its messages. So data directories, databases, backups and
 * peers name their format, and a node refuses every other one.
 *
 * <p>Until the first release, each change that alters how a log replays raises this number, and keeps no code for the former rules. Later
 * changes wait for a {@link FeatureLevel}, so that released data stays readable.
 */
public final class DataFormat {
    public static final int VERSION = 9;

    private DataFormat() {}

    /**
     * Explains why data of another format is refused. The caller adds the remedy.
     *
     * @param what names the data and its place
     */
    public static String refusal(String what, int format) {
        return what + " was written by " + (format < VERSION ? "an earlier" : "a later") + " build: it has format "
                + format + ", and this build reads only format " + VERSION;
    }
}
