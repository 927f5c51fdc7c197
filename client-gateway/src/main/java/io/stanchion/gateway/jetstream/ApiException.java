package io.stanchion.gateway.jetstream;

import io.stanchion.proto.JetStreamError;
import io.stanchion.proto.jetstream.ApiError;

/** Refuses a request with an error of the API. It has no stack trace, because it reports the mistake of a client. */
final class ApiException extends Exception {
    private final transient ApiError error;

    ApiException(ApiError error) {
        super(JetStreamError.describe(error), null, false, false);
        this.error = error;
    }

    ApiException(JetStreamError error) {
        this(error.toProto());
    }

    ApiException(JetStreamError error, String argument) {
        this(error.with(argument));
    }

    static void refuseIf(boolean condition, JetStreamError error) throws ApiException {
        if (condition) {
            throw new ApiException(error);
        }
    }

    static void refuseIf(boolean condition, JetStreamError error, String argument) throws ApiException {
        if (condition) {
            throw new ApiException(error, argument);
        }
    }

    ApiError error() {
        return error;
    }
}
