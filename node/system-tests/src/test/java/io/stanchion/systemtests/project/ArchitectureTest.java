package io.stanchion.systemtests.project;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.CompositeArchRule;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import io.stanchion.gateway.security.ocsp.JsseStapling;
import io.stanchion.gateway.security.tls.NativeCryptography;
import io.stanchion.gateway.wire.Json;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.proto.AuthorizedRecipient;
import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.Login;
import io.stanchion.proto.TokenHash;
import io.stanchion.proto.Wildcards;
import io.stanchion.thread.Threads;
import java.security.Security;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Who may know whom. The rules are those of ARCHITECTURE.md; this module sees every production class. */
@AnalyzeClasses(packages = "io.stanchion", importOptions = ArchitectureTest.ProductionCode.class)
class ArchitectureTest {
    static final class ProductionCode implements ImportOption {
        /** The output of protoc: 500 large classes, which take long to read. */
        private static final Pattern GENERATED = Pattern.compile(
                ".*/io/stanchion/proto/(admin|command|filestore|ft|jetstream|peer|record|stan|stream)/.*");

        @Override
        public boolean includes(Location location) {
            return !location.contains("/test-classes/")
                    && !location.contains("-tests.jar")
                    && !location.matches(GENERATED)
                    && !location.contains("/io/stanchion/testkit/");
        }
    }

    private static final Pattern CREATES_THREADS = Pattern.compile(
            "(java|io\\.netty)\\.[\\w.]*(Thread(Factory)?\\.<init>|(Executors\\.new|PoolExecutor\\.<init>)(?!.*ThreadFactory))");

    private static final String[] PURE = {
        "io.stanchion.raftsm.command..",
        "io.stanchion.raftsm.model..",
        "io.stanchion.raftsm.budget..",
        "io.stanchion.raftsm.effect..",
        "io.stanchion.raftsm.delivery.."
    };

    @ArchTest
    static final ArchRule protoKnowsNobody = noClasses()
            .that()
            .resideInAPackage("io.stanchion.proto..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.stanchion.raftsm..", "io.stanchion.gateway..", "io.stanchion.node..");

    @ArchTest
    static final ArchRule machineAndGatewayDoNotKnowEachOther = noClasses()
            .that()
            .resideInAPackage("io.stanchion.raftsm..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.stanchion.gateway..", "io.stanchion.node..");

    @ArchTest
    static final ArchRule gatewayDoesNotKnowTheMachine = noClasses()
            .that()
            .resideInAPackage("io.stanchion.gateway..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.stanchion.raftsm..", "io.stanchion.node..");

