package io.stanchion.raftsm.model.row;

import io.stanchion.proto.stream.IndexSpaceRow;

/**
 * The rows of the index whose keys begin with one ID. They can be deleted together, at a cost that does not depend on their number. The row of
 * their stream has the sum of their fingerprints, so the digest of the replica covers them.
 */
public final class IndexSpace {
    private final long id;
    long digest;
    boolean isDropped;

    /** @param id was never used before */
    public IndexSpace(long id) {
        this.id = id;
    }

    public IndexSpace(IndexSpaceRow stored) {
        id = stored.getId();
        digest = stored.getDigest();
    }

    public long id() {
        return id;
    }

    /** The digest is up to date after {@link StreamRowCache#commit}. */
    public IndexSpaceRow toRow() {
        return IndexSpaceRow.newBuilder().setId(id).setDigest(digest).build();
    }
}
