package io.quorate.embedded.internal.zab;

import java.util.ArrayList;
import java.util.List;

/** Records the effects of a peer, one line for each, and also the messages. */
final class RecordingEffects implements Effects {

    final List<String> lines = new ArrayList<>();
    final List<Message> sent = new ArrayList<>();
    final List<LogRecord> appended = new ArrayList<>();
    long roleNumber;

    void clear() {
        lines.clear();
        sent.clear();
    }

    /** Returns the messages of a type since the last {@link #clear}. */
    <M extends Message> List<M> sent(Class<M> kind) {
        return sent.stream().filter(kind::isInstance).map(kind::cast).toList();
    }

    boolean has(String prefix) {
        return lines.stream().anyMatch(line -> line.startsWith(prefix));
    }

    @Override
    public void send(long connection, Message message) {
        lines.add("send " + connection + " " + message);
        sent.add(message);
    }

    @Override
    public void sendHistory(long connection, long epoch, long from, long to) {
        lines.add("history " + connection + " " + from + ".." + to);
    }

    @Override
    public void sendSnapshot(long connection, long epoch, LogPoint point) {
        lines.add("snapshot " + connection + " " + point);
    }

    @Override
    public void close(long connection, String reason) {
        lines.add("close " + connection + " " + reason);
    }

    @Override
    public void settle(long newRoleNumber) {
        roleNumber = newRoleNumber;
        lines.add("settle");
    }

    @Override
    public void append(long newRoleNumber, List<LogRecord> records) {
        roleNumber = newRoleNumber;
        appended.addAll(records);
        lines.add("append " + records);
    }

    @Override
    public void truncate(long newRoleNumber, long lastIndex) {
        roleNumber = newRoleNumber;
        lines.add("truncate " + lastIndex);
    }

    @Override
    public void installSnapshot(long newRoleNumber, LogPoint point) {
        roleNumber = newRoleNumber;
        lines.add("install " + point);
    }

    @Override
    public void persistPromise(long newRoleNumber, EpochPromise promise) {
        roleNumber = newRoleNumber;
        lines.add("promise " + promise.epoch());
    }

    @Override
    public void apply(long applied, long through) {
        lines.add("apply " + (applied + 1) + ".." + through);
    }

    @Override
    public void changeRefused(long ticket, String reason) {
        lines.add("refused " + reason);
    }

    @Override
    public void roundConfirmed(long ticket, long readIndex) {
        lines.add("confirmed " + ticket + " " + readIndex);
    }

    @Override
    public void roleChanged(RoleName role, Phase phase, long epoch, int leader) {
        lines.add(role + " " + phase);
    }

    @Override
    public void handedOver(int successor) {
        lines.add("handed over " + successor);
    }

    @Override
    public void halt(String reason) {
        lines.add("halt " + reason);
    }
}
