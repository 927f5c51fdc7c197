package io.stanchion.node.peer;

import static io.stanchion.node.peer.MeshCluster.awaitThat;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.stanchion.gateway.core.MessagePage;
import io.stanchion.gateway.core.Subject;
import io.stanchion.gateway.core.Term;
import io.stanchion.gateway.core.account.Account;
import io.stanchion.gateway.link.NodeMetadata;
import io.stanchion.gateway.net.ClientAddresses;
import io.stanchion.memory.MemoryPlan;
import io.stanchion.proto.peer.Hello;
import io.stanchion.proto.peer.MeshFrame;
import io.stanchion.proto.peer.MeshReply;
import io.stanchion.proto.peer.PeerGrpc;
import io.stanchion.proto.peer.RoutedMessage;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The test plays the peer, and reads what the link sends. */
class OutboundMeshStreamIT {
    private static final MessagePage PAGE = new MessagePage(
            Subject.of("inbox"), "onetwo".getBytes(StandardCharsets.UTF_8), new int[] {3, 3, 6}, Term.of(7), null);

    private final PeerAddress address = MeshNode.newAddress("b");
    private final PeerChannels channels = new PeerChannels(PeerTls.OFF, List.of(address));
    private final List<RoutedMessage> received = new CopyOnWriteArrayList<>();
    private final OutboundMeshStream link = new OutboundMeshStream(
            () -> new LocalIdentity(MeshNode.CLUSTER, "a", 1, ClientAddresses.NONE, MemoryPlan.ofWholeHeap()),
            "b",
            Objects.requireNonNull(channels.to("b")),
            Objects.requireNonNull(channels.loopTo("b")),
            new AnnouncedInterest(),
            new NodeMetadata(),
            MeshSettings.defaults(Account.GLOBAL));
    private Server peer;
    private volatile boolean isCanceled;

    @AfterEach
    void stop() {
        link.close();
        channels.close();
        peer.shutdownNow();
    }

    @Test
    void shouldSendAPageAsAWhole() throws IOException {
        connectToPeerWith(PeerProtocol.VERSION);
        awaitThat(link::isConnected);
        link.forward(Account.GLOBAL, PAGE);
        awaitThat(() -> received.size() == 1);
        assertThat(received.get(0).getLengthsList()).containsExactly(3, 0, 3);
    }

    @Test
    void shouldEndTheStreamToAPeerOfAnEarlierBuild() throws IOException {
        connectToPeerWith(0);
        awaitThat(() -> isCanceled);
        assertThat(link.isConnected()).isFalse();
    }

    private void connectToPeerWith(int protocol) throws IOException {
        Hello answer = Hello.newBuilder().setProtocol(protocol).build();
        peer = NettyServerBuilder.forAddress(new InetSocketAddress(address.host(), address.port()))
                .addService(new PlayedPeer(answer))
                .build()
                .start();
        link.start();
    }

    private final class PlayedPeer extends PeerGrpc.PeerImplBase {
        private final Hello answer;

        PlayedPeer(Hello answer) {
            this.answer = answer;
        }

        @Override
        public StreamObserver<MeshFrame> mesh(StreamObserver<MeshReply> answers) {
            return new StreamObserver<>() {
                @Override
                public void onNext(MeshFrame frame) {
                    if (frame.hasHello()) {
                        answers.onNext(MeshReply.newBuilder().setHello(answer).build());
                    }
                    received.addAll(frame.getRouted().getMessagesList());
                }

                @Override
                public void onError(Throwable failure) {
                    isCanceled = true;
                }

                @Override
                public void onCompleted() {}
            };
        }
    }
}