    /** The machine is a function of the log: nothing in it can read a clock, a file or a socket, or start a thread. */
    @ArchTest
    static final ArchRule theMachineIsPure = noClasses()
            .that()
            .resideInAnyPackage(PURE)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "org.apache.ratis..",
                    "org.rocksdb..",
                    "io.netty..",
                    "io.grpc..",
                    "javax.crypto..",
                    "java.io..",
                    "java.nio.file..",
                    "java.net..",
                    "java.time..",
                    "java.util.concurrent.locks..",
                    "io.stanchion.raftsm.cipher..",
                    "io.stanchion.raftsm.store..",
                    "io.stanchion.raftsm.transport..",
                    "io.stanchion.raftsm.ratis..");

    @ArchTest
    static final ArchRule theMachineHasNoClockAndNoDice = noClasses()
            .that()
            .resideInAnyPackage(PURE)
            .should()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .dependOnClassesThat()
            .haveFullyQualifiedName("java.util.Random")
            .orShould()
            .dependOnClassesThat()
            .haveFullyQualifiedName("java.lang.Thread");

    /** Nodes with different heaps must decide alike. */
    @ArchTest
    static final ArchRule theMachineDoesNotKnowTheMemoryPlan = noClasses()
            .that()
            .resideInAnyPackage(PURE)
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(MemoryPlan.class);

    @ArchTest
    static final ArchRule onlyThePlanAndMonitoringReadTheHeapSize = noClasses()
            .that()
            .haveNameNotMatching(".*\\.(MemoryPlan|ProcessStats)")
            .should()
            .callMethod(Runtime.class, "maxMemory");

    /** Nodes may share a JVM. The exceptions are tools, defaults, and checks of what the JVM can hold. */
    @ArchTest
    static final ArchRule poolsAreGivenThePlanOfTheirNode = noClasses()
            .that()
            .resideOutsideOfPackages("io.stanchion.node.cli..", "io.stanchion.node.config..", "io.stanchion.embedded")
            .and()
            .haveNameNotMatching(".*\\.(Accounts|Router|HeapCheck|HeapRequirement|MessageCursor)")
            .should()
            .callMethod(MemoryPlan.class, "ofWholeHeap");

    @ArchTest
    static final ArchRule storeDoesNotKnowCommands = noClasses()
            .that()
            .resideInAPackage("io.stanchion.raftsm.store..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.stanchion.raftsm.command..", "io.stanchion.raftsm.ratis..");

    /** The router carries the login of a sender and the recipient of a message, which are also in the replicated state. Both match subjects. */
    @ArchTest
    static final ArchRule coreKnowsNoStreamingProtocol = noClasses()
            .that()
            .resideInAPackage("io.stanchion.gateway.core..")
            .should()
            .dependOnClassesThat(JavaClass.Predicates.resideInAnyPackage(
                            "io.stanchion.gateway.stan..",
                            "io.stanchion.gateway.connection..",
                            "io.stanchion.gateway.net..",
                            "io.stanchion.proto..")
                    .and(DescribedPredicate.not(JavaClass.Predicates.belongToAnyOf(
                            Login.class,
                            AuthorizedRecipient.class,
                            Wildcards.class,
                            TokenHash.class,
                            HeaderBlock.class))));

    /** Permissions, limits and filters must agree on what a pattern means. */
    @ArchTest
    static final ArchRule patternsShareOneMatcher = classes()
            .that()
            .haveNameMatching(".*\\.(Subject|SubjectFilter|ChannelPattern)")
            .should()
            .dependOnClassesThat()
            .belongToAnyOf(Wildcards.class);

    @ArchTest
    static final ArchRule streamingKnowsTheRouterOnly = noClasses()
            .that()
            .resideInAPackage("io.stanchion.gateway.stan..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "io.stanchion.gateway.wire..", "io.stanchion.gateway.connection..", "io.stanchion.gateway.net..");

    @ArchTest
    static final ArchRule wireKnowsNoPolicy = noClasses()
            .that()
            .resideInAPackage("io.stanchion.gateway.wire..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "io.stanchion.gateway.stan..", "io.stanchion.gateway.connection..", "io.stanchion.gateway.net..");

    /** Links are built on the classes for clients, which work without them. */
    @ArchTest
    static final ArchRule clientsDoNotKnowLinks = noClasses()
            .that()
            .resideInAPackage("io.stanchion.gateway..")
            .and()
            .resideOutsideOfPackage("io.stanchion.gateway.link..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.stanchion.gateway.link..");

    /** What two dialects need belongs to the link. Only the package that starts them knows all three. */
    @ArchTest
    static final ArchRule dialectsAreIndependent = CompositeArchRule.of(Stream.of("leaf", "supercluster", "route")
            .map(name -> "io.stanchion.gateway.link." + name + "..")
            .<ArchRule>map(dialect -> noClasses()
                    .that()
                    .resideInAPackage("io.stanchion.gateway.link..")
                    .and()
                    .resideOutsideOfPackages(dialect, "io.stanchion.gateway.link.network..")
                    .should()
                    .dependOnClassesThat()
                    .resideInAPackage(dialect))
            .toList());

    @ArchTest
    static final ArchRule theWireOfLinksKnowsNoPolicy = classes()
            .that()
            .resideInAPackage("io.stanchion.gateway.link.wire..")
            .should()
            .onlyDependOnClassesThat(JavaClass.Predicates.resideInAnyPackage(
                            "io.stanchion.gateway.link.wire..",
                            "io.stanchion.gateway.wire..",
                            "io.stanchion.gateway.core..")
                    .or(JavaClass.Predicates.resideOutsideOfPackage("io.stanchion..")));

    @ArchTest
    static final ArchRule ratisIsConfined = onlyIn(
            "org.apache.ratis..",
            "io.stanchion.raftsm.correction..",
            "io.stanchion.raftsm.ratis..",
            "io.stanchion.raftsm.transport..",
            "io.stanchion.node.raft..",
            "io.stanchion.node.cluster..",
            "io.stanchion.node.storage..");

    @ArchTest
    static final ArchRule rocksDbIsConfined = onlyIn("org.rocksdb..", "io.stanchion.raftsm.store..");

    /** Encryption at rest only knows bytes. */
    @ArchTest
    static final ArchRule theCipherKnowsNobody = noClasses()
            .that()
            .resideInAPackage("io.stanchion.raftsm.cipher..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "io.stanchion.raftsm.command..",
                    "io.stanchion.raftsm.model..",
                    "io.stanchion.raftsm.effect..",
                    "io.stanchion.raftsm.store..",
                    "io.stanchion.raftsm.ratis..",
                    "org.apache.ratis..",
                    "org.rocksdb..");

    /** Drivers are found at run time, and only PostgreSQL's is bundled. */
    @ArchTest
    static final ArchRule nobodyNamesAJdbcDriver =
            noClasses().should().dependOnClassesThat().resideInAnyPackage("org.postgresql..", "org.mariadb..");

    /** Another factory or mapper would have other limits. */
    @ArchTest
    static final ArchRule jacksonIsConfiguredOnce = noClasses()
            .that()
            .doNotBelongToAnyOf(Json.class)
            .should()
            .accessTargetWhere(
                    DescribedPredicate.describe(
                            "it makes a factory or a mapper",
                            access -> access.getTargetOwner().getName().startsWith("com.fasterxml.")
                                    && access.getTarget()
                                            .getFullName()
                                            .matches(
                                                    ".*(JsonFactory|JsonFactoryBuilder|Mapper)\\.(<init>|builder|rebuild)\\(.*")));

    @ArchTest
    static final ArchRule theS3ClientIsConfined = onlyIn("software.amazon.awssdk..", "io.stanchion.node.remote..");

    @ArchTest
    static final ArchRule grpcIsConfined = onlyIn("io.grpc..", "io.stanchion.node.peer..");

    @ArchTest
    static final ArchRule nettysChannelsIsConfined = onlyIn(
            "io.netty.channel..",
            "io.stanchion.raftsm.transport..",
            "io.stanchion.gateway.net..",
            "io.stanchion.gateway.connection..",
            "io.stanchion.gateway.websocket..",
            "io.stanchion.gateway.link",
            "io.stanchion.node.peer..",
            "io.stanchion.node.cli.logging..",
            "io.stanchion.node.monitor..");

    @ArchTest
    static final ArchRule theNatsClientIsConfined =
            onlyIn("io.nats..", "io.stanchion.gateway.external..", "io.stanchion.node.cli");

    /** Everything below the executable may run inside an application, which owns the JVM. */
    @ArchTest
    static final ArchRule onlyTheExecutableChangesTheJvm = noClasses()
            .that()
            .resideOutsideOfPackage("io.stanchion.node.cli..")
            .should()
            .accessTargetWhere(DescribedPredicate.describe("it affects the whole JVM", ArchitectureTest::isJvmWide));

    /** Windows has no modes, needs a privilege for symbolic links, and refuses to rename what is open. */
    @ArchTest
    static final ArchRule onlyThePlatformPackageKnowsTheOperatingSystem = noClasses()
            .that()
            .resideOutsideOfPackage("io.stanchion.platform..")
            .should()
            .dependOnClassesThat()
            .haveNameMatching(
                    "java\\.nio\\.file\\.attribute\\.(Posix|Acl|Dos).*|com\\.sun\\.security\\.auth\\.module.*")
            .orShould()
            .accessTargetWhere(DescribedPredicate.describe(
                    "it depends on the operating system",
                    access -> Set.of("createSymbolicLink", "getPosixFilePermissions", "ATOMIC_MOVE")
                            .contains(access.getName())))
            .because("PrivateFiles and FileOperations also work on Windows");

    @ArchTest
    static final ArchRule threadsHaveOneFactory = noClasses()
            .that()
            .doNotBelongToAnyOf(Threads.class)
            .should()
            .accessTargetWhere(DescribedPredicate.describe(
                    "it creates a thread, a thread factory, or an executor with the default factory",
                    access -> CREATES_THREADS
                            .matcher(access.getTarget().getFullName())
                            .lookingAt()));

    /** All clients share these threads. The writer of the store parks a thread of its own to gather a batch, and is woken when apply needs it. */
    @ArchTest
    static final ArchRule gatewayApplyAndDeliveryNeverSleep = noClasses()
            .that()
            .resideInAnyPackage("io.stanchion.gateway..", "io.stanchion.raftsm..", "io.stanchion.node.delivery..")
            .and()
            .doNotHaveSimpleName("StoreWriter")
            .should()
            .accessTargetWhere(DescribedPredicate.describe("it sleeps", ArchitectureTest::isSleep))
            .because("a sleep delays every client of that thread; schedule a task instead");

    /** Waiting for a latch or a monitor that its class never signals is a sleep, too. */
    private static boolean isSleep(JavaAccess<?> access) {
        String name = access.getName();
        JavaClass owner = access.getTargetOwner();
        return name.matches("sleep(Uninterruptibly)?")
                || (owner.isEquivalentTo(LockSupport.class) && name.startsWith("park"))
                || (owner.isEquivalentTo(CountDownLatch.class)
                        && name.equals("await")
                        && neverCalls(access.getOriginOwner(), "countDown"))
                || ((name.equals("wait") || name.equals("timedWait")) && neverCalls(access.getOriginOwner(), "notify"));
    }

    private static boolean neverCalls(JavaClass caller, String prefix) {
        return caller.getAccessesFromSelf().stream()
                .noneMatch(access -> access.getName().startsWith(prefix));
    }

    @ArchTest
    static final ArchRule log4jIsConfined = onlyIn("org.apache.logging..", "io.stanchion.node.cli..");

    @ArchTest
    static final ArchRule javaLoggingIsConfined = onlyIn("java.util.logging..", "io.stanchion.node.cli..");

    /** Applications without JUnit must be able to load everything else. */
    @ArchTest
    static final ArchRule junitIsConfined = onlyIn("org.junit..", "io.stanchion.embedded.junit..");

    /** {@link NativeCryptography} installs its provider only after {@code allow}, and {@link JsseStapling} needs a system property. */
    private static boolean isJvmWide(JavaAccess<?> access) {
        Map<Class<?>, Set<String>> methods = Map.of(
                System.class, Set.of("exit", "setProperty", "setProperties", "clearProperty", "setOut", "setErr"),
                Runtime.class, Set.of("exit", "halt", "addShutdownHook"),
                Thread.class, Set.of("setDefaultUncaughtExceptionHandler"),
                Security.class, Set.of("addProvider", "insertProviderAt", "removeProvider", "setProperty"),
                NativeCryptography.class, Set.of("allow"));
        return !JavaClass.Predicates.belongToAnyOf(NativeCryptography.class).test(access.getOriginOwner())
                && !access.getOriginOwner().isEquivalentTo(JsseStapling.class)
                && methods.entrySet().stream()
                        .anyMatch(entry -> access.getTargetOwner().isEquivalentTo(entry.getKey())
                                && entry.getValue().contains(access.getName()));
    }

    @ArchTest
    static final ArchRule packagesHaveNoCycles =
            slices().matching("io.stanchion.(**)").should().beFreeOfCycles();

    /** A name in a stack trace, a document or a search must mean one thing. */
    @ArchTest
    static void classNamesAreUnique(JavaClasses classes) {
        assertThat(classes.stream()
                        .filter(JavaClass::isTopLevelClass)
                        .map(JavaClass::getSimpleName)
                        .filter(name -> !name.equals("package-info")))
                .doesNotHaveDuplicates();
    }

    /** STAN and JetStream will stand side by side on the same service classes. */
    @ArchTest
    static final ArchRule servicesDoNotKnowTheirProtocols = noClasses()
            .that()
            .resideInAPackage("io.stanchion.gateway.service..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "io.stanchion.gateway.stan..",
                    "io.stanchion.gateway.wire..",
                    "io.stanchion.gateway.connection..",
                    "io.stanchion.gateway.net..");

    /** A wrapper that does not override a default method silently answers in the place of what it wraps. */
    @ArchTest
    static final ArchRule wrappersPassEveryCallOn =
            classes().that().areNotInterfaces().should(overrideTheDefaultMethodsOfWhatTheyWrap());

    private static ArchCondition<JavaClass> overrideTheDefaultMethodsOfWhatTheyWrap() {
        return new ArchCondition<>("override the default methods of what they wrap") {
            @Override
            public void check(JavaClass wrapper, ConditionEvents events) {
                for (JavaField field : wrapper.getFields()) {
                    JavaClass wrapped = field.getRawType();
                    boolean isOurs = wrapped.getPackageName().startsWith("io.stanchion");
                    if (isOurs && wrapped.isInterface() && wrapper.isAssignableTo(wrapped.getName())) {
                        wrapped.getMethods().stream()
                                .filter(method -> method.reflect().isDefault())
                                .filter(method -> wrapper.tryGetMethod(method.getName(), parameters(method))
                                        .isEmpty())
                                .forEach(method -> events.add(SimpleConditionEvent.violated(
                                        wrapper, wrapper.getName() + " does not override " + method.getFullName())));
                    }
                }
            }
        };
    }

    private static String[] parameters(JavaMethod method) {
        return method.getRawParameterTypes().stream().map(JavaClass::getName).toArray(String[]::new);
    }

    private static ArchRule onlyIn(String library, String... users) {
        return noClasses()
                .that()
                .resideOutsideOfPackages(users)
                .should()
                .dependOnClassesThat()
                .resideInAPackage(library);
    }
}
