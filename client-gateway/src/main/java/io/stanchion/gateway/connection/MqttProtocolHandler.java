package io.stanchion.gateway.connection;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.protobuf.UnsafeByteOperations;
import io.netty.handler.codec.mqtt.MqttConnectMessage;
import io.netty.handler.codec.mqtt.MqttConnectPayload;
import io.netty.handler.codec.mqtt.MqttConnectVariableHeader;
import io.netty.handler.codec.mqtt.MqttMessage;
import io.netty.handler.codec.mqtt.MqttMessageIdVariableHeader;
import io.netty.handler.codec.mqtt.MqttPublishMessage;
import io.netty.handler.codec.mqtt.MqttSubscribeMessage;
import io.netty.handler.codec.mqtt.MqttUnsubscribeMessage;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.core.Nuid;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Timers;
import io.stanchion.gateway.core.memory.ChunkedBuffer;
import io.stanchion.gateway.core.router.SubjectMatch;
import io.stanchion.gateway.mqtt.ApplicationMessage;
import io.stanchion.gateway.mqtt.InboundMessages;
import io.stanchion.gateway.mqtt.MqttOptions;
import io.stanchion.gateway.mqtt.MqttService;
import io.stanchion.gateway.mqtt.MqttSession;
import io.stanchion.gateway.mqtt.MqttStreamFormat;
import io.stanchion.gateway.mqtt.Packets;
import io.stanchion.gateway.mqtt.SessionClaim;
import io.stanchion.gateway.mqtt.SessionSubscriptions;
import io.stanchion.gateway.mqtt.Topics;
import io.stanchion.gateway.wire.Credentials;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Validates the packets of one MQTT client, and passes them to its login and its session. Owned by the connection's event loop. */
final class MqttProtocolHandler implements MqttParser.Sink {
    private static final int FILTERS_PER_PACKET_MAX = 1024;

    /** A client ID is a token of a subject. */

    // The return codes of CONNACK
    private static final int BAD_PROTOCOL_VERSION = 1;

    private static final int BAD_CLIENT_ID = 2;
    private static final int UNAVAILABLE = 3;
    private static final int BAD_USER = 4;
    private static final int NOT_AUTHORIZED = 5;
    private static final int QOS_2_WILL_REJECTED = 0x10; // as in nats-server

    private final Connection connection;
    private final GatewayContext gateway;
    private final MqttConnection client;
    private final MqttParser parser;
    private final ClientProtocolHandler operations;
    private final ClientLogin login;
    private final ReadThrottle readThrottle;
    private final MqttOptions options;
    private @Nullable SessionClaim claim;

    /** For CONNECT, then for CONNACK, and then for the next packet. */
    private Timers.Timer deadline = () -> {};

    private long silenceMillisMax;

    /** Whether the input has waited since the keep-alive was last checked. */
    private boolean wasPaused;

    /** The mapped subject of a publish that waits. Another draw would shift the weights of the mapping. */
    private @Nullable Subject postponedSubject;

    /** Null without a will. */
    private @Nullable Subject willSubject;

    MqttProtocolHandler(
            Connection connection,
            GatewayContext gateway,
            MqttConnection client,
            MqttParser parser,
            ClientProtocolHandler operations,
            ClientLogin login,
            ReadThrottle readThrottle) {
        this.connection = connection;
        this.gateway = gateway;
        this.client = client;
        this.parser = parser;
        parser.collectWith(connection.largeInput());
        this.operations = operations;
        this.login = login;
        this.readThrottle = readThrottle;
        this.options = gateway.mqttOptions();
    }

    MqttParser parser() {
        return parser;
    }

    /** Whether the input waits for the session. */
    boolean isPaused() {
        return client.isPaused();
    }

    /** The server sends no pings, so only this timer ends a silent connection that needs no login. */
    void start() {
        setDeadline(
                gateway.limits().pingIntervalMillis(), () -> client.close("no CONNECT", CloseReason.STALE_CONNECTION));
    }

    private void setDeadline(long millis, Runnable task) {
        deadline.cancel();
        if (!connection.isClosed()) {
            deadline = client.schedule(millis, task);
        }
    }

