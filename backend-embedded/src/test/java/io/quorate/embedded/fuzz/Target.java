package io.quorate.embedded.fuzz;

import io.quorate.embedded.ConfigInputs;
import io.quorate.embedded.internal.log.LogInputs;
import io.quorate.embedded.internal.member.DirectoryInputs;
import io.quorate.embedded.internal.transport.wire.TransportInputs;
import io.quorate.embedded.internal.tree.TreeInputs;
import io.quorate.embedded.internal.zookeeper.ClientInputs;
import java.util.function.Consumer;

/** A function that reads untrusted bytes. Any exception is a failure. */
enum Target {
    FRAMES(TransportInputs::frames),
    MESSAGE(TransportInputs::message),
    STREAM(TransportInputs::stream),
    ACCEPTOR(TransportInputs::acceptor),
    DIALER(TransportInputs::dialer),
    TXN(TreeInputs::txn),
    REQUEST(TreeInputs::request),
    ANSWER(TreeInputs::answer),
    TREE_SNAPSHOT(TreeInputs::snapshot),
    META(LogInputs::meta),
    SEGMENT_HEADER(LogInputs::segmentHeader),
    RECORD(LogInputs::record),
    SNAPSHOT_FILE(LogInputs::snapshotFile),
    DIRECTORY(LogInputs::directory),
    ENSEMBLE_FILE(DirectoryInputs::ensembleFile),
    PROPERTIES(ConfigInputs::properties),
    KEY_FILE(ConfigInputs::key),
    ZOOKEEPER_CLIENT(ClientInputs::frames);

    @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
    private final Consumer<byte[]> reader;

    Target(Consumer<byte[]> reader) {
        this.reader = reader;
    }

    void read(byte[] input) {
        reader.accept(input);
    }
}
