package io.stanchion.gateway.link;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.stanchion.gateway.connection.ConnectionLimits;
import io.stanchion.gateway.connection.GatewayContext;
import io.stanchion.gateway.connection.InboundTimeSliceHandler;
import io.stanchion.gateway.connection.status.CloseReason;
import io.stanchion.gateway.connection.status.SingleWriterCounter;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.flow.AccountTimeShares;
import io.stanchion.gateway.core.flow.Backpressure;
import io.stanchion.gateway.core.flow.ResumableJob;
import io.stanchion.gateway.link.status.LinkIdentity;
import io.stanchion.gateway.link.wire.InterestLine;
import io.stanchion.gateway.link.wire.LinkJson;
import io.stanchion.gateway.link.wire.LinkParser;
import io.stanchion.gateway.link.wire.LinkProtocol;
import io.stanchion.gateway.link.wire.LinkSink;
import io.stanchion.gateway.link.wire.MessageFrame;
import io.stanchion.gateway.wire.NatsLineEncoder;
import io.stanchion.limit.Limit;
import java.util.EnumSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads one link. Enforces the rules that all protocols share, answers PINGs, and passes everything else to the {@link LinkDialect}. Owned by the
 * link's event loop; any thread may read the counters.
 */
final class LinkInput implements LinkSink {

    /** The answers to more could fill the memory for output, for which nobody is charged yet. */
    private static final int HANDSHAKE_OPERATIONS_MAX = 64;

    /** How nats-server gives up a second route for its system account. It happens at each connect, and needs no action. */
    private static final String NO_DEDICATED_ROUTE = "Not possible to have a dedicated route";

    final SingleWriterCounter messages = new SingleWriterCounter();
    final SingleWriterCounter bytes = new SingleWriterCounter();
    final SingleWriterCounter oversized = new SingleWriterCounter();
    final SingleWriterCounter dropped = new SingleWriterCounter();

    /** Size of the buffers that hold an incomplete operation or TLS record. */
    final SingleWriterCounter incompleteBytes = new SingleWriterCounter();

    private final Link link;
    private final Channel socket;
    private final LinkContext context;
    private final GatewayContext gateway;

    private final LargeLinkMessageReader largeInput;
    private final int lineMaxBytes;
    private final Set<Pause> pauses = EnumSet.noneOf(Pause.class);
    private final ResumableJob job;
    private final LoadShedder shedder;

    /** Null unless this is an accepted leaf link with TLS or WebSocket. */
    private final @Nullable InboundTimeSliceHandler decoding;

    private LinkParser parser;
    private int handshakeOperations;
    private boolean hasReadConnect;
    private boolean hasReadInfo;
    private boolean hasNewTraffic;
    private boolean hasEnded;
    private long lastReadNanos;

    /** Whether the last read has filled its buffer. The socket then has more input, which waits for the event loop and not for the network. */
    private boolean wasReadFull;

    /** Why the socket has failed or closed; null while it works. */
    private volatile @Nullable CloseReason lostReason;

    enum Pause {
        DIALECT,
        /** See {@link Link#continueAfter}. */
        CONDITION,
        LARGE_MEMORY,
        LARGE_TRANSFER,
        /** The {@link ResumableJob} waits for its turn, or for a backlog. */
        JOB
    }

    /** What the shedder sees of the link. */
    private final class SharedLink implements LoadShedder.Source {
        @Override
        public boolean mayDrop(Subject account, Subject sender) {
            LinkAccountBinding binding = link.binding(account);
            return binding != null
                    && !(sender.equals(account)
                            && binding.accountLink()
                                    .account()
                                    .equals(gateway.accounts().system()));
        }

        @Override
        public boolean hasActiveTenantBesides(Subject account) {
            return context.hasActiveTenantBesides(account.toString());
        }

        @Override
        public long roundTripNanos() {
            return link.roundTripNanos();
        }

        @Override
        public void ping(Runnable onPong) {
            link.pings().pingNow(onPong);
        }
    }

    LinkInput(Link link, Channel socket, LinkContext context, ConnectionLimits limits) {
        this.link = link;
        this.socket = socket;
        this.context = context;
        this.gateway = context.gateway();

        this.largeInput = new LargeLinkMessageReader(link, gateway, limits.writeDeadlineMillis());
        this.lineMaxBytes = LinkParser.lineMaxBytes(limits.controlLineMaxBytes());
        this.parser = newParser();
        this.job = new ResumableJob(
                link.loopContext().beforeLogin().input(),
                link.protocol().namesAccount() ? Backpressure.Policy.SHARED_LINK : Backpressure.Policy.SERVER,
                this::onTurn);
        job.reportPausesTo(limit -> gateway.limitCounters().record(limit, "{} - reading is paused", link));
        this.shedder = new LoadShedder(new SharedLink(), gateway::nanoTime);
        this.decoding = InboundTimeSliceHandler.takeOver(socket, this::updateReading);
    }

