package io.stanchion.gateway.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.StubSender;
import io.stanchion.gateway.core.SubjectRules;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a user with restricted permissions may configure as a mirror, a source, a transform or {@code republish}. */
class StreamSourceValidatorTest {
    private static final Permissions USER = new Permissions(
            rules(
                    "_INBOX.> $JS.API.STREAM.> $JS.API.CONSUMER.CREATE.*.* out.> $JS.ACK.>",
                    "$JS.API.CONSUMER.CREATE.SECRET.> out.closed"),
            rules("_INBOX.> s.> S", "hidden.>"),
            0,
            0);

    private final JetStreamFixture js = new JetStreamFixture();

    private static SubjectRules rules(String allow, String deny) {
        return new SubjectRules(entries(allow), entries(deny));
    }

    private static List<SubjectRules.Entry> entries(String patterns) {
        return Arrays.stream(patterns.split(" ")).map(SubjectRules.Entry::parse).toList();
    }

    private void create(PublishingClient sender, String fields) {
        js.send(sender, "$JS.API.STREAM.CREATE.S", JetStreamFixture.INBOX, "", "{'name':'S'," + fields + "}");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'mirror':{'name':'SECRET'}                                                    | permissions violation for origin
            'sources':[{'name':'O'},{'name':'SECRET'}]                                    | permissions violation for origin
            'sources':[{'name':'O','subject_transforms':[{'src':'>','dest':'s.>'}]}]      | permissions violation for filter
            'mirror':{'name':'O'},'republish':{'dest':'out.a.>'}                          | permissions violation for filter
            'republish':{'src':'S','dest':'elsewhere'}                                    | permissions violation for republish
            'republish':{'dest':'out.>'}                                                  | permissions violation for republish
            'republish':{'dest':'$JS.ACK.>'}                                              | is reserved
            'republish':{'src':'S','dest':'out.a b'}                                      | invalid subject
            'subject_transform':{'src':'*','dest':'{{partition(2,2)}}'}                   | names a wildcard
            'sources':[{'name':'O'},{'name':'O','opt_start_seq':2}]                       | 10140
            'mirror':{'name':'O','external':{'api':'$JS.hub.API'}}                        | permissions violation for origin
            'mirror':{'name':'O','external':{'api':'out','deliver':'elsewhere'}}          | permissions violation for origin
            'mirror':{'name':'O','consumer':{'name':'C','deliver_subject':'s.d'}}         | permissions violation for origin
            'mirror':{'name':'O','external':{'api':'_STAN.pub'}}                          | is reserved
            'sources':[{'name':'O.>'}]                                                    | 10141
            'sources':[{'name':'O','subject_transforms':[{'src':'a.*'},{'src':'a.b'}]}]   | 10147
            """)
    void shouldRefuse(String fields, String error) {
        create(new StubSender("user", USER, 1), fields);

        assertThat(js.answer()).contains(error);
        assertThat(js.log.commands).isEmpty();
    }

    @Test
    void shouldRefuseAnOriginOnWhichTheUserMayConsumeOnlyOneFilter() {
        create(
                JetStreamFixture.user("user", "_INBOX.> $JS.API.STREAM.> $JS.API.CONSUMER.CREATE.O.*.o.a", "_INBOX.>"),
                "'mirror':{'name':'O'}");

        assertThat(js.answer()).contains("permissions violation for origin");
    }

    @Test
    void shouldAcceptWhatTheUserCouldReadAndPublishItself() {
        create(
                new StubSender("user", USER, 1),
                "'sources':[{'name':'O','filter_subject':'o.>'}],'republish':{'dest':'out.a.>'}");

        assertThat(js.answers).isEmpty();
        assertThat(js.log.commands).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            'subjects':['orders.>']                                 | 1
            'mirror':{'name':'SECRET'}                              | 1
            'republish':{'src':'S','dest':'elsewhere'}              | 1
            'republish':{'src':'S','dest':'_INBOX.other'}           | 0
            'subjects':['a.*.b'],'republish':{'src':'a.*.b','dest':'$1.x'} | 0
            'subjects':['_STAN.pub.>']                              | 0
            'mirror':{'name':'O','external':{'api':'out','deliver':'elsewhere'}} | 1
            'mirror':{'name':'O','external':{'api':'out','deliver':'_INBOX.x'}}  | 0
            """)
    void shouldProtectOnlyStreamingWithoutStrictPermissions(String fields, int commands) {
        js.hasStrictPermissions = false;

        create(JetStreamFixture.user("user", "$JS.API.STREAM.>", "_INBOX.> S a.>"), fields);

        assertThat(js.log.commands).hasSize(commands);
    }
}