    @Override
    public boolean tryExecute(MqttMessage packet, int packetBytes) {
        if (packet instanceof MqttConnectMessage connect) {
            connection.chargeLogin(3L * packetBytes);
            onConnect(connect.variableHeader(), connect.payload());
            return true;
        } else if (!operations.mayContinue(packetBytes)) {
            return false;
        }
        MqttSession session = requireNonNull(client.session());
        int id = packet.variableHeader() instanceof MqttMessageIdVariableHeader header ? header.messageId() : 0;
        switch (packet.fixedHeader().messageType()) {
            case PUBLISH -> {
                return tryPublish((MqttPublishMessage) packet, packetBytes, session.inbound());
            }
            case PUBREL -> {
                if (!session.inbound().tryAdmit(0, 0)) {
                    return false;
                }
                session.inbound().onRelease(id);
            }
            case PUBACK -> session.outbound().onAck(id);
            case PUBREC -> session.outbound().onReceived(id);
            case PUBCOMP -> session.outbound().onComplete(id);
            case SUBSCRIBE -> {
                List<SessionSubscriptions.Request> requests = ((MqttSubscribeMessage) packet)
                        .payload().topicSubscriptions().stream()
                                .map(each -> new SessionSubscriptions.Request(
                                        each.topicFilter(),
                                        each.qualityOfService().value()))
                                .toList();
                if (checkFilters(requests.stream()
                        .map(SessionSubscriptions.Request::filter)
                        .toList())) {
                    session.subscriptions().onSubscribe(id, requests, packetBytes);
                }
            }
            case UNSUBSCRIBE -> {
                List<String> filters =
                        ((MqttUnsubscribeMessage) packet).payload().topics();
                if (checkFilters(filters)) {
                    session.subscriptions().onUnsubscribe(id, filters, packetBytes);
                }
            }
            case PINGREQ -> client.write(Packets.pingResponse());
            case DISCONNECT -> {
                session.discardWill();
                connection.close(CloseReason.CLIENT_CLOSED);
            }
            default -> violation("a client cannot send " + packet.fixedHeader().messageType());
        }
        return true;
    }

    private boolean checkFilters(List<String> filters) {
        boolean areValid = !filters.isEmpty() && filters.size() <= FILTERS_PER_PACKET_MAX && !filters.contains("");
        if (!areValid) {
            violation("a packet must have 1 to " + FILTERS_PER_PACKET_MAX + " topic filters, and none may be empty");
        }
        return areValid;
    }

    private void onConnect(MqttConnectVariableHeader flags, MqttConnectPayload fields) {
        String clientId =
                fields.clientIdentifier().isEmpty() && flags.isCleanSession() ? Nuid.next() : fields.clientIdentifier();
        boolean isWillValid = flags.isWillFlag()
                ? flags.willQos() <= 2 && subjectOf(fields.willTopic()) != null
                : flags.willQos() == 0 && !flags.isWillRetain();
        if (!isWillValid) {
            violation("CONNECT has a will with invalid flags or an invalid topic");
        } else if (flags.hasPassword() && !flags.hasUserName()) {
            violation("CONNECT has a password, but no user name");
        } else if (flags.willQos() == 2 && options.rejectsQos2Publish()) {
            refuse(QOS_2_WILL_REJECTED, "the will has QoS 2, which reject_qos2_publish forbids");
        } else if (!MqttStreamFormat.isClientId(clientId)) {
            refuse(BAD_CLIENT_ID, "a client ID needs 1 to 256 characters, without white space and any of . * >");
        } else if (flags.hasUserName() && fields.userName().isEmpty()) {
            refuse(BAD_USER, "the user name is empty");
        } else {
            deadline.cancel();
            silenceMillisMax = flags.keepAliveTimeSeconds() * 1500L;
            operations.onMqttConnect(clientId);
            client.pause();
            login.check(credentialsOf(flags, fields), () -> onLoggedIn(clientId, flags, fields));
        }
    }

    /** The password may also be a token or a bearer JWT. Each JWT begins with the Base64 of a JSON object. */
    private Credentials credentialsOf(MqttConnectVariableHeader flags, MqttConnectPayload fields) {
        String secret = flags.hasPassword() ? new String(fields.passwordInBytes(), UTF_8) : "";
        boolean isJwt = connection.port().authenticator().jwtVerifier() != null
                && secret.startsWith("eyJ")
                && secret.length() <= gateway.limits().controlLineMaxBytes();
        return new Credentials(
                flags.hasUserName() ? fields.userName() : "", secret, secret, "", "", isJwt ? secret : "");
    }

    /** Returns null if the topic is invalid, or too long for a line of the NATS protocol. */
    private @Nullable Subject subjectOf(@Nullable String topic) {
        Subject subject = topic == null ? null : Topics.toSubject(topic);
        return subject == null || subject.length() > gateway.limits().controlLineMaxBytes() ? null : subject;
    }

    private void onLoggedIn(String clientId, MqttConnectVariableHeader flags, MqttConnectPayload fields) {
        connection.limitParser();
        connection.onConnectAccepted();
        if (flags.isWillFlag() && fields.willMessageInBytes().length > parser.payloadBytesMax()) {
            client.close("the will exceeds max_payload", CloseReason.PAYLOAD_EXCEEDED);
        }
        if (connection.isClosed()) {
            return;
        }
        SessionClaim.Request request =
                new SessionClaim.Request(clientId, flags.isCleanSession(), willOf(flags, fields));
        setDeadline(options.openTimeout().toMillis(), this::checkGranted);
        // Streams may capture what the client publishes. Waiting for stopping nodes now keeps that before its PUBACK.
        operations.order().submit(() -> open(request));
        operations.order().onAnswered();
    }

    private @Nullable ApplicationMessage willOf(MqttConnectVariableHeader flags, MqttConnectPayload fields) {
        Subject subject = subjectOf(fields.willTopic());
        SubjectMatch match = subject == null ? null : client.match(subject);
        if (match == null || !client.mayPublish(match)) {
            return null;
        }
        willSubject = match.subject();
        return new ApplicationMessage(
                match.subject(),
                UnsafeByteOperations.unsafeWrap(fields.willMessageInBytes()),
                flags.willQos(),
                flags.isWillRetain());
    }