    void moveTo(AccountTimeShares account) {
        job.moveTo(account.input());
        if (decoding != null) {
            decoding.moveTo(account.decoding());
        }
    }

    private LinkParser newParser() {
        return new LinkParser(socket.alloc(), link.protocol(), lineMaxBytes, largeInput);
    }

    LinkParser parser() {
        return parser;
    }

    boolean hasReadInfo() {
        return hasReadInfo;
    }

    /** Drops the rest of the input that is being parsed. A stopped parser releases its buffer when it returns. */
    void discard() {
        parser.stop();
        parser = newParser();
    }

    /** The handshake is read without a turn: it is short, and a pause must not separate INFO from the start of TLS. */
    void read(ByteBuf input) {
        if (!link.wasEstablished() || link.isClosed()) {
            parser.feed(input, this);
            return;
        }
        if (!isPaused() && !wasReadFull) {
            shedder.onIdleEnded();
        }
        wasReadFull = !input.isWritable();
        if (job.tryBegin()) {
            try {
                parser.feed(input, this);
            } finally {
                job.end();
            }
        } else {
            pause(Pause.JOB);
            parser.feed(input, this);
        }
        shedder.onParsed();
    }

    private void afterTraffic() {
        if (!job.mayContinue()) {
            pause(Pause.JOB);
        }
    }

    /** Also counts the bytes of an incomplete message, TLS record or WebSocket frame. */
    boolean hasReadWithin(long millis) {
        return gateway.nanoTime() - lastReadNanos < TimeUnit.MILLISECONDS.toNanos(millis);
    }

    void onReadComplete() {
        lastReadNanos = gateway.nanoTime();
        incompleteBytes.set((long) parser.bufferBytes()
                + link.tls().bufferBytes()
                + link.webSocket().bufferBytes());
        link.memory().chargeLine(parser.lineHeapBytes());
        if (hasNewTraffic) {
            hasNewTraffic = false;
            link.pings().timer().onActivity();
        }
    }

    /** The other server has closed its side. What it has sent before is executed first. */
    void onEnded() {
        hasEnded = true;
        if (link.isClosed() || !isPaused()) {
            link.onInputEnded();
        }
    }

    void pause(Pause reason) {
        pauses.add(reason);
        socket.config().setAutoRead(false);
        parser.pause();
    }

    /** Must not be called by the parser's sink. */
    void resume(Pause reason) {
        if (pauses.remove(reason) && !isPaused()) {
            pauses.add(Pause.JOB);
            job.run();
        }
    }

    /** Input that was read and waits for its turn is still executed. The link closes after that. */
    void onSocketLost(CloseReason reason) {
        if (lostReason == null) {
            lostReason = reason;
        }
        closeIfLost();
    }

    private void closeIfLost() {
        CloseReason reason = lostReason;
        if (reason != null && !job.isWaiting() && !waitsForDecoding()) {
            link.close(reason);
        }
    }

    /** Any thread. */
    boolean isSocketLost() {
        return lostReason != null;
    }

    private void onTurn() {
        link.runIfOpen(this::parseKeptInput);
        closeIfLost();
    }

    private void parseKeptInput() {
        pauses.remove(Pause.JOB);
        if (isPaused()) {
            return;
        }
        parser.resume(this);
        if (link.wasEstablished()) {
            shedder.onParsed();
        }
        onReadComplete();
        updateReading();
        if (hasEnded) {
            onEnded();
        }
    }

    /** Whether reading may be paused for long. The job reads again within a second. */
    boolean isHeld() {
        return pauses.stream().anyMatch(reason -> reason != Pause.JOB);
    }

    private void updateReading() {
        socket.config().setAutoRead(!isPaused() && !waitsForDecoding());
    }

    private boolean waitsForDecoding() {
        return decoding != null && decoding.isWaiting();
    }

    private boolean isPaused() {
        return !pauses.isEmpty();
    }

    void close() {
        job.stopWaiting();
        parser.close();
        largeInput.close();
        if (hasEnded) {
            link.onInputEnded();
        }
    }

    @Override
    public int payloadMaxBytes() {
        return gateway.limits().payloadMaxBytes();
    }

    @Override
    public void onConnect(LinkJson connect) {
        if (link.isDialled() || hasReadConnect) {
            link.fail("unexpected CONNECT", "Protocol Violation", CloseReason.PROTOCOL_VIOLATION);
        } else if (!connect.text("lang").isEmpty()) {
            link.fail(
                    "a client has connected to this port for servers; clients must use the client port",
                    switch (link.protocol()) {
                        case LEAF -> "attempted to connect to leaf node port";
                        case SUPER_CLUSTER -> "attempted to connect to gateway port";
                        case ROUTE -> "attempted to connect to route port";
                    },
                    CloseReason.WRONG_PORT);
        } else if (checkClusterName(connect)) {
            hasReadConnect = true;
            link.login().charge(connect);
            link.dialect().onConnect(connect);
        }
    }

