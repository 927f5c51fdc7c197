package io.stanchion.testkit;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The places where tests run. {@code mvn verify} runs the {@link #GATE}, and {@code mvn verify -Dsuite=links} runs {@link #LINKS} instead.
 * Each test class is in exactly one place, which it names with {@link InSuite}. CONTRIBUTING.md says how to choose.
 */
public enum Suite {
    /** All classes that name no suite. */
    GATE,
    /** Embedded nodes, the embeddable jar, and separate Maven projects that use it. */
    EMBEDDING,
    /** Nodes that die, slow down or are cut off, and the tools that inject such faults. */
    FAILOVER,
    /** JetStream on whole nodes: failover, storage, and channels that are also streams. */
    JETSTREAM,
    /** Leaf nodes, gateways and routes between whole nodes and other servers. */
    LINKS,
    /** SQL, encryption at rest, partitions and auto configuration. */
    MODES,
    /** What operators do to a running cluster: commands, membership, planned stops, restore, import and benchmarks. */
    OPERATIONS,
    /** The archives, the program as a process, the Helm chart, the guides and the console in a browser. */
    PACKAGING,
    /** Nodes with lost, damaged or diverging data, a wrong clock or a command that fails, and the commands that recover from that. */
    RECOVERY,
    /** The same input to Stanchion and to the reference servers, and the client libraries of other languages. */
    REFERENCE,
    /** Upper bounds on memory and time. */
    RESOURCES,
    /** Restricted users, certificates, OCSP, attacks on the ports for nodes, and secrets in messages. */
    SECURITY,
    /** Simulations with all their fixed seeds, and tests that try every case. */
    SIMULATION,
    /** NATS Streaming on whole nodes: publishing, subscribing, sessions, queue groups, redelivery, bad requests, an external NATS cluster. */
    STREAMING,
    /** From a baseline commit to this one, node by node. */
    UPGRADE,
    /** The search for new bugs: fresh seeds, fuzzers, mutants and every fault. */
    SOAK;

    /** Maven sets this system property from {@code -Dsuite}. */
    static final String PROPERTY = "suite.selected";

    /** The place of a top-level test class, and of its nested classes. */
    public static Suite of(Class<?> testClass) {
        InSuite annotation = testClass.getAnnotation(InSuite.class);
        return annotation == null ? GATE : annotation.value();
    }

    /**
     * The suite that this JVM runs. Empty if tests were chosen by name, or in an IDE.
     *
     * @throws IllegalArgumentException if {@code -Dsuite} names no suite
     */
    public static Optional<Suite> selected() {
        return Optional.ofNullable(System.getProperty(PROPERTY))
                .filter(name -> !name.isEmpty())
                .map(Suite::named);
    }

    /** @throws IllegalArgumentException if there is no such suite */
    public static Suite named(String name) {
        return Stream.of(values())
                .filter(suite -> suite.toString().equals(name))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("-Dsuite=" + name + " names no suite; write one of "
                        + Stream.of(values()).map(Suite::toString).collect(Collectors.joining(", "))));
    }

    /** How long the whole command may take on two idle cores, compilation included. */
    public Duration budget() {
        return Duration.ofMinutes(
                switch (this) {
                    case GATE -> 12;
                    case SOAK -> 60;
                    default -> 15;
                });
    }

    /** The name on the command line. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
