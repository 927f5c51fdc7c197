package io.stanchion.node.server;

import io.stanchion.node.lifecycle.ListenAddresses;
import io.stanchion.node.lifecycle.NodeEventListener;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Collects what a node reports where nothing should happen to it. Thread-safe. */
final class RecordingNodeEvents implements NodeEventListener {
    private final Queue<String> seen = new ConcurrentLinkedQueue<>();

    List<String> seen() {
        return List.copyOf(seen);
    }

    @Override
    public void onFault(String what, Throwable cause) {
        seen.add(what + ": " + cause);
    }

    @Override
    public void onOpen(ListenAddresses listeners) {}

    @Override
    public void onRemoved() {
        seen.add("removed");
    }

    @Override
    public void onRestart(String reason) {
        seen.add(reason);
    }

    @Override
    public String reload() {
        return "";
    }
}
