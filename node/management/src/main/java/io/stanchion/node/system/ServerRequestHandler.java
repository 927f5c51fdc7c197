package io.stanchion.node.system;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Serves the requests to this node or to all nodes. The last token of the subject selects the service. */
record ServerRequestHandler(Map<String, SystemService> kinds) implements SystemService {
    @Override
    public @Nullable String answer(SystemRequest request) throws FailedRequestException {
        SystemService service = kinds.get(request.kind());
        if (service == null) {
            throw FailedRequestException.unknown(request);
        }
        return service.answer(request);
    }
}
