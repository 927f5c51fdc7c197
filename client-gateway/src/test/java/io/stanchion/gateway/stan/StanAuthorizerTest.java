package io.stanchion.gateway.stan;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.ChannelPermissions;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.SubjectRules;
import io.stanchion.gateway.service.JetStreamChannelView;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Which channels and client IDs a user may use. */
class StanAuthorizerTest {
    private static final SubjectRules ALL = SubjectRules.ALL;
    private static final SubjectRules NONE = SubjectRules.NONE;
    private static final Map<String, List<String>> DEAD_LETTERS =
            Map.of("dead.secret", List.of("secret"), "dead.orders", List.of("orders"), "failed", List.of(">"));

    private final StanAuthorizer rights = new StanAuthorizer(
            new StanSubjects("cid", StanSubjects.DISCOVER_PREFIX),
            channel -> DEAD_LETTERS.getOrDefault(channel, List.of()),
            JetStreamChannelView.NONE);

    private static SubjectRules allow(String... subjects) {
        return new SubjectRules(entries(subjects), List.of());
    }

    private static SubjectRules deny(String... subjects) {
        return new SubjectRules(null, entries(subjects));
    }

    private static List<SubjectRules.Entry> entries(String... subjects) {
        return Stream.of(subjects).map(SubjectRules.Entry::parse).toList();
    }

    private static Permissions subjects(SubjectRules publish, SubjectRules subscribe) {
        return new Permissions(publish, subscribe, 0, 0);
    }

    private static Permissions channels(SubjectRules publish, SubjectRules subscribe) {
        return new Permissions(NONE, NONE, 0, 0, new ChannelPermissions(publish, subscribe, ALL));
    }

    private static Permissions clientIds(SubjectRules clientIds) {
        return new Permissions(NONE, NONE, 0, 0, new ChannelPermissions(ALL, ALL, clientIds));
    }

    @Test
    void shouldDecideByTheSubjectsOfRequestsWithoutChannelPermissions() {
        Permissions publisher = subjects(allow("_STAN.discover.>", "_STAN.pub.*.orders", "_INBOX.>", "secret"), ALL);
        assertThat(rights.mayPublish(publisher, "orders")).isTrue();
        assertThat(rights.mayPublish(publisher, "secret")).isFalse();
        assertThat(rights.maySubscribe(publisher, "orders", "")).isFalse();

        assertThat(rights.maySubscribe(subjects(allow(">"), allow("_INBOX.>", "_STAN.>")), "orders", ""))
                .isTrue();
        assertThat(rights.maySubscribe(subjects(ALL, deny("orders")), "orders", ""))
                .isTrue();
    }

    @Test
    void shouldDecideOnlyByChannelPermissions() {
        Permissions user =
                new Permissions(ALL, ALL, 0, 0, new ChannelPermissions(allow("orders.*"), deny("secret"), ALL));

        assertThat(rights.mayPublish(user, "orders.eu")).isTrue();
        assertThat(rights.mayPublish(user, "news")).isFalse();
        assertThat(rights.maySubscribe(user, "news", "")).isTrue();
        assertThat(rights.maySubscribe(user, "secret", "")).isFalse();
    }

    @Test
    void shouldKnowQueueGroups() {
        Permissions worker = channels(NONE, allow("jobs workers"));

        assertThat(rights.maySubscribe(worker, "jobs", "workers")).isTrue();
        assertThat(rights.maySubscribe(worker, "jobs", "others")).isFalse();
        assertThat(rights.maySubscribe(worker, "jobs", "")).isFalse();
    }

    @Test
    void shouldDenyTheDeadLettersOfADeniedChannel() {
        Permissions user = channels(deny("secret"), deny("secret"));

        assertThat(rights.maySubscribe(user, "dead.secret", "")).isFalse();
        assertThat(rights.mayPublish(user, "dead.secret")).isFalse();
        assertThat(rights.maySubscribe(user, "failed", "")).isFalse();
        assertThat(rights.maySubscribe(user, "dead.orders", "")).isTrue();
        assertThat(rights.maySubscribe(channels(NONE, allow("dead.>")), "dead.secret", ""))
                .isTrue();
    }

    @Test
    void shouldRefuseAForgedLetterOfAChannelWhosePublishSubjectIsDenied() {
        Permissions user = subjects(deny("_STAN.pub.*.secret"), ALL);

        assertThat(rights.mayPublish(user, "dead.secret")).isFalse();
        assertThat(rights.mayPublish(user, "failed")).isFalse();
        assertThat(rights.mayPublish(user, "dead.orders")).isTrue();
    }

    @Test
    void shouldReserveClientIdsForThoseWhoMayUseThem() {
        Permissions shop = clientIds(allow("shop"));
        assertThat(List.of("shop", "shop-7f9c-2")).allMatch(id -> StanAuthorizer.mayUse(shop, id));
        assertThat(List.of("shopping", "billing")).noneMatch(id -> StanAuthorizer.mayUse(shop, id));

        Permissions others = clientIds(deny("billing"));
        assertThat(StanAuthorizer.mayUse(others, "billing-1")).isFalse();
        assertThat(StanAuthorizer.mayUse(others, "shop")).isTrue();
        assertThat(StanAuthorizer.mayUse(subjects(deny(">"), ALL), "any")).isTrue();
    }

    @Test
    void shouldAllowATakeoverOnlyForAClientIdThatIsNamed() {
        assertThat(StanAuthorizer.mayTakeOver(clientIds(allow("shop")), "shop-1"))
                .isTrue();
        assertThat(StanAuthorizer.mayTakeOver(clientIds(allow("*")), "shop-1")).isFalse();
        assertThat(StanAuthorizer.mayTakeOver(clientIds(ALL), "shop-1")).isFalse();
    }
}
