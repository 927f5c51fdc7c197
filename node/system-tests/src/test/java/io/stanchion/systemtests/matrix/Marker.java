package io.stanchion.systemtests.matrix;

import io.stanchion.systemtests.fixture.RawNatsClient.RawMessage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;

/**
 * A message to a new subscription at another server. Links keep their order. So when the marker has arrived, earlier subscriptions have crossed the
 * link in one direction, and earlier messages in the other.
 */
record Marker(Client sender, String subject, Client receiver, BlockingQueue<RawMessage> arrivals) {
    /** From each client to each other one. */
    static List<Marker> between(List<Client> clients) throws IOException {
        List<Marker> markers = new ArrayList<>();
        for (Client sender : clients) {
            for (Client receiver : clients) {
                if (!sender.equals(receiver)) {
                    String subject = Client.newInbox();
                    markers.add(new Marker(
                            sender, subject, receiver, receiver.nats().subscribe(subject)));
                }
            }
        }
        return markers;
    }

    /** Removes the markers that have arrived, and sends the others again. */
    static void poll(List<Marker> markers) throws IOException {
        for (Marker marker : List.copyOf(markers)) {
            if (marker.arrivals.isEmpty()) {
                marker.sender.send(marker.subject, "", "");
            } else {
                marker.receiver.nats().unsubscribe(marker.arrivals);
                markers.remove(marker);
            }
        }
    }
}
