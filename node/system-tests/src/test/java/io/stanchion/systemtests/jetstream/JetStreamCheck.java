package io.stanchion.systemtests.jetstream;

import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamServer;
import io.stanchion.testkit.Difference;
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
    /** The differences from nats-server that the test expects. With any, it does not run on that server. */
    Difference[] differs() default {};

    /** Chooses the server for the checks in the nested classes of a class. */
    @Target(ElementType.TYPE)
    @Retention(RetentionPolicy.RUNTIME)
    @interface On {
        JetStreamServer.Kind value();
    }
}
