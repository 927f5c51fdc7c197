package io.stanchion.node.sql;

import java.io.Serial;
import java.sql.SQLException;

/** The database holds something other than an earlier copy of this state, so the mirror must not write to it. */
final class MirrorConflictException extends SQLException {
    @Serial
    private static final long serialVersionUID = 1L;

    /** @param reason completes a sentence whose subject is the database */
    MirrorConflictException(String reason) {
        super(reason);
    }
}
