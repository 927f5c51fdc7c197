package io.stanchion.node.it;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;
import org.junit.jupiter.api.extension.support.TypeBasedParameterResolver;

/** Runs a {@link JetStreamCheck} on each kind of server. The checks share the servers, which stop when all tests are done. */
final class JetStreamCheckRuns implements TestTemplateInvocationContextProvider {
    private static final Namespace NAMESPACE = Namespace.create(JetStreamCheckRuns.class);

    @Override
    public boolean supportsTestTemplate(ExtensionContext context) {
        return true;
    }

    @Override
    public boolean mayReturnZeroTestTemplateInvocationContexts(ExtensionContext context) {
        return true;
    }

    @Override
    public Stream<TestTemplateInvocationContext> provideTestTemplateInvocationContexts(ExtensionContext context) {
        JetStreamCheck check = context.getRequiredTestMethod().getAnnotation(JetStreamCheck.class);
        int number = check.value();
        if (list("jetstream.checks", Integer.toString(number)).noneMatch(range -> contains(range, number))) {
            return Stream.empty();
        }
        return list("jetstream.servers", "single")
                .map(name -> JetStreamServer.Kind.valueOf(name.toUpperCase(Locale.ROOT)))
                .filter(kind -> kind != JetStreamServer.Kind.REFERENCE || !check.differs())
                .map(kind -> new Run(number, kind));
    }

    private static Stream<String> list(String property, String fallback) {
        return Stream.of(System.getProperty(property, fallback).split(",", -1));
    }

    private static boolean contains(String range, int number) {
        String[] ends = range.split("-", -1);
        return Integer.parseInt(ends[0]) <= number && number <= Integer.parseInt(ends[ends.length - 1]);
    }

    private static final class Run extends TypeBasedParameterResolver<JetStreamClient>
            implements TestTemplateInvocationContext {
        private final int number;
        private final JetStreamServer.Kind kind;

        Run(int number, JetStreamServer.Kind kind) {
            this.number = number;
            this.kind = kind;
        }

        @Override
        public String getDisplayName(int invocationIndex) {
            return "check " + number + " on " + kind;
        }

        @Override
        public List<Extension> getAdditionalExtensions() {
            return List.of(this);
        }

        @Override
        public JetStreamClient resolveParameter(ParameterContext parameter, ExtensionContext context) {
            JetStreamServer server = context.getRoot()
                    .getStore(NAMESPACE)
                    .getOrComputeIfAbsent(kind, JetStreamServer::start, JetStreamServer.class);
            try {
                JetStreamClient client = new JetStreamClient(server);
                context.getStore(NAMESPACE).put(JetStreamClient.class, client); // JUnit closes it after the test
                client.deleteStreams();
                return client;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
