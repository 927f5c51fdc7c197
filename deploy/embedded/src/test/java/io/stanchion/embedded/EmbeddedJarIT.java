package io.stanchion.embedded;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.testkit.Documents;
import io.stanchion.testkit.InSuite;
import io.stanchion.testkit.S3Server;
import io.stanchion.testkit.Suite;
import io.stanchion.testkit.Timeouts;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;

/** The jar and the pom that applications get. */
@InSuite(Suite.EMBEDDING)
class EmbeddedJarIT {
    private static final Path JAR = Path.of(System.getProperty("artifact") + ".jar");
    private static final Path POM = Path.of(System.getProperty("artifact") + ".pom");

    @AutoClose
    private final ZipFile jar;

    EmbeddedJarIT() throws IOException {
        jar = new ZipFile(JAR.toFile());
    }

    @Test
    void shouldHaveNoFileThatAnApplicationMayHaveToo() {
        List<String> allowed = List.of(
                "io/stanchion/",
                "org/apache/ratis/",
                "ratis-version.properties",
                "META-INF/LICENSE",
                "META-INF/MANIFEST.MF",
                "META-INF/NOTICE",
                "META-INF/licenses/",
                "META-INF/maven/",
                "META-INF/native/libio_stanchion_",
                "META-INF/services/io.stanchion.",
                "META-INF/services/java.net.spi.URLStreamHandlerProvider",
                "META-INF/services/org.apache.ratis.");

        assertThat(files(".*"))
                .filteredOn(name -> allowed.stream().noneMatch(name::startsWith))
                .as("files to relocate or exclude in deploy/embedded/pom.xml")
                .isEmpty();
    }

    @Test
    void shouldHaveTheClassOfEveryService() throws IOException {
        for (String service : files("META-INF/services/.*")) {
            assertThat(matches("(?m)^([\\w.$]+)", text(service)))
                    .isNotEmpty()
                    .allMatch(provider -> jar.getEntry(provider.replace('.', '/') + ".class") != null);
        }
    }

    /** Relocation also rewrites strings that look like class names, and the types of JetStream's responses do. */
    @Test
    void shouldNotRewriteStringsOfTheServer() throws IOException {
        for (String name : files("io/stanchion/(?!shaded/).*\\.class")) {
            assertThat(matches("(io\\.stanchion\\.shaded[\\w.]*)", text(name)))
                    .as(name)
                    .isEmpty();
        }
    }

    /** Without its native library, Netty would silently fall back to NIO. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldLoadEpoll() throws Exception {
        try (var loader = new URLClassLoader(new URL[] {JAR.toUri().toURL()}, ClassLoader.getPlatformClassLoader())) {
            loader.loadClass("io.stanchion.shaded.io.netty.channel.epoll.Epoll")
                    .getMethod("ensureAvailability")
                    .invoke(null);
        }
    }

    /** The AWS SDK finds classes and resources by their names. */
    @Test
    void shouldReachS3(@TempDir Path directory) throws Exception {
        URL[] jars = {
            JAR.toUri().toURL(),
            Logger.class.getProtectionDomain().getCodeSource().getLocation()
        };
        try (S3Server server = S3Server.start(directory);
                var loader = new URLClassLoader(jars, ClassLoader.getPlatformClassLoader())) {
            Object id = create(loader, "config.type.Secret", S3Server.ACCESS_KEY_ID);
            Object secret = create(loader, "config.type.Secret", S3Server.SECRET_ACCESS_KEY);
            Object config = create(
                    loader,
                    "config.RemoteStorageConfig",
                    "s3://" + S3Server.BUCKET,
                    "http://127.0.0.1:" + server.port(),
                    "",
                    true,
                    "",
                    id,
                    secret,
                    Timeouts.TIMEOUT);
            try (var storage = (AutoCloseable) create(loader, "remote.S3RemoteStorage", config)) {
                storage.getClass().getMethod("put", String.class, byte[].class).invoke(storage, "a", new byte[1]);
            }
        }
    }

    private static Object create(ClassLoader loader, String name, Object... arguments) throws Exception {
        return loader.loadClass("io.stanchion.node." + name)
                .getConstructors()[0]
                .newInstance(arguments);
    }

    @Test
    void shouldHaveTheTextOfEveryLicenceInTheNotice() throws IOException {
        String notice = text("META-INF/NOTICE");
        String lastColumn = String.join(" ", matches("(?m)^.{92}  (\\S.*)", notice));

        assertThat(matches("([\\w.-]+)", lastColumn))
                .contains("Apache-2.0", "Zlib")
                .filteredOn(word -> !word.matches("licence|or"))
                .allMatch(licence -> jar.getEntry("META-INF/licenses/" + licence + ".txt") != null);
        assertThat(files("META-INF/licenses/jackson-core.*/NOTICE")).isNotEmpty();
    }

    @Test
    void shouldDependOnlyOnWhatIsNotInTheJar() {
        String pom = Documents.text(POM);

        assertThat(matches("<artifactId>(.*)<", pom))
                .containsExactlyInAnyOrder("stanchion-embedded", "jspecify", "rocksdbjni", "slf4j-api");
        assertThat(pom).doesNotContain("${").contains("<description>", "<licenses>", "<developers>", "<scm>");
    }

    private List<String> files(String regex) {
        return jar.stream()
                .filter(entry -> !entry.isDirectory())
                .map(ZipEntry::getName)
                .filter(Pattern.compile(regex).asMatchPredicate())
                .toList();
    }

    private String text(String name) throws IOException {
        try (InputStream in = jar.getInputStream(jar.getEntry(name))) {
            return new String(in.readAllBytes(), UTF_8);
        }
    }

    private static List<String> matches(String regex, String text) {
        return Pattern.compile(regex)
                .matcher(text)
                .results()
                .map(found -> found.group(1))
                .toList();
    }
}
