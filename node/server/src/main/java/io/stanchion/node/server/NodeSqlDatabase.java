package io.stanchion.node.server;

import io.stanchion.node.config.EncryptionConfig;
import io.stanchion.node.config.NodeConfig;
import io.stanchion.node.config.StreamingConfig;
import io.stanchion.node.lifecycle.NodeEventListener;
import io.stanchion.node.monitor.SqlStatus;
import io.stanchion.node.raft.BatchSubmitter;
import io.stanchion.node.raft.ExternalCommitBarrier;
import io.stanchion.node.raft.StoreAdmissionPolicy;
import io.stanchion.node.sql.MirrorTarget;
import io.stanchion.node.sql.PayloadEncryption;
import io.stanchion.node.sql.SqlConstraints;
import io.stanchion.node.sql.SqlMirror;
import io.stanchion.node.sql.SqlSource;
import io.stanchion.node.sql.SqlStore;
import io.stanchion.node.sql.TemporaryCache;
import io.stanchion.node.storage.StoreLock;
import io.stanchion.raftsm.cipher.Aead;
import io.stanchion.raftsm.ratis.StanchionStateMachine;
import io.stanchion.thread.ThreadOwner;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects a node to its SQL database, if it has one. With {@code sql_mirror} that is only the mirror. With {@code store: SQL} the node also
 * needs the lock, and its replies and deliveries wait for the mirror. The starting thread calls {@link #open}, {@link #acquire} and
 * {@link #attach} in this order; any thread may call the other methods afterwards.
 */
public final class NodeSqlDatabase {
    private static final Logger log = LoggerFactory.getLogger(NodeSqlDatabase.class);

    private final NodeConfig config;
    private final NodeEventListener events;
    private final CloseStack closeStack;
    private final @Nullable SqlSource source;

    /** Null unless the database is the store. */
    private final @Nullable SqlStore store;

    private @Nullable ExternalCommitBarrier gate;
    private @Nullable SqlMirror mirror;

    private NodeSqlDatabase(
            NodeConfig config, TemporaryCache temporaryCache, NodeEventListener events, CloseStack closeStack)
            throws IOException {
        this.config = config;
        this.events = events;
        this.closeStack = closeStack;
        source = config.sql().isOn() ? sourceOf(config) : null;
        store = source != null && config.store() == NodeConfig.Store.SQL
                ? SqlStore.open(config, source, temporaryCache, this::restart)
                : null;
    }

    /** @throws IOException if the source is malformed, or the database of a store cannot be used */
    public static NodeSqlDatabase open(
            NodeConfig config, TemporaryCache temporaryCache, NodeEventListener events, CloseStack closeStack)
            throws IOException {
        return new NodeSqlDatabase(config, temporaryCache, events, closeStack);
    }

    /**
     * Parses the configured source, without connecting.
     *
     * @throws IOException if it is malformed
     */
    public static SqlSource sourceOf(NodeConfig config) throws IOException {
        try {
            return SqlSource.parse(config.sql().driver(), config.sql().source().value());
        } catch (IllegalArgumentException e) {
            throw new IOException(config.sql().location() + ": " + e.getMessage(), e);
        }
    }

    /** The lock for which the members of a fault-tolerance group compete; empty unless the database is the store. */
    public Optional<StoreLock> lock() {
        return Optional.ofNullable(store);
    }

    /** Gets the lock and prepares the cache, unless a fault-tolerance group has done that. */
    public void acquire() throws IOException, InterruptedException {
        if (store != null && !config.faultTolerance().hasStandbys()) {
            closeStack.add("store lock", store).acquire();
            closeStack.add(
                    "watch of the store lock",
                    LockWatcher.start(store, lost -> fail("lost the store lock", lost.getMessage())));
            store.prepareStore();
        }
    }

    private void restart(String reason) {
        log.warn("STREAM: sql: this server stops serving, and starts again: {}", reason);
        events.onRestart(reason);
    }

    private void fail(String what, @Nullable String reason) {
        events.onFault("sql: " + what + ", aborting", new ExternalFailureException(String.valueOf(reason)));
    }

    /** The data directory; empty unless the database is the store. */
    public Optional<Path> cache() {
        return Optional.ofNullable(store).map(SqlStore::directory);
    }

    /** Starts the mirror, which waits until this node leads. Returns the submitter that the node's proposals must use. */
    public BatchSubmitter attach(StanchionStateMachine machine, BatchSubmitter raft) {
        if (source == null) {
            return raft;
        }
        StreamingConfig streaming = config.streaming();
        EncryptionConfig encryption = streaming.encryption();
        MirrorTarget target = new MirrorTarget(
                source,
                new PayloadEncryption(encryption.passphrase(), encryption.aead() == Aead.CHACHA),
                streaming.clusterId(),
                streaming.discoverPrefix(),
                store == null ? null : store.ownership());
        SqlMirror.Listener listener = SqlMirror.Listener.NONE;
        if (store != null) {
            gate = new ExternalCommitBarrier(machine::appliedIndex);
            listener = new StoreListener(store, gate);
        }
        mirror = closeStack.add("SQL mirror", new SqlMirror(target, machine, listener));
        mirror.start();
        return gate == null ? raft : gate.guard(raft);
    }

    StoreAdmissionPolicy constraints() {
        return store == null || mirror == null
                ? StoreAdmissionPolicy.NONE
                : new SqlConstraints(store.capacity(), mirror::isDown);
    }

    /** Runs the task when the store has everything that is applied now. Without {@code store: SQL}, that is at once. */
    void whenStored(Runnable task) {
        if (gate == null) {
            task.run();
        } else {
            gate.execute(task);
        }
    }

    public void onLeaderReady(long term) {
        if (mirror != null) {
            mirror.onLeaderReady(term);
        }
    }

    public void onNotLeader() {
        if (mirror != null) {
            mirror.onNotLeader();
        }
    }

    /** Empty unless this node writes a database now. */
    public Optional<SqlStatus> status() {
        return Optional.ofNullable(mirror)
                .filter(SqlMirror::isActive)
                .map(active -> new SqlStatus(!active.isDown(), active.lagSeconds()));
    }

    /** Owned by the mirror's thread. */
    private final class StoreListener implements SqlMirror.Listener {
        private static final String UNWRITABLE = "the cache can't be written";

        private final SqlStore store;
        private final ExternalCommitBarrier gate;
        private final ThreadOwner owner = new ThreadOwner();
        private boolean hasCommitted;
        private long lastRecordedIndex;

        StoreListener(SqlStore store, ExternalCommitBarrier gate) {
            this.store = store;
            this.gate = gate;
        }

        @Override
        public void onCommitted(long index, long recordedIndex) {
            assert owner.isCurrent();
            try {
                if (!hasCommitted || recordedIndex != lastRecordedIndex) {
                    lastRecordedIndex = recordedIndex;
                    store.onCommitted(recordedIndex);
                }
            } catch (IOException e) {
                events.onFault(UNWRITABLE, e);
                return;
            }
            if (!hasCommitted) {
                hasCommitted = true;
                setCacheValid(true);
            }
            gate.onCommitted(index);
        }

        /** If a cache differs right after a full load, another would not help. A restart before the first commit causes a full load. */
        @Override
        public void onConflict(String reason) {
            assert owner.isCurrent();
            setCacheValid(false);
            if (store.isFullyLoaded() && !hasCommitted) {
                fail("the database cannot be the store", reason + "; stop other programs that write it");
            } else {
                restart("the cache must be loaded again: " + reason);
            }
        }

        private void setCacheValid(boolean isValid) {
            try {
                store.setCacheValid(isValid);
            } catch (IOException e) {
                events.onFault(UNWRITABLE, e);
            }
        }
    }
}
