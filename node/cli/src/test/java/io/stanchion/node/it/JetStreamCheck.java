package io.stanchion.node.it;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.TestTemplate;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A numbered check of JetStream's wire protocol. The test takes a {@link JetStreamClient}, and finds a server without streams. It runs once for
 * each {@link JetStreamServer.Kind} in the property {@code jetstream.servers}. {@code -Djetstream.checks=49-61,70} selects checks by number.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@TestTemplate
@ExtendWith(JetStreamCheckRuns.class)
@interface JetStreamCheck {
    int value();

    /** Whether the test expects a documented difference from nats-server. It does not run on that server then. */
    boolean differs() default false;
}
