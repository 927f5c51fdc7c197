package io.stanchion.systemtests.jetstream;

import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamServer;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.TestTemplate;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A check of JetStream's wire protocol. The test takes a {@link JetStreamClient}, and finds a server without streams. In its own class it runs
 * through a follower. The subclasses of {@link AllJetStreamChecks} repeat it on other servers.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@TestTemplate
@ExtendWith(JetStreamCheckRuns.class)
@interface JetStreamCheck {
    /** Whether the test expects a documented difference from nats-server. It does not run on that server then. */
    boolean differs() default false;

    /** Chooses the server for the checks in the nested classes of a class. */
    @Target(ElementType.TYPE)
    @Retention(RetentionPolicy.RUNTIME)
    @interface On {
        JetStreamServer.Kind value();
    }
}
