package io.stanchion.node.sql;

import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.io.IoErrors;
import io.stanchion.node.sql.CacheDirectory.Position;
import io.stanchion.node.sql.DirectoryLoader.Step;
import io.stanchion.node.sql.MirrorTables.State;
import io.stanchion.node.storage.DataDirectoryException;
import io.stanchion.node.storage.MemoryStore;
import io.stanchion.node.storage.NodeIdentityFile;
import io.stanchion.raftsm.command.Command;
import io.stanchion.raftsm.command.SetChannelLimits;
import io.stanchion.raftsm.command.SetPatternLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings the cache of an SQL store up to date, and never overwrites a cache that may be the last copy of acknowledged messages. One thread at a
 * time uses it: that of a {@link CacheFollower}, and then the starting thread.
 */
final class SqlCache implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(SqlCache.class);

    private final NodeConfig config;
    private final SqlSource source;
    private final TemporaryCache temporaryCache;
    private @Nullable MemoryStore temporary;
    private @Nullable CacheDirectory directory;
    private @Nullable DirectoryLoader loader;

    SqlCache(NodeConfig config, SqlSource source, TemporaryCache temporaryCache) {
        this.config = config;
        this.source = source;
        this.temporaryCache = temporaryCache;
    }

    DatabaseSnapshot newSnapshot() throws SQLException {
        return new DatabaseSnapshot(source, config.streaming().encryption().passphrase());
    }

    /**
     * Like {@link #tryOpen}, but also returns false for the directory of the active server. That server has just died then, and the member that
     * takes over needs the directory.
     */
    boolean tryOpenAsStandby(long activeOrigin) throws IOException {
        if (tryOpen() && directory().isComplete() && hasPositionOf(activeOrigin)) {
            close();
            directory = null;
        }
        return directory != null;
    }

    private boolean hasPositionOf(long origin) throws IOException {
        return directory().position().filter(last -> last.origin() == origin).isPresent();
    }

    /** Opens the directory, unless it is open. Returns false if another process uses it. */
    private boolean tryOpen() throws IOException {
        if (directory != null) {
            return true;
        } else if (!config.sql().hasDirectory()) {
            openTemporary();
            return true;
        }
        Path root = config.streaming().directory();
        NodeIdentityFile.checkFormat(root); // the cache may have the last copy of a commit
        try {
            directory = CacheDirectory.open(root);
            return true;
        } catch (DataDirectoryException inUse) {
            return false;
        } catch (IOException e) {
            throw new IOException(
                    config.streaming().directoryLocation() + ": cannot use " + root + " as the cache: "
                            + IoErrors.ofWriting(e) + "; choose another dir, or remove it",
                    e);
        }
    }

    /** If a frozen former owner still uses the directory, the cache is a temporary one. */
    void open() throws IOException {
        if (!tryOpen()) {
            log.warn(
                    "STREAM: sql: another process uses {}, so the cache is a temporary directory",
                    config.streaming().directory());
            openTemporary();
        }
    }

    private void openTemporary() throws IOException {
        if (temporary == null) {
            temporary = temporaryCache.take();
        }
        directory = CacheDirectory.open(temporary.directory());
    }

    CacheDirectory directory() {
        return Objects.requireNonNull(directory, "the cache is not open");
    }

    /** One step of a standby. */
    Step follow(DatabaseSnapshot database) throws SQLException, IOException, InterruptedException {
        Optional<State> state = database.intactState();
        if (state.isEmpty()) {
            return Step.WAITING; // a dump may be half restored
        }
        String loss = possibleLoss(database);
        if (!loss.isEmpty()) {
            if (hasPositionOf(state.get().origin())) {
                return Step.WAITING; // the active server has these commits, and writes them again
            }
            setAside(loss);
        }
        try {
            return loaderFor(database).follow(database);
        } catch (IOException | RuntimeException e) {
            directory().markSuspect();
            throw e;
        }
    }

    /** Whether a node can start with the cache as it is, because no other cache has written the database since. */
    boolean tryReuse(DatabaseSnapshot database) throws SQLException, IOException {
        Optional<State> state = database.intactState();
        if (state.isEmpty() || !directory().isCacheOf(state.get().origin())) {
            return false;
        }
        String loss = possibleLoss(database);
        if (loss.isEmpty()) {
            log.info("STREAM: sql: the cache in {} is up to date", directory().root());
        } else {
            log.warn(
                    "STREAM: sql: {} {}; writing what it lacks from {}",
                    source,
                    loss,
                    directory().root());
        }
        closeLoader();
        directory().unlock();
        return true;
    }

    /**
     * Loads what the cache lacks, so that a node can start with it. Nobody may write the database any more.
     *
     * @return whether it has loaded everything, into an empty cache
     */
    boolean load(DatabaseSnapshot database) throws SQLException, IOException, InterruptedException {
        String loss = possibleLoss(database);
        if (!loss.isEmpty()) {
            setAside(loss);
        }
        List<Command> limits = limitsIn(database.tables());
        boolean wasUsable = isUsable();
        if (wasUsable) {
            log.info(
                    "STREAM: sql: updating the cache in {} from {}", directory().root(), source);
        }
        try {
            loaderFor(database).load(database, limits);
            finish();
            return !wasUsable;
        } catch (IOException | RuntimeException e) {
            if (!wasUsable || Thread.currentThread().isInterrupted()) {
                throw e;
            }
            log.warn(
                    "STREAM: sql: the cache in {} cannot be reused: {}",
                    directory().root(),
                    e.getMessage());
            directory().markSuspect();
            loaderFor(database).load(database, limits);
            finish();
            return true;
        }
    }

    /** Why the database may lack a commit that this cache has; empty if it has continued from the last such commit. */
    private String possibleLoss(DatabaseSnapshot database) throws SQLException, IOException {
        Optional<Position> committed = directory().position();
        if (!directory().hasData()) {
            return "";
        } else if (committed.isEmpty()) {
            return "cannot be compared with the cache, whose last commit is unknown";
        } else if (database.intactState().isEmpty()) {
            return "was changed or replaced by another program";
        } else if (!database.tables()
                .hasReached(committed.get().origin(), committed.get().logIndex())) {
            return "lacks the last commit of this server, for example because an older dump was restored";
        }
        return "";
    }

    private boolean isUsable() throws IOException {
        return directory().hasData() && !directory().isSuspect();
    }

    /** Deletes what cannot be reused. The position moves first, so that it covers all messages of the cache at any time. */
    private DirectoryLoader loaderFor(DatabaseSnapshot database)
            throws SQLException, IOException, InterruptedException {
        if (wouldDeleteLastCopy(database)) {
            setAside("has gaps between its messages");
        }
        if (isUsable()) {
            directory().keepOnlyDatabase();
        } else {
            log.info(
                    "STREAM: sql: loading {} into the cache in {}",
                    source,
                    directory().root());
            closeLoader();
            directory().clear();
        }
        Optional<State> state = database.intactState();
        if (state.isPresent()) {
            directory()
                    .setPosition(new Position(state.get().origin(), state.get().logIndex()));
        }
        return loader();
    }

    /** Only JetStream deletes single messages, and an SQL store has none. So each gap is a loss, and the Raft log may have its messages. */
    private boolean wouldDeleteLastCopy(DatabaseSnapshot database) throws SQLException, IOException {
        return isUsable()
                ? directory().isComplete() && loader().hasGaps(database)
                : directory().hasData() && database.hasGaps(Map.of());
    }

    private DirectoryLoader loader() throws IOException {
        if (loader == null) {
            loader = new DirectoryLoader(config, directory().root());
        }
        return loader;
    }

    private void finish() throws IOException, InterruptedException {
        try (DirectoryLoader finished = loader()) {
            loader = null;
            directory().unlock();
            finished.finish();
        }
    }

    /** Leaves an empty cache. */
    private void setAside(String loss) throws IOException, InterruptedException {
        closeLoader();
        if (temporary != null) {
            log.warn("STREAM: sql: {} {}. The cache is deleted, because it is a temporary directory", source, loss);
            directory().clear();
            return;
        }
        if (!directory().isComplete()) {
            try {
                directory().keepOnlyDatabase();
                finish();
            } catch (IOException | RuntimeException e) {
                log.warn(
                        "STREAM: sql: no server can start with the cache in {}: {}",
                        directory().root(),
                        e.getMessage());
            }
        }
        quarantine(directory(), source + " " + loss);
    }

    private static void quarantine(CacheDirectory cache, String reason) throws IOException {
        try {
            log.warn(
                    "STREAM: sql: {}. The cache may be the last copy of acknowledged messages, so it is kept in {};"
                            + " to read them, start a server with store: FILE and that dir, otherwise delete it",
                    reason,
                    cache.quarantine(reason));
        } catch (IOException e) {
            throw new IOException(
                    reason + ". The cache " + cache.root()
                            + " may be the last copy of acknowledged messages, and cannot be" + " renamed: "
                            + IoErrors.ofWriting(e) + "; move its content away",
                    e);
        }
    }

    /** Without them, the configured limits would delete messages that an administrator has chosen to keep. */
    private static List<Command> limitsIn(MirrorTables tables) throws SQLException {
        List<Command> commands = new ArrayList<>();
        tables.channelLimits().forEach(limits -> commands.add(SetChannelLimits.from(limits)));
        tables.patternLimits().forEach(limits -> commands.add(SetPatternLimits.from(limits)));
        return commands;
    }

    /** A failed flush leaves an earlier state, from which the next loader continues. */
    private void closeLoader() {
        try {
            if (loader != null) {
                loader.close();
            }
        } catch (IOException | RuntimeException e) {
            log.warn(
                    "STREAM: sql: the cache in {} cannot be written: {}",
                    directory().root(),
                    e.getMessage());
        }
        loader = null;
    }

    @Override
    public void close() throws IOException {
        closeLoader();
        if (directory != null) {
            directory.close();
        }
        if (temporary != null) {
            temporaryCache.giveBack(temporary);
            temporary = null;
        }
    }
}
