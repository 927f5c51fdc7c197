package io.stanchion.systemtests.jetstream;

import static io.stanchion.testkit.Timeouts.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.impl.Headers;
import io.stanchion.systemtests.fixture.NatsConnections;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** With {@code strict_permissions}, the headers of an importer reach no further than its messages. */
@InSuite(Suite.JETSTREAM)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ImportedHeadersIT {
    private static final String SETTINGS = """
            jetstream { strict_permissions: true }
            accounts {
              A { jetstream: enabled, users: [{user: a, password: p}], exports: [{service: "s.in.>"}, {service: whole}] }
              B { users: [{user: b, password: p}, {user: limited, password: p, permissions: {publish: "to.c.>"}}]
                  imports: [{service: {account: A, subject: "s.in.>"}, to: "to.>"}, {service: {account: A, subject: whole}}]
                  exports: [{service: "to.c.*"}] }
              C { users: [{user: c, password: p}], imports: [{service: {account: B, subject: "to.c.*"}}] }
            }
            """;

    private TestCluster cluster;

    @BeforeAll
    void start() throws Exception {
        cluster = TestCluster.startWith(SETTINGS, 1, List.of("account: A"));
        String config = "{'name':'S','subjects':['s.>'],'allow_msg_schedules':true,'allow_rollup_hdrs':true}";
        assertThat(request("a", "$JS.API.STREAM.CREATE.S", new Headers(), config.replace('\'', '"')))
                .doesNotContain("error");
    }

    @AfterAll
    void stop() throws IOException {
        cluster.close();
    }

    private String request(String user, String subject, Headers headers, String body) throws Exception {
        try (Connection client = NatsConnections.open(
                "nats://" + user + ":p@127.0.0.1:" + cluster.awaitLeader().clientPort())) {
            return new String(
                    client.request(subject, headers, body.getBytes(UTF_8), TIMEOUT)
                            .getData(),
                    UTF_8);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "b, Schedule-Target=s.in.x, true",
        "b, Schedule-Target=s.private, false",
        "c, Schedule-Target=s.in.c.x, true",
        "c, Schedule-Target=s.in.x, false",
        "limited, Schedule-Target=s.in.c.x, true",
        "limited, Schedule-Target=s.in.x, false",
        "b, Schedule-Target=s.in.x Schedule-Source=s.private, false",
        "b, Schedule-Next=purge Scheduler=s.in.x, true",
        "b, Schedule-Next=purge Scheduler=s.private, false",
        "b, Rollup=sub, true",
        "b, Rollup=all, false",
        "a, Rollup=all, true",
        "b, Expected-Last-Subject-Sequence=0 Expected-Last-Subject-Sequence-Subject=s.in.none.>, true",
        "b, Expected-Last-Subject-Sequence=0 Expected-Last-Subject-Sequence-Subject=s.*.none, false"
    })
    void shouldAcceptOnlyHeadersWithinTheImport(String user, String lines, boolean isAccepted) throws Exception {
        Headers headers = new Headers();
        for (String line : lines.split(" ", -1)) {
            String[] parts = line.split("=", -1);
            headers.add("Nats-" + parts[0], parts[1]);
        }
        if (lines.contains("Target")) {
            headers.add("Nats-Schedule", "@every 1h");
        }

        String answer = request(user, user.equals("a") ? "s.own" : "to.c.own", headers, "");

        assertThat(answer).matches(isAccepted ? "(?!.*error).*seq.*" : ".*needs the permission.*");
    }

    @Test
    void shouldRefuseARollupThatARepublishWouldCarryBeyondTheImport() throws Exception {
        String config =
                "{'name':'W','subjects':['whole'],'allow_rollup_hdrs':true,'republish':{'src':'whole','dest':'s.whole'}}";
        request("a", "$JS.API.STREAM.CREATE.W", new Headers(), config.replace('\'', '"'));

        assertThat(request("b", "whole", new Headers().add("Nats-Rollup", "all"), ""))
                .contains("must belong to this account");
    }
}
