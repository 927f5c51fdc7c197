package io.stanchion.node.monitor;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** The web UI at {@code /ui}: static files that get all their data from the admin API. */
final class UiFiles {
    private static final String ROOT = "/ui";
    private static final String INDEX = "index.html";

    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html",
            "css", "text/css",
            "js", "text/javascript",
            "svg", "image/svg+xml");

    /**
     * Names of channels and messages come from clients. Even if one of them got into the page as markup, the browser would run no script
     * that is not a file of this server, and send nothing elsewhere. No other page can show this one in a frame and steal clicks.
     */
    private static final Map<String, String> HEADERS = Map.of(
            "content-security-policy",
                    "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self';"
                            + " base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
                            + " require-trusted-types-for 'script'; trusted-types 'none'",
            "x-frame-options", "DENY",
            "x-content-type-options", "nosniff",
            "referrer-policy", "no-referrer",
            "cross-origin-resource-policy", "same-origin",
            "cache-control", "no-cache");

    private UiFiles() {}

    static boolean isAt(String path) {
        return path.equals(ROOT) || path.startsWith(ROOT + "/");
    }

    static MonitorResponse get(String path) {
        if (path.equals(ROOT + "/")) { // the page finds its files only without the slash
            return new MonitorResponse(MonitorResponse.MOVED, "text/plain", "", Map.of("location", ".." + ROOT));
        }
        String name = path.equals(ROOT) ? INDEX : path.substring(ROOT.length() + 1);
        String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
        if (type == null || !name.matches("[a-z]+\\.[a-z]+")) {
            return MonitorResponse.notFound();
        }
        try (InputStream file = UiFiles.class.getResourceAsStream("ui/" + name)) {
            return file == null
                    ? MonitorResponse.notFound()
                    : MonitorResponse.text(
                                    MonitorResponse.OK, type, new String(file.readAllBytes(), StandardCharsets.UTF_8))
                            .with(HEADERS);
        } catch (IOException e) {
            throw new UncheckedIOException("the file belongs to this program", e);
        }
    }
}
