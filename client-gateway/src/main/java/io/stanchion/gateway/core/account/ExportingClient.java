package io.stanchion.gateway.core.account;

import io.stanchion.gateway.core.CrossAccountSender;
import io.stanchion.gateway.core.Message;
import io.stanchion.gateway.core.MqttLinkSubjects;
import io.stanchion.gateway.core.Permissions;
import io.stanchion.gateway.core.PublishOrderBarrier;
import io.stanchion.gateway.core.PublishingClient;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.router.Router;
import io.stanchion.proto.HeaderBlock;
import io.stanchion.proto.Login;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The publisher of one message of an imported stream, as the services of the importing account see it: a name without permissions. Immutable. */
public final class ExportingClient implements CrossAccountSender {
    private final ImportedStream stream;
    private final Message exported;
    private final @Nullable Subject replyInExporter;

    ExportingClient(ImportedStream stream, Message exported, @Nullable Subject replyInExporter) {
        this.stream = stream;
        this.exported = exported;
        this.replyInExporter = replyInExporter;
    }

    public Router exporter() {
        return stream.exporter();
    }

    /** Null unless the PubAck must be published in the {@link #exporter}. */
    public @Nullable Subject replyInExporter() {
        return replyInExporter;
    }

    /** Whether the other sender stands for the same publish through the same import. */
    @SuppressWarnings("ReferenceEquality") // a client can publish equal messages
    public boolean isOfSamePublish(@Nullable PublishingClient other) {
        return other instanceof ExportingClient that && stream == that.stream && exported == that.exported;
    }

    /** Whether the importing account also gets the copy of this MQTT message, which has these headers. */
    public boolean bringsMqttCopy(HeaderBlock headers) {
        return !client().login().equals(Login.FOREIGN)
                && MqttLinkSubjects.hasCopy(headers, exported.subject())
                && stream.bringsMqttCopyOf(exported.subject());
    }

    @Override
    public PublishingClient client() {
        return Objects.requireNonNull(exported.sender());
    }

    @Override
    public String importer() {
        return stream.definition().exporter();
    }

    @Override
    public boolean mayPublishToAll(Subject pattern) {
        Subject published =
                stream.definition().mapping().target().covers(pattern) ? stream.exportedPattern(pattern) : null;
        return published != null && client().permissions().publish().permitsAllOf(published);
    }

    @Override
    public String user() {
        return client().user();
    }

    @Override
    public Login login() {
        return Login.FOREIGN;
    }

    @Override
    public long source() {
        return client().source();
    }

    @Override
    public Permissions permissions() {
        return Permissions.NONE;
    }

    @Override
    public void reserve(Subject inbox) {}

    @Override
    public String describe(boolean detailed) {
        return client().describe(false);
    }

    @Override
    public PublishOrderBarrier publishOrder() {
        return PublishOrderBarrier.UNKNOWN;
    }
}
