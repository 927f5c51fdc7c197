package io.stanchion.gateway.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplyPathsTest {
    private static final int REPLY_BYTES = 4096;

    private final Router there = new Router();
    private final Router here = new Router();
    private final ReplyPaths paths = new ReplyPaths(there, here, Import.Answers.DEFAULT, () -> 0);

    private boolean answer(Subject crossing) {
        return there.publish(new Message(crossing, null, 0, Unpooled.EMPTY_BUFFER));
    }

    @Test
    void shouldGiveUpTheOldestAnswersWhenTooManyAreAwaited() {
        Subject reply = Subject.of("inbox");
        here.subscribe(reply, null, Scope.CLUSTER, message -> true);
        Subject first = paths.open(reply);
        Subject second = paths.open(reply);
        for (int i = 1; i < ReplyPaths.OPEN_MAX; i++) {
            paths.open(reply);
        }

        assertThat(answer(first)).isFalse();
        assertThat(answer(second)).isTrue();
    }

    @Test
    void shouldGiveUpTheOldestAnswersWhenTheirSubjectsTakeTooMuchMemory() {
        Subject reply = Subject.of("x".repeat(REPLY_BYTES));
        here.subscribe(reply, null, Scope.CLUSTER, message -> true);
        List<Subject> crossings = new ArrayList<>();
        for (int i = 0; i <= ReplyPaths.BYTES_MAX / REPLY_BYTES; i++) {
            paths.close(paths.open(reply)); // takes no memory any more
            crossings.add(paths.open(reply));
        }

        assertThat(answer(crossings.get(0))).isFalse();
        assertThat(crossings.subList(2, crossings.size())).allMatch(this::answer);
    }

    @Test
    void shouldMakeSubjectsOfOneTokenThatNobodyCanGuess() {
        Subject reply = Subject.of("inbox");
        String first = paths.open(reply).toString();
        String second = paths.open(reply).toString();

        assertThat(first.split("\\.", -1)).hasSize(3);
        assertThat(first.substring(first.indexOf('-'))).isNotEqualTo(second.substring(second.indexOf('-')));
    }

    @Test
    void shouldAwaitAnAnswerForTheLongestTimeThatAJwtCanName() {
        Import.Answers endless = new Import.Answers(true, Long.MAX_VALUE / 1_000_000, false);
        Subject reply = Subject.of("inbox");
        here.subscribe(reply, null, Scope.CLUSTER, message -> true);
        try (ReplyPaths patient = new ReplyPaths(there, here, endless, () -> Long.MAX_VALUE / 2)) {
            Subject first = patient.open(reply);
            patient.open(reply);

            assertThat(answer(first)).isTrue();
        }
    }
}
