package io.stanchion.gateway.jetstream;

import io.stanchion.gateway.wire.Json;
import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.ApiError;

/** The field {@code error} of a response. */
record ErrorJson(int code, int errCode, String description) {
    static ErrorJson of(ApiError error) {
        JetStreamError kind = JetStreamError.of(error);
        return new ErrorJson(kind.status(), kind.code(), JetStreamError.describe(error));
    }

    /** This object as JSON, for threads that must not build a mapper. */
    String toJson() {
        return "{\"code\":" + code + ",\"err_code\":" + errCode + ",\"description\":" + Json.quote(description) + "}";
    }
}
