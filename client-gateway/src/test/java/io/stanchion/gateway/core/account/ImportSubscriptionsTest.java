package io.stanchion.gateway.core.account;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.buffer.Unpooled;
import io.stanchion.gateway.core.Interest;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.Sender;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubjectMapping;
import io.stanchion.gateway.core.router.Router;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ImportSubscriptionsTest {
    private static final int TOKENS = 11;
    private static final int COUNT = 1 << TOKENS;
    private static final String TAIL = ".a".repeat(TOKENS);
    private static final Subject EXPORTED = Subject.of("news" + TAIL);

    private final Accounts accounts = new Accounts();
    private final Account shop = accounts.named("SHOP");
    private final Router news = accounts.named("NEWS").router();
    private final AtomicInteger direct = new AtomicInteger();
    private final AtomicInteger relayed = new AtomicInteger();

    @BeforeEach
    void importNews() {
        Import stream =
                new Import(Import.Kind.STREAM, "NEWS", SubjectMapping.of("news.>", "in.>"), Import.Responses.DEFAULT);
        accounts.change("SHOP", new AccountRules(AccountRules.Limits.NONE, List.of(stream)));
    }

    private Interest subscribe(String pattern, Subject group) {
        Thread publisher = Thread.currentThread();
        return shop.subscribeToImports(
                Subject.of(pattern),
                group,
                message -> (Thread.currentThread().equals(publisher) ? direct : relayed).incrementAndGet() > 0);
    }

    private void publish(Subject subject) {
        news.publish(new Message(subject, null, 0, Unpooled.EMPTY_BUFFER, null, Sender.remote("")));
    }

    private static String withWildcards(int bits) {
        return IntStream.range(0, TOKENS)
                .mapToObj(bit -> ((bits >> bit) & 1) == 0 ? ".a" : ".*")
                .collect(Collectors.joining("", "in", ""));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldServeALargeFanOutOutsideTheThreadOfTheExporter(boolean hasWildcards) {
        List<Interest> all = IntStream.range(0, COUNT)
                .mapToObj(i -> subscribe(withWildcards(hasWildcards ? i : 0), null))
                .toList();

        publish(Subject.of("news.unwanted"));
        publish(EXPORTED);

        assertThat(direct).hasValueBetween(OverlapLimit.LAYERS_MAX, 600);
        await().untilAsserted(() -> assertThat(relayed).hasValue(COUNT - direct.get()));
        all.forEach(Interest::close);
        assertThat(news.hasInterest(EXPORTED)).isFalse();
    }

    @Test
    void shouldServeAnyNumberOfPatternsDirectlyIfTheyDoNotOverlap() {
        for (int i = 0; i < COUNT; i++) {
            subscribe("in.popular", null);
            subscribe("in.*." + i, null);
            publish(Subject.of("news.a." + i));
        }

        assertThat(direct).hasValue(COUNT);
    }

    @Test
    void shouldLimitTheQueueGroupsOfOneSubjectButNotTheirMembers() {
        Subject pattern = Subject.of("in.a");
        List<Interest> all = IntStream.range(0, OverlapLimit.LAYERS_MAX)
                .mapToObj(i -> subscribe("in.a", Subject.of("g" + i)))
                .toList();

        assertThat(shop.hasRoomInImports(pattern, Subject.of("new"))).isFalse();
        assertThat(shop.hasRoomInImports(pattern, Subject.of("g0"))).isTrue();
        assertThat(shop.hasRoomInImports(Subject.of("in.b"), Subject.of("new"))).isTrue();
        all.get(0).close();
        assertThat(shop.hasRoomInImports(pattern, Subject.of("new"))).isTrue();
    }
}
