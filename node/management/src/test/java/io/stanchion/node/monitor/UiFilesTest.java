package io.stanchion.node.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The files of the page for operators: all are there, and none of them lets foreign markup or scripts in. */
class UiFilesTest {
    private static final Pattern REFERENCE = Pattern.compile("(?:src=\"|href=\"|from ')(?:ui/|\\./)([a-z.]+)[\"']");

    /** The page and all files that it loads. */
    private static Set<String> files() {
        Set<String> found = new LinkedHashSet<>(List.of("/ui"));
        for (List<String> next = List.copyOf(found); !next.isEmpty(); ) {
            next = next.stream()
                    .flatMap(path -> REFERENCE.matcher(UiFiles.get(path).body()).results())
                    .map(match -> "/ui/" + match.group(1))
                    .distinct()
                    .filter(found::add)
                    .toList();
        }
        return found;
    }

    @Test
    void shouldServeEveryFileThatThePageLoads() {
        assertThat(files()).hasSizeGreaterThan(5).allSatisfy(path -> {
            MonitorResponse page = UiFiles.get(path);
            assertThat(page.status()).as(path).isEqualTo(200);
            assertThat(page.headers().get("content-security-policy"))
                    .contains("default-src 'none'", "frame-ancestors 'none'")
                    .doesNotContain("unsafe");
        });
    }

    /** The policy forbids these as well. But a page that breaks it would not work. */
    @Test
    void shouldNeitherMakeMarkupOfTextNorAskOtherServers() {
        assertThat(files())
                .allSatisfy(path -> assertThat(UiFiles.get(path).body().replace("http://www.w3.org/2000/svg", ""))
                        .as(path)
                        .doesNotContain(
                                "innerHTML",
                                "outerHTML",
                                "insertAdjacentHTML",
                                "document.write",
                                "eval(",
                                "://",
                                " style=",
                                " onclick="));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"/ui/nothing.js", "/ui/../Page.class", "/ui/a/b.js", "/ui/Main.js", "/ui/package", "/ui/.js"})
    void shouldServeNothingElse(String path) {
        assertThat(UiFiles.get(path).status()).isEqualTo(404);
    }

    @Test
    void shouldHaveAnAddressThatABrowserOpens() {
        assertThat(new NodeInfo.Monitor(new NodeInfo.Address("0.0.0.0", 8222), true, "/nats").consoleUrl())
                .isEqualTo("https://localhost:8222/nats/ui");
    }
}
