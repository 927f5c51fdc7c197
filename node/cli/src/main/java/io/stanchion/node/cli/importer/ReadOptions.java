package io.stanchion.node.cli.importer;

import java.util.function.Consumer;

/**
 * How the old store is read.
 *
 * @param passphrase of its encryption; empty if it is not encrypted
 * @param skipsCorrupt whether the import leaves out what it cannot read; otherwise it stops there
 */
public record ReadOptions(String passphrase, boolean skipsCorrupt) {
    /**
     * Records corruption that may be skipped.
     *
     * @throws CorruptFileException if corruption may not be skipped
     */
    void skipOrThrow(CorruptFileException corruption, Consumer<String> notes) throws CorruptFileException {
        if (!skipsCorrupt) {
            throw corruption;
        }
        notes.accept(corruption.getMessage());
    }

    ReadOptions skipping() {
        return new ReadOptions(passphrase, true);
    }

    @Override
    public String toString() {
        return "ReadOptions"; // the passphrase must not show up anywhere
    }
}
