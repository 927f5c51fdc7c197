package io.stanchion.node.admin;

import io.stanchion.proto.admin.Refused;
import java.util.Arrays;
import java.util.function.Predicate;

/** What client libraries use a stream for. They tell it by its name. */
enum StreamKind {
    STREAM,
    BUCKET,
    OBJECT_STORE;

    static StreamKind of(StoredStream stream) {
        if (stream.name().startsWith("KV_")) {
            return BUCKET;
        }
        return stream.name().startsWith("OBJ_") ? OBJECT_STORE : STREAM;
    }

    /** @param name empty for all kinds */
    static Predicate<StoredStream> filter(String name) throws AdminException {
        if (name.isEmpty()) {
            return stream -> true;
        }
        StreamKind wanted = Arrays.stream(values())
                .filter(kind -> kind.name().equalsIgnoreCase(name))
                .findAny()
                .orElseThrow(() -> new AdminException(Refused.INVALID, "kind must be stream, bucket or object_store"));
        return stream -> of(stream) == wanted;
    }
}
