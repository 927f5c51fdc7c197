package io.stanchion.node.cli.importer;

import io.stanchion.node.oldstore.ImportBatcher;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Follows a running server. Each round lists its channels, copies the new messages, deletes those that it has deleted, and stores the positions of
 * its durables. It can be interrupted and repeated at any time, because the log knows how far each channel has come.
 */
public final class LiveImport extends ImportRounds {
    private final LiveSourceServer server;
    private final String account;
    private final Map<String, LiveChannelImporter> copies = new TreeMap<>();
    private List<String> clients = List.of();
    /** When the import ends. */
    public enum End {
        /** When it is interrupted. */
        NEVER(0),
        /** When the old server has no clients, and everything is copied. */
        WITHOUT_CLIENTS(1),
        /** When its clients have done nothing for a while, and everything is copied. */
        WHEN_IDLE(10);

        final int idleSeconds;

        End(int idleSeconds) {
            this.idleSeconds = idleSeconds;
        }
    }

    /** Receives the progress of the import. */
    public interface Listener {
        /**
         * @param lag messages of the old server that are not copied yet
         * @param clients connected to the old server
         */
        void onProgress(int channels, long lag, List<String> clients);

        void onWarning(String sentence);
    }

    /**
     * What the cluster has stored of a channel or a stream.
     *
     * @param first {@code last + 1} if there are no messages
     * @param failure empty if the channel is complete
     */
    public record Result(
            String channel, long first, long last, long messages, int durables, String failure, List<String> notes) {
        /** For a channel, which has no gaps. */
        Result(String channel, long first, long last, int durables, String failure, List<String> notes) {
            this(channel, first, last, Math.max(0, last - first + 1), durables, failure, notes);
        }
    }

    private LiveImport(LiveSourceServer server, String account, ImportBatcher importBatcher, Listener listener) {
        super(importBatcher, listener);
        this.server = server;
        this.account = account;
    }

    /**
     * Blocks until the end.
     *
     * @param account that gets the channels and durables; empty for the home account
     * @throws IOException if the cluster does not answer, or the old server has not answered for a long time
     */
    public static List<Result> follow(
            LiveSourceServer server, String account, TargetLogAppender log, End end, Listener listener)
            throws IOException, InterruptedException {
        try (ImportBatcher importBatcher = new ImportBatcher(log)) {
            return new LiveImport(server, account, importBatcher, listener).follow(end);
        }
    }

    /** What an import that begins and ends now would store. */
    public static List<Result> check(LiveSourceServer server) throws IOException, InterruptedException {
        List<Result> results = new ArrayList<>();
        for (SourceChannel channel : server.channels(List.of()).values()) {
            List<String> notes = channel.durables().stream()
                    .map(AckFloor::of)
                    .filter(floor -> floor.repeated(channel.first()) > 0)
                    .map(floor -> LiveDurableImporter.repetition(floor, channel.first()))
                    .toList();
            results.add(new Result(
                    channel.name(),
                    channel.first(),
                    channel.last(),
                    channel.durables().size(),
                    "",
                    notes));
        }
        return results;
    }

    @Override
    void list(End end) throws SourceException, InterruptedException {
        clients = server.clients(); // first, so that the list has all that a client did before it left
        Map<String, SourceChannel> listed = server.channels(
                existing().stream().map(LiveChannelImporter::channel).toList());
        boolean isUsed = end == End.WITHOUT_CLIENTS && !clients.isEmpty();
        for (SourceChannel channel : listed.values()) {
            isUsed |= !copies.containsKey(channel.name());
            isUsed |= copies.computeIfAbsent(
                            channel.name(), name -> new LiveChannelImporter(channel, account, server, importBatcher))
                    .onListed(channel);
        }
        if (isUsed) {
            onUsed();
        }
        copies.forEach((name, copy) -> {
            if (!listed.containsKey(name)) {
                copy.onDeletedAtSource();
            }
            warnOnce(name, copy.failure());
        });
    }

    @Override
    boolean isSettled() {
        return copies.values().stream().allMatch(LiveChannelImporter::isSettled);
    }

    @Override
    List<Result> finish() {
        return copies.values().stream().map(LiveChannelImporter::result).toList();
    }

    @Override
    boolean copy(boolean mayBeLast) throws IOException, InterruptedException {
        List<LiveChannelImporter> channels = existing();
        for (LiveChannelImporter copy : channels) {
            if (mayBeLast || copy.needsProbe()) {
                copy.probe();
            }
        }
        importBatcher.flush();
        listener.onProgress(
                channels.size(),
                channels.stream().mapToLong(LiveChannelImporter::lag).sum(),
                clients);
        boolean hasMore = false;
        for (LiveChannelImporter copy : channels) {
            hasMore |= copy.copyMessages();
        }
        trim(channels);
        for (LiveChannelImporter copy : channels) {
            copy.copyDurables();
        }
        importBatcher.flush();
        return hasMore;
    }

    private void trim(List<LiveChannelImporter> channels) throws IOException, InterruptedException {
        boolean isAny = true;
        while (isAny) {
            importBatcher.flush();
            isAny = false;
            for (LiveChannelImporter copy : channels) {
                isAny |= copy.trim();
            }
        }
    }

    private List<LiveChannelImporter> existing() {
        return copies.values().stream()
                .filter(copy -> !copy.isDeletedAtSource())
                .toList();
    }
}
