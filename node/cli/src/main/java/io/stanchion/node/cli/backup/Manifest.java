package io.stanchion.node.cli.backup;

import io.stanchion.platform.Platform;
import io.stanchion.raftsm.model.version.DataFormat;
import io.stanchion.raftsm.store.LogPosition;
import io.stanchion.raftsm.store.OfflineDatabaseReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/**
 * Describes one backup in a human-readable text file. Its last line has a checksum of the others.
 *
 * @param time everything in the backup had happened by then; whole seconds
 * @param position the last log entry whose effects the backup contains
 */
public record Manifest(Source source, Instant time, LogPosition position, Totals totals, List<BackupFileEntry> files) {
    private static final String TITLE = "stanchion backup, format ";
    private static final String CHECKSUM = "sha256 ";

    /**
     * Where a backup comes from.
     *
     * @param foundedNanos when the cluster was founded or last restored; 0 if its log was empty
     * @param directoryId the ID of the data directory of the node
     * @param version the version of the program
     */
    public record Source(
            String clusterId,
            long foundedNanos,
            String nodeId,
            String directoryId,
            String version,
            boolean isEncrypted) {}

    /** The contents of the backup; -1 if it was not inspected, because it is encrypted or in a bucket. */
    public record Totals(long channels, long messages, long streams, long streamMessages) {
        static final Totals UNKNOWN = new Totals(-1, -1, -1, -1);

        public static Totals of(OfflineDatabaseReader.Content content) {
            return new Totals(
                    content.totals().channels(),
                    content.totals().messages(),
                    content.streams().streams(),
                    content.streams().messages());
        }
    }

    /** The manifest is intact, but its backup has another {@link DataFormat}. */
    static final class OtherFormatException extends IOException {
        private static final long serialVersionUID = 1L;

        OtherFormatException(int format) {
            super(DataFormat.refusal("this backup", format));
        }
    }

    /** Size of all files, shared or not. */
    public long bytes() {
        return files.stream().mapToLong(BackupFileEntry::size).sum();
    }

    String text() {
        List<String> lines = new ArrayList<>();
        lines.add(TITLE + DataFormat.VERSION);
        lines.add("cluster_id " + source.clusterId);
        lines.add("founded " + source.foundedNanos);
        lines.add("node_id " + source.nodeId);
        lines.add("directory_id " + source.directoryId);
        lines.add("version " + source.version);
        lines.add("encrypted " + source.isEncrypted);
        lines.add("time " + time);
        lines.add("term " + position.term());
        lines.add("index " + position.index());
        lines.add("channels " + totals.channels);
        lines.add("messages " + totals.messages);
        lines.add("streams " + totals.streams);
        lines.add("stream_messages " + totals.streamMessages);
        files.forEach(file -> lines.add(file.line()));
        String content = String.join("\n", lines) + "\n";
        return content + CHECKSUM + checksum(content) + "\n";
    }

    /** @throws IOException if the text is not as {@link #text} has made it */
    static Manifest parse(String text) throws IOException {
        int end = text.lastIndexOf(CHECKSUM);
        if (end < 0 || !text.substring(end).equals(CHECKSUM + checksum(text.substring(0, end)) + "\n")) {
            throw new IOException("its checksum does not match");
        }
        List<String> lines = text.substring(0, end).lines().toList();
        if (lines.isEmpty() || !lines.get(0).matches(TITLE + "\\d{1,9}")) {
            throw new IOException("its first line names no format");
        }
        int format = Integer.parseInt(lines.get(0).substring(TITLE.length()));
        if (format != DataFormat.VERSION) {
            throw new OtherFormatException(format);
        }
        Map<String, String> values = new HashMap<>();
        List<BackupFileEntry> files = new ArrayList<>();
        for (String line : lines.subList(1, lines.size())) {
            BackupFileEntry.parse(line)
                    .ifPresentOrElse(files::add, () -> values.put(line.replaceFirst(" .*", ""), afterBlank(line)));
        }
        try {
            return of(values, files);
        } catch (IllegalArgumentException | DateTimeException e) {
            throw new IOException("a line is missing or wrong: " + e.getMessage(), e);
        }
    }

    private static String afterBlank(String line) {
        return line.substring(line.indexOf(' ') + 1);
    }

    private static Manifest of(Map<String, String> values, List<BackupFileEntry> files) {
        return new Manifest(
                new Source(
                        value(values, "cluster_id"),
                        Long.parseLong(value(values, "founded")),
                        value(values, "node_id"),
                        value(values, "directory_id"),
                        value(values, "version"),
                        Boolean.parseBoolean(value(values, "encrypted"))),
                Instant.parse(value(values, "time")),
                new LogPosition(Long.parseLong(value(values, "term")), Long.parseLong(value(values, "index"))),
                new Totals(
                        Long.parseLong(value(values, "channels")),
                        Long.parseLong(value(values, "messages")),
                        Long.parseLong(value(values, "streams")),
                        Long.parseLong(value(values, "stream_messages"))),
                List.copyOf(files));
    }

    private static String value(Map<String, String> values, String name) {
        String value = values.get(name);
        if (value == null) {
            throw new IllegalArgumentException(name);
        }
        return value;
    }

    static String checksum(String content) {
        return HexFormat.of().formatHex(Platform.sha256().digest(content.getBytes(StandardCharsets.UTF_8)));
    }
}
