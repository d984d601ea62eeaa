package io.quorate.embedded.internal.session;

import java.util.concurrent.atomic.AtomicBoolean;

/** Decides whether the messages between a session and its member arrive. Tests supply one; other sessions have none. */
@FunctionalInterface
public interface Interference {

    /** A kind of message. */
    enum Message {
        /** The session looks for a member. */
        CONNECT,
        /** The session sends a write. */
        WRITE,
        /** The member answers a write. */
        WRITE_REPLY,
        /** Any other message, in either direction. */
        OTHER
    }

    /** The outcome of a message. */
    enum Delivery {
        /** The message arrives. */
        ARRIVES,
        /** The message is lost, and neither side notices. */
        IS_LOST,
        /** The message is lost, and the session notices that the connection is broken. */
        BREAKS_CONNECTION
    }

    /** Returns the outcome of a message. The loop calls this. */
    Delivery deliveryOf(Message message);

    /** Returns an interference that breaks the connection at the next message of a kind, once. */
    static Interference breakAtNext(Message kind) {
        AtomicBoolean done = new AtomicBoolean();
        return message ->
                message == kind && done.compareAndSet(false, true) ? Delivery.BREAKS_CONNECTION : Delivery.ARRIVES;
    }
}
