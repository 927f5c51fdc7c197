package io.stanchion.node.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class CloseStackTest {
    private final List<String> happened = new ArrayList<>();
    private final CloseStack closeStack = new CloseStack();

    @Test
    void shouldCloseInTheOppositeOrderAlthoughAPartFails() {
        addParts();

        closeStack.close();

        assertThat(happened).containsExactly("gateway closed", "log closed", "disk closed");
    }

    @Test
    void shouldOnlyDoWhatTheDiskNeedsWhenTheProcessEnds() {
        addParts();

        closeStack.closeForExit();
        closeStack.close(); // has nothing left to do

        assertThat(happened).containsExactly("gateway closed", "log flushed", "disk closed");
    }

    private void addParts() {
        closeStack.add("disk", () -> happened.add("disk closed"));
        closeStack.add("log", () -> happened.add("log closed"), () -> happened.add("log flushed"));
        closeStack.add("peers", () -> {
            throw new IllegalStateException("planned by this test");
        });
        closeStack.add("gateway", () -> happened.add("gateway closed"));
    }
}
