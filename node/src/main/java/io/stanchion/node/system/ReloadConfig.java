package io.stanchion.node.system;

import io.stanchion.node.log.AuditLog;
import java.util.function.Supplier;

/** Reads the configuration of this node again, as the signal SIGHUP does. */
final class ReloadConfig implements Service {
    private final Envelope envelope;
    private final Supplier<String> reload;

    /** @param reload returns why nothing has changed; empty if the configuration is in force */
    ReloadConfig(Envelope envelope, Supplier<String> reload) {
        this.envelope = envelope;
        this.reload = reload;
    }

    @Override
    public String answer(Request request) throws FailedRequestException {
        String problem = reload.get();
        if (!problem.isEmpty()) {
            AuditLog.note(request.who(), "could not reload the configuration: " + problem);
            throw new FailedRequestException(FailedRequestException.FAILED, problem);
        }
        AuditLog.note(request.who(), "reloaded the configuration");
        return envelope.done();
    }
}
