package io.stanchion.node.system;

import io.stanchion.node.audit.AuditLog;
import java.util.function.Supplier;

/**
 * Reads the configuration of this node again, as the signal SIGHUP does.
 *
 * @param reload returns why nothing has changed; empty if the configuration is in effect
 */
record ReloadService(ServerEnvelopeWriter envelope, Supplier<String> reload) implements SystemService {
    @Override
    public String answer(SystemRequest request) throws FailedRequestException {
        String problem = reload.get();
        if (!problem.isEmpty()) {
            AuditLog.note(request.caller(), "could not reload the configuration: " + problem);
            throw new FailedRequestException(FailedRequestException.FAILED, problem);
        }
        AuditLog.note(request.caller(), "reloaded the configuration");
        return envelope.done();
    }
}