    @Override
    public void onInfo(LinkJson info) {
        if (!link.isDialled() && !hasReadConnect) {
            onViolation(Violation.NOT_LOGGED_IN, "INFO before CONNECT");
        } else if (checkHandshakeLength() && checkClusterName(info)) {
            hasReadInfo = true;
            link.dialect().onInfo(info);
        }
    }

    /** The name of a cluster becomes an argument in lines to other servers. */
    private boolean checkClusterName(LinkJson json) {
        boolean isValid = Stream.of(json.text("cluster"), json.text("gateway"))
                .allMatch(name -> name.chars().allMatch(c -> c > ' '));
        if (!isValid) {
            link.fail(
                    "the name of the other cluster contains whitespace; rename it",
                    "cluster name cannot contain spaces",
                    CloseReason.PROTOCOL_VIOLATION);
        }
        return isValid;
    }

    private boolean checkHandshakeLength() {
        if (link.wasEstablished() || ++handshakeOperations <= HANDSHAKE_OPERATIONS_MAX) {
            return true;
        }
        onViolation(Violation.NOT_LOGGED_IN, "too many operations before the end of the handshake");
        return false;
    }

    /** On a route, each message makes the node apply the backlog of its account's interest. Dropping the messages saves that time. */
    private void chargeTime(InterestLine line) {
        Subject account = link.protocol() == LinkProtocol.ROUTE ? line.account() : null;
        LinkAccountBinding binding = account == null ? null : link.binding(account);
        if (account != null && binding != null && binding.isInterestThrottled()) {
            var unused = shedder.admits(account, account);
        } else {
            shedder.onInterest();
        }
    }

    @Override
    public void onInterest(InterestLine line) {
        hasNewTraffic = true;
        chargeTime(line);
        link.dialect().onInterest(line);
        afterTraffic();
    }

    @Override
    public boolean admits(Subject account, Subject sender) {
        if (shedder.admits(account, sender)) {
            return true;
        }
        hasNewTraffic = true;
        dropped.add(1);
        gateway.limitCounters()
                .record(
                        Limit.LOAD_SHEDDING,
                        "{} - dropping messages of account {}, sent by account {}, which arrive faster than this node delivers them and delay other accounts;"
                                + " slow its publishers down, or carry the account over a leaf node connection",
                        link,
                        account,
                        sender);
        return false;
    }

    @Override
    public void onMessage(MessageFrame frame) {
        hasNewTraffic = true;
        messages.add(1);
        bytes.add(frame.contentLength());
        link.dialect().onMessage(frame);
        if (frame.isLarge()) {
            largeInput.awaitTransfers(frame.content());
        }
        afterTraffic();
    }

    @Override
    public void onOversized(MessageFrame frame) {
        hasNewTraffic = true;
        oversized.add(1);
        gateway.limitCounters()
                .record(
                        Limit.LINK_MESSAGE_SIZE,
                        "{} - skipped a message of {} bytes from the other server, because max_payload is {} here",
                        link,
                        frame.contentLength(),
                        payloadMaxBytes());
    }

    @Override
    public void onPing() {
        if (checkHandshakeLength()) {
            link.bindings().forEach(LinkAccountBinding::flushInterest);
            link.output().send(NatsLineEncoder.pong());
        }
    }

    @Override
    public void onPong() {
        link.pings().onPong();
    }

    @Override
    public void onError(String text) {
        if (checkHandshakeLength()) {
            if (!text.startsWith(NO_DEDICATED_ROUTE)) {
                gateway.clientErrors()
                        .write(link + " - " + link.protocol().title() + " Error '" + LinkIdentity.printable(text)
                                + "'");
            }
            link.dialect().onError(text);
        }
    }

    @Override
    public void onViolation(Violation violation, String details) {
        switch (violation) {
            case UNKNOWN_OPERATION -> link.fail(details, "Unknown Protocol Operation", CloseReason.PROTOCOL_VIOLATION);
            case BAD_ARGUMENTS -> link.fail(details, "Protocol Violation", CloseReason.PROTOCOL_VIOLATION);
            case LINE_TOO_LONG ->
                link.fail(details, "maximum control line exceeded", CloseReason.CONTROL_LINE_EXCEEDED);
            case NOT_LOGGED_IN -> link.fail(details, "Authorization Violation", CloseReason.AUTHENTICATION_FAILURE);
        }
    }
}
