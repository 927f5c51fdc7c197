package io.stanchion.systemtests.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.parallel.ExecutionMode.CONCURRENT;

import io.stanchion.testkit.Difference;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.SeededTest;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;

/** Generated permissions have the same effect on plain NATS at nats-server and here. */
@InSuite(Suite.REFERENCE)
@Execution(CONCURRENT)
class PermissionsComparisonIT {
    private static final List<String> PUBLISH = List.of(
            ">", "*", "a", "a.>", "*.b", "a.*.c", "_INBOX.>", "_INBOX.x.*", "_INBOX.x", "_STAN.>", "_STAN.acks.>");
    private static final List<String> SUBSCRIBE = List.of(
            ">",
            "*",
            "a",
            "a q",
            "a.> q",
            "a.b r",
            "a.>",
            "*.b",
            "> q.*",
            "_INBOX.>",
            "_INBOX.x.*",
            "_INBOX.x",
            "_STAN.>");
    private static final List<String> SUBJECTS =
            List.of("a", "b", "a.b", "a.c", "a.b.c", "_INBOX.x", "_INBOX.x.1", "_STAN.acks.x", "_STAN.client.x");

    /** Each queue group occurs once, because a server chooses among its members at random. */
    private static final List<String> SUBSCRIPTIONS = List.of(
            "a",
            "a.b",
            "a.*",
            "*.*",
            "a.b.>",
            "a q",
            "a.b r",
            "a.* q.1",
            "_INBOX.x",
            "_INBOX.x.*",
            "_INBOX.*",
            "_INBOX.>",
            "_STAN.acks.x",
            "_STAN.>");

    @TempDir
    private Path directory;

    @SeededTest
    void shouldApplyGeneratedPermissionsAlike(long seed) throws Exception {
        int users = 400;
        String config = new GeneratedUsers(seed, PUBLISH, SUBSCRIBE, 3).block(users);
        Probe[] probes = IntStream.range(0, users)
                .<Probe>mapToObj(number -> port -> converse(port, GeneratedUsers.name(number)))
                .toArray(Probe[]::new);

        Comparison comparison = Comparison.of(directory, config, probes);

        assertThat(comparison.reference()).as(comparison.details()).hasSize(users);
        for (int i = 0; i < users; i++) {
            assertThat(comparison.ours().get(i))
                    .as(config.lines().toList().get(i + 2))
                    .isEqualTo(comparison.reference().get(i));
        }
    }

    /** At nats-server, this subscription receives a.b.c, which the user may not subscribe to. */
    @Test
    void shouldRefuseASubscriptionThatIsBroaderThanItsPermission() throws Exception {
        String config = "authorization { users: [{user: ann, password: pw, permissions: {subscribe: \"a.*\"}}] }";
        Probe broad = port -> {
            try (RawConnection ann = new RawConnection(port, "ann")) {
                return ann.subscribe("a.>") ? Probe.ACCEPTED : Probe.REFUSED;
            }
        };

        Comparison.of(directory, config, broad)
                .assertDifference(Difference.SUBSCRIPTION_WIDER_THAN_PERMISSION, Probe.ACCEPTED, Probe.REFUSED);
    }

    private static String converse(int port, String name) throws IOException {
        try (RawConnection reader = new RawConnection(port, name);
                RawConnection writer = new RawConnection(port, name);
                RawConnection root = new RawConnection(port, "root")) {
            for (int i = 0; i < SUBSCRIPTIONS.size(); i++) {
                reader.send("SUB " + SUBSCRIPTIONS.get(i) + " " + i);
            }
            for (String subject : SUBJECTS) {
                root.publish(subject, "", "news");
            }
            String read = reader.errors() + "\n" + sorted(reader);
            ask(writer, root);
            root.subscribe(">");
            for (String subject : SUBJECTS) {
                for (int i = 0; i < 3; i++) {
                    writer.publish(subject, "", "answer");
                }
            }
            return read + "\n" + writer.errors() + "\n" + sorted(root);
        }
    }

    /** Sends requests with each subject as the reply. They reach one subscription, because at nats-server a second one uses up an answer. */
    private static void ask(RawConnection user, RawConnection root) throws IOException {
        for (String subject : SUBJECTS) {
            if (user.subscribe(subject)) {
                for (String reply : SUBJECTS) {
                    root.publish(subject, reply, "request");
                    user.await(subject);
                }
                return;
            }
        }
    }

    private static List<String> sorted(RawConnection client) throws IOException {
        return client.messages().stream()
                .map(message -> message.subject() + "/" + message.sid() + "/" + message.payload())
                .sorted()
                .toList();
    }
}
