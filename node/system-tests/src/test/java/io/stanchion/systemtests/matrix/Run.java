package io.stanchion.systemtests.matrix;

import io.stanchion.systemtests.fixture.JsonReply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** One case on one network: its clients, and what they have seen. Used by one thread at a time. */
final class Run {
    final Case tested;
    final Network network;
    final Endpoint origin;
    final Endpoint destination;

    /** The connections at the destination that end when the receiver leaves. */
    final Endpoint worker;

    private final Endpoint bystander;
    private final List<Observation> observations = new ArrayList<>();
    private final List<Action> inspections = new ArrayList<>();

    /** At both ends of the leaf link of this case. Other links are shared, and the network sends their markers. */
    private final List<Client> probes = new ArrayList<>();

    private final List<Marker> markers = new ArrayList<>();
    private Producer.Started producer = label -> {};
    private Receiver.Started receiver = new Receiver.Started(() -> {});
    private String failure = "";

    Run(Case tested, Network network) {
        this.tested = tested;
        this.network = network;
        Hop hop = tested.hop();
        origin = new Endpoint(
                network, hop.from, hop == Hop.OTHER_NODE ? Network.LINKED_NODE : 0, tested.originAccount());
        destination = new Endpoint(network, hop.to, 0, tested.destinationAccount());
        worker = new Endpoint(network, hop.to, 0, tested.destinationAccount());
        bystander = new Endpoint(network, hop.to, 0, tested.destinationAccount());
    }

    /** The prefix with which the receiver reaches its stream. */
    String api() {
        Hop hop = tested.hop();
        if (tested.receiver().isRemote()) {
            return tested.sharing().crossesAccounts() ? AccountSettings.IMPORTED_API : network.api(hop.to, hop.from);
        }
        return hop == Hop.OWN_DOMAIN ? Network.domainApi(hop.to) : Client.API;
    }

    /** A put names the domain of its bucket, because {@code $KV.>} does not cross a leaf link. */
    String putPrefix() {
        Hop hop = tested.hop();
        return hop == Hop.OWN_DOMAIN || (hop.isLeaf() && !tested.receiver().isRemote())
                ? Network.domainApi(hop.to) + "."
                : "";
    }

    /** A failure ends this run only, and is reported with the differences. */
    void attempt(String step, Action action) {
        try {
            if (failure.isEmpty()) {
                action.run();
            }
        } catch (IOException | RuntimeException | AssertionError e) {
            failure = "failed at " + step + ": " + e.toString().replaceAll("\\s+", " ");
        }
    }

    private void awaitLinks() throws IOException {
        if (tested.hop().isLink()) {
            network.awaitLinks(tested.linkedAccount());
        }
    }

    /** A pull ends without a status if the node of its link dies. Client libraries then miss heartbeats, and pull again. */
    void recover() throws IOException {
        awaitLinks();
        if (tested.receiver() == Receiver.REMOTE_PULL && tested.hop().isLink()) {
            join();
        }
    }

    void sendMarkers() throws IOException {
        markers.addAll(Marker.between(probes));
    }

    boolean awaitsMarkers() {
        return failure.isEmpty() && !markers.isEmpty();
    }

    void start() throws IOException {
        awaitLinks();
        if (tested.hop().isLeaf()) {
            for (Hop.Site site : Hop.Site.values()) {
                probes.add(network.connect(site, 0, tested.linkedAccount()));
            }
        }
        producer = tested.producer().start(this);
        receiver = tested.receiver().start(this);
    }

    void produce(String label) throws IOException {
        producer.produce(label);
    }

    void join() throws IOException {
        receiver.join().run();
    }

    void leave() throws IOException {
        if (tested.canLeave()) {
            receiver.leave().run();
            worker.disconnect();
        }
    }

    void rejoin() throws IOException {
        if (tested.canLeave()) {
            join();
        }
    }

    /** Like {@code nats sub ">"} in the receiver's account. */
    void addBystander() throws IOException {
        bystander.listen(bystander.connect(), ">", frame -> {});
    }

    void removeBystander() throws IOException {
        bystander.disconnect();
    }

    void poll() throws IOException {
        Marker.poll(markers);
        origin.poll();
        worker.poll();
    }

    void inspectStream(Client owner, String stream) {
        AtomicLong next = new AtomicLong(1);
        inspections.add(() -> {
            while (true) {
                JsonReply reply = owner.request(
                        Client.API + ".STREAM.MSG.GET." + stream, "{'seq':" + next + ",'next_by_subj':'>'}");
                if (reply.json().has("error")) {
                    reply.fails(404, 10037);
                    return;
                }
                record(Observation.ofStored(stream, reply.json().path("message")));
                next.set(reply.number("/message/seq") + 1);
            }
        });
    }

    void inspectConsumer(Client owner, String consumer) {
        inspections.add(() -> {
            JsonReply info = owner.request(Client.API + ".CONSUMER.INFO." + consumer, "");
            Observation state = new Observation(
                    "consumer",
                    consumer,
                    Stream.of("num_pending", "num_ack_pending", "num_redelivered")
                            .map(field -> field + " " + info.number("/" + field))
                            .toList());
            observations.removeIf(state::isOfSameMessage);
            record(state);
        });
    }

    /** Records what is stored. A further call brings the record up to date. */
    void inspect() throws IOException {
        for (Action inspection : inspections) {
            inspection.run();
        }
    }

    void record(Observation observation) {
        observations.add(observation);
    }

    List<Observation> observations() {
        return observations;
    }

    /** Empty if all steps have worked. */
    String failure() {
        return failure;
    }

    void disconnect() throws IOException {
        for (Endpoint endpoint : List.of(origin, destination, worker, bystander)) {
            endpoint.disconnect();
        }
        for (Client probe : probes) {
            probe.close();
        }
    }
}
