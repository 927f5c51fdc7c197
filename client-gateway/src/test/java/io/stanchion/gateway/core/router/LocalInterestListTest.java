package io.stanchion.gateway.core.router;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.SubscriptionScope;
import io.stanchion.limit.LimitCounters;
import io.stanchion.testkit.SeededTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

class LocalInterestListTest {
    private static LocalInterest interest(SubscriptionScope scope) {
        return new LocalInterest(
                Subject.of("a"), null, scope, message -> true, 0, closed -> {}, new LimitCounters().faults());
    }

    private static List<LocalInterest> content(LocalInterestList list) {
        List<LocalInterest> content = new ArrayList<>();
        for (LocalInterest[] chunk : list.chunks()) {
            assertThat(chunk).isNotEmpty();
            content.addAll(List.of(chunk));
        }
        return content;
    }

    @SeededTest
    void shouldBeLikeAPlainList(long seed) {
        Random random = new Random(seed);
        List<LocalInterest> expected = new ArrayList<>();
        LocalInterestList list = LocalInterestList.EMPTY;
        for (int i = 0; i < 5_000; i++) {
            boolean isShrinking = i / 1_500 % 2 == 1;
            if (!expected.isEmpty() && random.nextInt(4) < (isShrinking ? 3 : 1)) {
                list = list.without(expected.remove(random.nextInt(expected.size())));
            } else {
                LocalInterest added =
                        interest(random.nextInt(500) == 0 ? SubscriptionScope.SERVICE : SubscriptionScope.CLUSTER);
                expected.add(added);
                list = list.with(added);
            }
            assertThat(list.size()).isEqualTo(expected.size());
            assertThat(list.hasService())
                    .isEqualTo(expected.stream().anyMatch(local -> local.scope() == SubscriptionScope.SERVICE));
        }
        assertThat(content(list)).isEqualTo(expected);
        for (int i = 0; i < expected.size(); i++) {
            assertThat(list.anyMatch(i, i + 1, expected.get(i), Object::equals)).isTrue();
            assertThat(list.anyMatch(0, i, expected.get(i), Object::equals)).isFalse();
            assertThat(list.anyMatch(i + 1, list.size(), expected.get(i), Object::equals))
                    .isFalse();
        }
        assertThat(list.without(interest(SubscriptionScope.CLUSTER))).isSameAs(list);
        assertThat(content(LocalInterestList.concat(List.of(list, list)))).hasSize(2 * expected.size());
    }
}
