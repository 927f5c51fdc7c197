package io.stanchion.raftsm.model;

import io.stanchion.proto.PatternOverlapIndex;
import io.stanchion.raftsm.model.version.FeatureLevel;
import java.util.List;

/**
 * How long one command may compare new subjects or filters with the stored ones. That time grows with the stored state, so even a small request
 * can be slow. Apply decides by these limits, so changing them needs a new feature level.
 */
public enum OverlapLimit {
    /** For commands of which a node proposes up to 16 at a time for one account. */
    QUICK(10_000),

    /** For commands that it proposes one at a time. 20 to 60 ms on a slow core, and enough for 50 000 subjects that differ in their second token. */
    FULL(160_000);

    private final int lookups;

    OverlapLimit(int lookups) {
        this.lookups = lookups;
    }

    public static boolean appliesAt(int featureLevel) {
        return featureLevel >= FeatureLevel.OVERLAP_LOOKUPS;
    }

    PatternOverlapIndex indexOf(List<String> patterns, int featureLevel) {
        PatternOverlapIndex index = PatternOverlapIndex.of(patterns);
        return appliesAt(featureLevel) ? index.limitLookups(lookups) : index;
    }
}
