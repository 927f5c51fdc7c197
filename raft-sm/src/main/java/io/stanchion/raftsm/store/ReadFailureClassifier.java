package io.stanchion.raftsm.store;

import java.io.IOException;
import java.io.UncheckedIOException;
import org.rocksdb.RocksDBException;

/**
 * Classifies read failures of RocksDB. Only reported corruption and unreadable sectors count as corruption. Other
 * failures may be transient, such as too many open files, and must not cause intact data to be quarantined.
 */
final class ReadFailureClassifier {
    private ReadFailureClassifier() {}

    static IOException checked(String what, RocksDBException e) {
        String message = what + ": " + e.getMessage();
        return Store.isUnreadable(e) ? new CorruptStoreException(message, e) : new IOException(message, e);
    }

    static RuntimeException unchecked(String what, RocksDBException e) {
        return Store.isUnreadable(e)
                ? new CorruptMessageException(what + ": " + e.getMessage())
                : new UncheckedIOException(checked(what, e));
    }
}
