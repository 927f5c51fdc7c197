package io.stanchion.gateway.jetstream;

import com.fasterxml.jackson.annotation.JsonInclude;

/** The place of a page in a list. A client asks for the next page with the sum of offset and limit. */
@JsonInclude
record Paging(long total, int offset, int limit) {
    static final int NAMES_MAX = 1024;
    static final int INFOS_MAX = 256;
    static final int SUBJECTS_MAX = 100_000;

    /** The offset that a request asks for. */
    static int offsetOf(JsonFieldTypeValidator request) throws ApiException {
        return (int) Math.max(0, Math.min(request.number("offset"), Integer.MAX_VALUE / 2));
    }

    /** A page of large entries may end early. It then has a smaller limit, so that the client skips nothing. */
    static Paging of(long total, int offset, int limit, int entries) {
        boolean endsEarly = entries > 0 && entries < limit && offset + entries < total;
        return new Paging(total, offset, endsEarly ? entries : limit);
    }
}
