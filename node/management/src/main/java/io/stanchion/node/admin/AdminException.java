package io.stanchion.node.admin;

import io.stanchion.proto.admin.Refused;

/** Why a request was refused, in a sentence for the operator. */
final class AdminException extends Exception {
    private static final long serialVersionUID = 1;

    private final Refused kind;

    AdminException(Refused kind, String reason) {
        super(reason);
        this.kind = kind;
    }

    Refused kind() {
        return kind;
    }
}