    private void open(SessionClaim.Request request) {
        MqttService service = gateway.mqtt();
        claim = service == null || connection.isClosed()
                ? null
                : service.newClaim(client.enterAccount(), client, options, request);
        if (claim == null) {
            client.close(
                    "MQTT needs JetStream; enable it in the account of the user, or name a domain in mqtt.js_domain",
                    CloseReason.SESSION_UNAVAILABLE);
        } else {
            client.whenAccepted(() -> setDeadline(silenceMillisMax, this::checkKeepAlive));
            claim.open();
        }
    }

    /** Restoring the subscriptions has no time limit. In a storm of reconnects, each refused device would queue its commands again. */
    private void checkGranted() {
        if (claim == null || !claim.isGranted()) {
            client.close(
                    "the session was not opened within mqtt.js_api_timeout; the cluster has no leader or is overloaded, or the link to js_domain is slow",
                    CloseReason.SESSION_UNAVAILABLE);
        }
    }

    /** While the input is paused, and for one period afterwards, the packets of the client may be unread. */
    private void checkKeepAlive() {
        if (silenceMillisMax > 0) {
            long leftMillis = wasPaused || readThrottle.isPaused()
                    ? silenceMillisMax
                    : silenceMillisMax - operations.idleMillis();
            wasPaused = readThrottle.isPaused();
            if (leftMillis > 0) {
                setDeadline(leftMillis, this::checkKeepAlive);
            } else {
                connection.close(CloseReason.STALE_CONNECTION);
            }
        }
    }

    private boolean tryPublish(MqttPublishMessage packet, int packetBytes, InboundMessages inbound) {
        int qos = packet.fixedHeader().qosLevel().value();
        boolean retain = packet.fixedHeader().isRetain();
        Subject subject = subjectOf(packet.variableHeader().topicName());
        if (subject == null || (qos == 2 && options.rejectsQos2Publish())) {
            violation(
                    subject == null
                            ? "a topic is empty, has white space, or exceeds max_control_line"
                            : "reject_qos2_publish forbids QoS 2");
            return true;
        }
        SubjectMatch match = postponedSubject == null ? client.match(subject) : operations.match(postponedSubject);
        postponedSubject = match == null ? null : match.subject();
        boolean isStored =
                qos > 0 || retain || (match != null && ApplicationMessage.isSparkplugCertificate(match.subject()));
        if (match != null
                && !ChunkedBuffer.isChunked(packet.payload()) // it has waited for its memory already
                && gateway.isSaturatedFor(connection)
                && (isStored || match.reachesLog())
                && !readThrottle.tryCharge(packetBytes)) {
            readThrottle.waitForService();
            return false;
        }
        readThrottle.stopWaitingForService();
        int payloadBytes = packet.payload().readableBytes();
        if (isStored
                && !inbound.tryAdmit(
                        qos,
                        match != null && payloadBytes <= ChunkedBuffer.SMALL_BYTES_MAX
                                ? payloadBytes + match.subject().length()
                                : 0)) {
            return false;
        }
        postponedSubject = null;
        operations.countReceived(payloadBytes);
        int id = packet.variableHeader().packetId();
        if (match != null && client.mayPublish(match)) {
            inbound.onPublish(
                    ApplicationMessage.of(match.subject(), packet.payload(), qos, retain),
                    new InboundMessages.Header(subject, id, packet.fixedHeader().isDup()));
        } else {
            inbound.onDropped(qos, id);
        }
        if (ChunkedBuffer.isChunked(packet.payload())) {
            connection.largeInput().pauseUntilDelivered();
        }
        return true;
    }

    private void refuse(int returnCode, String logged) {
        client.write(Packets.refusal(returnCode));
        violation(logged);
    }

    private void violation(String logged) {
        client.close(logged, CloseReason.PROTOCOL_VIOLATION);
    }

    @Override
    public void onViolation(String details, CloseReason reason) {
        client.close(details, reason);
    }

    /** Tells a client that waits for CONNACK why it is refused, and releases the session. */
    void onClosed(CloseReason reason) {
        deadline.cancel();
        parser.releasePostponed();
        MqttSession session = client.session();
        int returnCode = switch (reason) {
            case BAD_PROTOCOL_VERSION -> BAD_PROTOCOL_VERSION;
            case AUTHENTICATION_FAILURE, AUTHENTICATION_EXPIRED, CREDENTIALS_REVOKED -> NOT_AUTHORIZED;
            case SESSION_UNAVAILABLE, CONNECTIONS_EXCEEDED, ACCOUNT_CONNECTIONS_EXCEEDED -> UNAVAILABLE;
            default -> 0;
        };
        if (session == null && returnCode != 0) {
            client.write(Packets.refusal(returnCode));
        } else if (session != null
                && willSubject != null
                && !client.publisher().permissions().publish().permits(willSubject)) {
            session.discardWill(); // a reload has withdrawn the permission
        }
        if (claim != null) {
            claim.close();
        }
    }
}
