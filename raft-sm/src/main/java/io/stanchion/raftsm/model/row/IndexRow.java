package io.stanchion.raftsm.model.row;

/**
 * A decoded row of the {@link StreamRowCache}. It may be used and changed until the next {@link StreamRowCache#commit}; after that, it must be looked up again.
 * Each change needs a call of {@link StreamRowCache#changed}.
 */
public abstract class IndexRow {
    final IndexSpace space;
    final IndexKey key;

    /** The fingerprint that the digest of the space contains at present. */
    long counted;

    /** The bytes that the cache has counted for this row. */
    int cachedBytes;

    boolean isChanged;
    boolean isRemoved;

    /** Decodes one kind of row. */
    @FunctionalInterface
    public interface Decoder<R extends IndexRow> {
        R decode(IndexSpace space, IndexKey key, IndexRowReader value);
    }

    protected IndexRow(IndexSpace space, IndexKey key) {
        this.space = space;
        this.key = key;
    }

    /** The bytes must depend on the content only, not on how it came about: replicas decode a row at different times. */
    protected abstract void encode(IndexRowWriter value);

    /** An estimate of the heap that the fields of the subclass take. */
    protected abstract int heapBytes();
}
