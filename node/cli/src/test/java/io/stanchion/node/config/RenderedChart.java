package io.stanchion.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.stanchion.gateway.security.tls.CertificateAuthority;
import io.stanchion.gateway.security.tls.CertificateAuthority.Names;
import io.stanchion.node.cli.PreflightCheck;
import io.stanchion.node.config.settings.ConfigLoader;
import io.stanchion.testkit.ChildProcess;
import io.stanchion.testkit.Documents;
import io.stanchion.testkit.ExternalProgram;
import io.stanchion.testkit.TestOperator;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The manifests that Helm makes for the release "orders". A directory stands for the file system of a pod. */
record RenderedChart(String manifests, Path directory) {
    static final Path KUBERNETES = Documents.ROOT.resolve("deploy/kubernetes");

    private static final Pattern SECRET_MOUNT = Pattern.compile("mountPath: /etc/stanchion/(?!config)(\\S+)");
    private static final Pattern SECRET_VARIABLE = Pattern.compile("- name: (\\w+)\\s+valueFrom:\\s+secretKeyRef:");

    /** @param values in the syntax of {@code --set}, or YAML if they have several lines */
    static RenderedChart of(String values, Path directory) throws Exception {
        return new RenderedChart(ChildProcess.run(command(values, directory)), directory);
    }

    static ProcessBuilder command(String values, Path directory) throws IOException {
        String argument = values.contains("\n")
                ? "--values=" + Files.writeString(directory.resolve("values.yaml"), values)
                : "--set=" + values;
        return ExternalProgram.HELM.command(
                "template", "orders", KUBERNETES.resolve("chart").toString(), argument);
    }

    List<String> all(String kind) {
        return Stream.of(manifests.split("(?m)^---$"))
                .filter(manifest -> manifest.contains("\nkind: " + kind + "\n"))
                .toList();
    }

    String only(String kind) {
        assertThat(all(kind)).as(kind).hasSize(1);
        return all(kind).get(0);
    }

    /** Checks the configuration as {@code -t} does, with the arguments, variables and secrets of the first pod. */
    NodeConfig node() throws Exception {
        String pod = only("StatefulSet");
        List<String> arguments = new ArrayList<>(List.of("-t"));
        pod.replaceFirst("(?s).*args:\n(.*?) +env:.*", "$1")
                .lines()
                .map(line -> line.strip().substring(2).replace("\"", "").replace("$(POD_NAME)", "orders-0"))
                .forEach(arguments::add);
        arguments.set(arguments.indexOf("-c") + 1, createFiles(pod));

        NodeConfig config = ((ConfigLoader.ShowConfig) loader(pod).load(arguments.toArray(String[]::new))).config();

        assertThat(PreflightCheck.problems(config)).isEmpty();
        return config;
    }

    /** Has only the variables that the pod takes from secrets. */
    ConfigLoader loader(String pod) {
        Map<String, String> variables = new HashMap<>();
        for (MatchResult variable : SECRET_VARIABLE.matcher(pod).results().toList()) {
            String name = variable.group(1);
            String outside = name.startsWith("SQL") ? "postgres://db/stan" : "kq7Zr2Lw9Xv4Tn8Bc3Hs6Jd1Mf5Gy0Pa";
            variables.put(
                    name,
                    Pattern.compile("(?m)^  " + name + ": (.*)")
                            .matcher(String.join("", all("Secret")))
                            .results()
                            .map(found -> found.group(1))
                            .findFirst()
                            .orElse(outside));
        }
        return new ConfigLoader(ProgramName.STANCHION, variables::get);
    }

    /** Writes the rendered configuration, and only the secrets that the pod mounts. Returns the name of the configuration file. */
    String createFiles(String pod) throws IOException, GeneralSecurityException {
        Path root = Files.createTempDirectory(directory, "pod");
        for (MatchResult mount : SECRET_MOUNT.matcher(pod).results().toList()) {
            createSecret(Files.createDirectories(root.resolve(mount.group(1))));
        }
        String text = file("stanchion.conf")
                .replace("\"/etc/stanchion/", "\"" + root + "/")
                .replace("\"/data/stan/", "\"" + root + "/");
        Path dir = Files.createDirectory(root.resolve("config"));
        return Files.writeString(dir.resolve("stanchion.conf"), text).toString();
    }

    /** The content of a file in a config map or a secret. */
    String file(String name) {
        return manifests.replaceFirst("(?s).*\n  " + Pattern.quote(name) + ": \\|\n(.*?\n) {0,2}\\S.*", "$1");
    }

    private void createSecret(Path dir) throws IOException, GeneralSecurityException {
        if (dir.endsWith("auth")) {
            String users = manifests.contains("authorization.conf: |")
                    ? file("authorization.conf")
                    : "authorization { users: [{user: ann, password: pw}] }";
            Files.writeString(dir.resolve("authorization.conf"), users);
            return;
        }
        if (dir.toString().endsWith("-credentials")) {
            Files.write(dir.resolve("user.creds"), new TestOperator().credentials());
            return;
        }
        Path issued = dir.resolve("issued");
        CertificateAuthority.create(dir.resolve("authority"), Instant.now()).issue("orders", issued);
        Files.copy(issued.resolve(Names.CERTIFICATE), dir.resolve("tls.crt"));
        Files.copy(issued.resolve(Names.KEY), dir.resolve("tls.key"));
        Files.copy(issued.resolve(Names.AUTHORITY), dir.resolve("ca.crt"));
    }
}
