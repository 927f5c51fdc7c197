package io.stanchion.node.cli.launcher;

import com.sun.management.OperatingSystemMXBean;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Selects the options of {@code conf/jvm.options} for {@code bin\stanchion.cmd}, by the same rules as the shell launcher. */
public final class JvmOptions {
    private static final Pattern CONDITION = Pattern.compile("([a-z0-9][a-z0-9,-]*): *(.*)");
    private static final Pattern RELEASES = Pattern.compile("(\\d+)(-?)(\\d*)");
    private static final Pattern SIZE = Pattern.compile("([1-9]\\d{0,11})([kKmMgG]?)");
    private static final Set<String> PROFILES = Set.of("small", "large", "quick");
    private static final int LARGE_CPUS_MIN = 4;
    private static final long INITIAL_HEAP_MB = 160;
    private static final long LARGE_INITIAL_HEAP_MB = 1024;
    private static final long FULL_HEAP_MB = 2048;

    /** A machine with 4 GB reports less, because its kernel takes a part. */
    private static final long FULL_HEAP_FROM_MB = 3700;

    private static final long OUTSIDE_HEAP_MB = 320;
    private static final long DIRECT_MB_MAX = 512;
    private static final long HEAP_MB_MAX = 5120;

    private final Map<String, String> environment;
    private final int release;
    private final int cpus;

    /** @param release of the JDK, such as 17 */
    JvmOptions(Map<String, String> environment, int release, int cpus) {
        this.environment = environment;
        this.release = release;
        this.cpus = cpus;
    }

    /**
     * Prints the options as one line, or an error.
     *
     * @param arguments the file, the name of the program, and the first argument of the program if it has any
     */
    @SuppressWarnings("SystemOut") // the launcher reads the output
    public static void main(String[] arguments) {
        PrintStream output = System.out;
        PrintStream errors = System.err;
        JvmOptions options = new JvmOptions(
                System.getenv(),
                Runtime.version().feature(),
                Runtime.getRuntime().availableProcessors());
        try {
            List<String> lines = Files.readAllLines(Path.of(arguments[0]));
            output.println(
                    String.join(" ", options.select(lines, arguments[1], arguments.length > 2 ? arguments[2] : "")));
        } catch (IOException e) {
            errors.println("stanchion: cannot read " + arguments[0] + "; unpack the archive again");
        } catch (IllegalArgumentException e) {
            errors.println("stanchion: " + e.getMessage());
        }
    }

    /** @throws IllegalArgumentException if a variable has a wrong value */
    List<String> select(List<String> lines, String program, String firstArgument) {
        boolean isNode = !program.equals("stanchion") || firstArgument.isEmpty() || firstArgument.startsWith("-");
        if (!isNode && firstArgument.equals("prepare")) {
            throw new IllegalArgumentException("nodes on Windows use no startup cache, so there is nothing to prepare");
        }
        String heap = variable("STANCHION_HEAP", defaultHeapMegabytes(totalMegabytes()) + "m");
        String largeInitialHeap = Math.min(megabytesOf(heap), LARGE_INITIAL_HEAP_MB) + "m";
        String initialHeap = Math.min(megabytesOf(heap), INITIAL_HEAP_MB) + "m";
        String profile = profile();
        List<String> options = new ArrayList<>(List.of("-Xmx" + heap));
        Set<String> conditions;
        if (isNode) {
            conditions = Set.of("node", profile);
            long directMegabytes = Math.max(megabytesOf(heap) / 4, totalMegabytes() * 3 / 16);
            options.add("-XX:MaxDirectMemorySize=" + Math.min(directMegabytes, DIRECT_MB_MAX) + "m");
            options.add("-Dstanchion.jvm.profile=" + profile);
            options.add("-Dstanchion.program=" + program);
        } else { // a mistyped command must not select the options of a node
            conditions = Set.copyOf(List.of("command", profile, firstArgument.equals("node") ? "" : firstArgument));
        }
        lines.stream()
                .map(line -> withoutConditions(line.strip(), conditions))
                .map(line -> line.equals("$STANCHION_JAVA_OPTS") ? variable("STANCHION_JAVA_OPTS", "") : line)
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> line.replace("$INITIAL_HEAP", initialHeap).replace("$HEAP", heap))
                .map(line -> line.replace("$LARGE_INITIAL_HEAP", variable("STANCHION_HEAP", largeInitialHeap)))
                .forEach(options::add);
        return options;
    }

    static long defaultHeapMegabytes(long totalMegabytes) {
        long half = totalMegabytes < FULL_HEAP_FROM_MB
                ? Math.min(totalMegabytes / 2, totalMegabytes - OUTSIDE_HEAP_MB)
                : FULL_HEAP_MB;
        return Math.max(half, Math.min(HEAP_MB_MAX, totalMegabytes / 4));
    }

    private static long totalMegabytes() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getTotalMemorySize() >> 20;
    }

    /** Empty if a condition of the line does not hold. */
    private String withoutConditions(String line, Set<String> conditions) {
        Matcher conditional = CONDITION.matcher(line);
        if (!conditional.matches()) {
            return line;
        }
        return holds(conditional.group(1), conditions) ? withoutConditions(conditional.group(2), conditions) : "";
    }

    private boolean holds(String condition, Set<String> conditions) {
        Matcher range = RELEASES.matcher(condition);
        if (!range.matches()) {
            return Stream.of(condition.split(",", -1)).anyMatch(name -> !name.isEmpty() && conditions.contains(name));
        }
        int first = Integer.parseInt(range.group(1));
        if (range.group(2).isEmpty()) {
            return release == first;
        }
        return release >= first && (range.group(3).isEmpty() || release <= Integer.parseInt(range.group(3)));
    }

    private String profile() {
        String profile = variable("STANCHION_JVM_PROFILE", cpus < LARGE_CPUS_MIN ? "small" : "large");
        if (!PROFILES.contains(profile)) {
            throw new IllegalArgumentException(
                    "STANCHION_JVM_PROFILE is \"" + profile + "\"; write small, large or quick");
        }
        return profile;
    }

    private static long megabytesOf(String heap) {
        Matcher size = SIZE.matcher(heap);
        if (!size.matches()) {
            throw new IllegalArgumentException("STANCHION_HEAP is \"" + heap + "\"; write a size such as 512m or 2g");
        }
        long number = Long.parseLong(size.group(1));
        return switch (size.group(2).toLowerCase(Locale.ROOT)) {
            case "g" -> number << 10;
            case "m" -> number;
            case "k" -> number >> 10;
            default -> number >> 20;
        };
    }

    private String variable(String name, String fallback) {
        String value = environment.getOrDefault(name, "");
        return value.isEmpty() ? fallback : value;
    }
}
