package io.stanchion.systemtests.jetstream;

import io.stanchion.systemtests.fixture.JetStreamClient;
import io.stanchion.systemtests.fixture.JetStreamServer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;
import org.junit.jupiter.api.extension.support.TypeBasedParameterResolver;

/** Runs a {@link JetStreamCheck} on the server that its class asks for. The checks share the servers, which stop when all tests are done. */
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
        JetStreamServer.Kind kind = context.getEnclosingTestClasses().stream()
                .map(outer -> outer.getAnnotation(JetStreamCheck.On.class).value())
                .findFirst()
                .orElse(JetStreamServer.Kind.FOLLOWER);
        return kind == JetStreamServer.Kind.REFERENCE && check.differs().length > 0
                ? Stream.empty()
                : Stream.of(new Run(kind));
    }

    private static final class Run extends TypeBasedParameterResolver<JetStreamClient>
            implements TestTemplateInvocationContext {
        private final JetStreamServer.Kind kind;

        Run(JetStreamServer.Kind kind) {
            this.kind = kind;
        }

        @Override
        public String getDisplayName(int invocationIndex) {
            return "on " + kind;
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
