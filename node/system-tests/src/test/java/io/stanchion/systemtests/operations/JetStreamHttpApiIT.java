package io.stanchion.systemtests.operations;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.streaming.StreamingConnection;
import io.stanchion.systemtests.fixture.ClusterTestBase;
import io.stanchion.systemtests.fixture.JetStreamInbox;
import io.stanchion.systemtests.fixture.StanClients;
import io.stanchion.systemtests.fixture.TestCluster;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.Suite;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The requests of the HTTP API that read and change the content of streams, through a follower. */
@InSuite(Suite.JETSTREAM)
class JetStreamHttpApiIT extends StreamOperatorTestBase {
    @Override
    TestCluster newCluster() throws IOException {
        return TestCluster.startWith("jetstream {}\n", 3);
    }

    /** @param fields with ' for a quote, and ` for a quote within a string */
    private String post(String word, String fields) {
        return follower.post("/api/" + word, "{" + fields.replace('\'', '"').replace("`", "\\\"") + "}")
                .body();
    }

    private List<String> search(String query) {
        return follower.page("/api/search?stream=S&" + query).findValuesAsText("sequence");
    }

    @Test
    void shouldSearchBySubjectAndTime() {
        long last = follower.page("/api/search?stream=S")
                .at("/messages/0/time_millis")
                .asLong();

        assertThat(search("subject=s.b")).containsExactly("4", "2");
        assertThat(search("oldest_first=true&from=2&count=2")).containsExactly("2", "3");
        assertThat(search("since_time_millis=" + last)).startsWith("5");
        assertThat(search("before_time_millis=" + last)).doesNotContain("5");
        assertThat(search("since_time_millis=" + (last + 1))).isEmpty();
    }

    @Test
    void shouldPublishByTheRulesOfTheStream() {
        String withId = "'stream':'S','subject':'s.a','headers':['Nats-Msg-Id: 1'],'text':'x'";

        assertThat(post("publish-stream", withId)).contains("published message 6");
        assertThat(post("publish-stream", withId)).contains("nothing was stored");
        assertThat(post("publish-stream", "'stream':'S','subject':'$JS.API.STREAM.DELETE.S'"))
                .contains("does not listen");
        assertThat(post("publish-stream", "'stream':'S','subject':'s.a 0\\r\\nPING'"))
                .contains("is no subject");
        assertThat(post("publish-stream", "'stream':'S','subject':'s.a','headers':['A: 1\\r\\n\\r\\n']"))
                .contains("on one line");
        assertThat(post("edit-stream", "'stream':'S','config':'{`no_ack`:true}'"))
                .contains("changed no_ack");
        assertThat(post("publish-stream", "'stream':'S','subject':'s.a'")).contains("confirms nothing");
        await().until(() -> search("count=1").contains("7"));
        assertThat(post("edit-stream", "'stream':'S','config':'{`sealed`:true}','remove':['no_ack']"))
                .contains("changed");
        assertThat(post("publish-stream", "'stream':'S','subject':'s.a'")).contains("sealed");
    }

    @Test
    void shouldRefuseWhatTheApiRefusesToAClient() {
        assertThat(post("create-stream", "'config':'{`name`:`T`,`subjects`:[`s.a`]}'"))
                .contains("overlap with s.> of stream S");
        assertThat(post("create-stream", "'config':'{`name`:`T`}','account':'NONE'"))
                .contains("does not serve JetStream");
        assertThat(post("edit-stream", "'stream':'S','config':'{`name`:`T`}'")).contains("does not match");
        assertThat(post("edit-stream", "'stream':'S','config':'{`name`:['")).contains("must be a JSON object");
    }

    @Test
    void shouldEditOnlyTheNamedSettingsAndReportThoseWithoutEffect() {
        String settings =
                "`max_bytes`:9007199,`metadata`:{`a`:`b`},`allow_msg_ttl`:true,`republish`:{`src`:`t`,`dest`:`r`},"
                        + "`sources`:[{`name`:`S`,`opt_start_seq`:2}],`consumer_limits`:{`max_ack_pending`:3}";
        assertThat(post("create-stream", "'config':'{`name`:`T`,`subjects`:[`t`]," + settings + "}'"))
                .contains("created");
        String before =
                follower.page("/api/stream-config?stream=T").path("config").asText();

        assertThat(post("edit-stream", "'stream':'T','config':'{`max_msgs`:9,`deny_prge`:true}'"))
                .contains("changed max_msgs of stream T; unknown, or as before: deny_prge");

        assertThat(follower.page("/api/stream-config?stream=T").path("config").asText())
                .isEqualTo(before.replace("\"max_msgs\":-1", "\"max_msgs\":9"));
    }

    @Test
    void shouldSkipOnlyTheNamedMessage() throws IOException {
        js.createConsumer("'max_ack_pending':2,'ack_wait':3600000000000");
        JetStreamInbox inbox = js.pull(5);
        inbox.receives(1, 2);

        assertThat(post("skip-consumer", "'stream':'S','name':'C','sequence':3"))
                .contains("has not delivered");
        assertThat(post("skip-consumer", "'stream':'S','name':'C','sequence':2"))
                .contains("skipped message 2");

        inbox.receives(3);
        assertThat(post("skip-consumer", "'stream':'S','name':'C','sequence':2"))
                .contains("nothing was changed");
        assertThat(follower.page("/api/all-consumers")
                        .at("/rows/0/of_stream/first_unacknowledged")
                        .asLong())
                .isOne();
    }

    @Test
    void shouldSkipTheMessageOfADurableOnce() throws Exception {
        try (StanClients sessions = new StanClients(cluster)) {
            StreamingConnection session = sessions.open("worker", follower);
            session.subscribe(
                    "jobs",
                    message -> {},
                    ClusterTestBase.options().durableName("d").manualAcks().build());
            ClusterTestBase.publish(session, "jobs", "poison");
            String skip = "'channel':'jobs','name':'d','sequence':1";

            await().untilAsserted(() -> assertThat(post("skip-durable", skip)).contains("skipped message 1"));
            assertThat(post("skip-durable", skip)).contains("nothing was changed");
        } finally {
            post("delete-channel", "'channel':'jobs','force':true");
        }
    }

    @Test
    void shouldListKeysInPagesWithoutTheDeletedOnes() {
        assertThat(post("create-stream", "'config':'{`name`:`KV_b`,`subjects`:[`$KV.b.>`]}'"))
                .contains("created");
        List.of("d", "b", "a.x", "c")
                .forEach(key -> post("publish-stream", "'stream':'KV_b','subject':'$KV.b." + key + "'"));
        assertThat(post("publish-stream", "'stream':'KV_b','subject':'$KV.b.b','headers':['KV-Operation: DEL']"))
                .contains("deleted key b of bucket b");

        JsonNode first = follower.page("/api/keys?stream=KV_b&count=2");

        assertThat(first.findValuesAsText("key")).containsExactly("a.x", "c");
        assertThat(keys("after=" + first.path("next_key").asText())).containsExactly("d");
        assertThat(keys("deleted=true&text=B")).containsExactly("b");
        assertThat(keys("pattern=" + URLEncoder.encode("a.>", UTF_8))).containsExactly("a.x");
    }

    private List<String> keys(String query) {
        return follower.page("/api/keys?stream=KV_b&" + query).findValuesAsText("key");
    }
}
