package io.quorate.embedded;

import io.quorate.embedded.internal.transport.tcp.TcpSettings;
import io.quorate.embedded.internal.zab.MemberChange;
import io.quorate.spi.kit.ViewText;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Carries out the text commands that other processes send to this member: describe the ensemble, and add or remove a
 * member. They come from an operator's {@link RemoteMember}, or from an observer that asks to join. The answer to a
 * change is the reason for its failure, or an empty string. Thread-safe.
 */
record MemberCommands(MemberOptions config, MemberMonitor monitor, EnsembleChanges changes)
        implements TcpSettings.Commands {

    /** Asks for the {@link ViewText} of the ensemble. */
    static final String DESCRIBE = "describe";

    /** Asks to add the caller as an observer, unless it is a member. */
    static final String JOIN = "join";

    static final Duration JOIN_TIMEOUT = Duration.ofSeconds(3);

    /** The words of a change: action, id, address, timeout, and perhaps an identity, which may contain spaces. */
    private static final int WORDS = 5;

    /**
     * Runs on a network thread, and blocks until the change is complete or its time is over.
     *
     * @param member the member whose credentials the caller has shown. Any member may ask for a description, but only a
     *     present or joining voter may ask for a change
     * @param caller describes the caller for the log
     */
    @Override
    public String perform(String command, int member, String caller) {
        try {
            if (command.equals(JOIN)) {
                return join(member, caller);
            } else if (command.equals(DESCRIBE) && (member == config.id() || isMember(member))) {
                return String.join("\n", ViewText.format(monitor.describe()));
            }
            // Check the caller's rights here. The leader sees the request as one of this member.
            Optional<String> refusal = monitor.known().members().whyMayNotChange(member);
            if (refusal.isPresent()) {
                changes.log()
                        .warn(
                                "member {} refused {}: that is not a {}",
                                config.id(),
                                caller,
                                isMember(member) ? "voter" : "member");
                return refusal.get();
            }
            // The operator's name and reason may follow, each on its own line.
            String[] lines = (command + "\n\n").split("\n", -1);
            change(changes.by(new MemberAudit.Operator(lines[1], lines[2])), lines[0].split(" ", WORDS), caller);
            return "";
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return "member " + config.id() + " stops";
        } catch (RuntimeException e) {
            return String.valueOf(e.getMessage());
        }
    }

    private boolean isMember(int id) {
        return monitor.known().members().members().containsKey(id);
    }

    /**
     * Adds the caller as an observer if the address pattern has an observer with its id (it is <i>invited</i>). Returns
     * the reason of a refusal, in which "it" is this member, or an empty string.
     */
    private String join(int member, String caller) throws InterruptedException {
        Optional<String> ban = monitor.known().members().whyBanned(member);
        if (!monitor.isServing()) {
            return "it has no leader";
        } else if (isMember(member)) {
            return "";
        } else if (ban.isPresent()) {
            // The leader would refuse it, too, but each repeated request would add lines to the log.
            return ban.get();
        } else if (!config.invited().containsKey(member)) {
            return "its settings do not let member " + member + " join: give all members the same addresses and voters";
        }
        changes.await(
                changes.join(member, config.pattern().orElseThrow(), caller), JOIN_TIMEOUT, "it is not recorded yet");
        return "";
    }

    private static void change(EnsembleChanges changes, String[] words, String caller) throws InterruptedException {
        if (words.length < WORDS - 1) {
            throw unknown(words[0]);
        }
        String identity = words.length == WORDS ? words[WORDS - 1] : "";
        int id = Integer.parseInt(words[1]);
        Duration timeout = Duration.ofMillis(Long.parseLong(words[3]));
        CompletableFuture<Void> change = switch (words[0]) {
            case "add" -> changes.add(MemberChange.Kind.ADD, id, words[2], identity, caller);
            case "observe" -> changes.add(MemberChange.Kind.OBSERVE, id, words[2], identity, caller);
            case "remove" -> changes.remove(id, caller);
            default -> throw unknown(words[0]);
        };
        changes.await(change, timeout, "the change of member " + id + " is not complete yet");
    }

    private static IllegalArgumentException unknown(String action) {
        return new IllegalArgumentException("this release does not know the command " + action);
    }
}
