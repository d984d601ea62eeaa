package io.quorate.config.internal.publishing;

import io.quorate.SessionId;
import io.quorate.config.ConfigPublisher.Status.Instance;
import io.quorate.config.internal.storage.ChangeUse;
import io.quorate.config.internal.storage.InstanceEntry.Reply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * The instances that use a change, called its witnesses. Only their health says something about it, so a canary is
 * chosen among them.
 *
 * @param all their sessions, in the order of their names
 * @param byPart the same sessions by the parts of the change that they use
 * @param unused the changed keys that none of them uses
 */
record Witnesses(List<SessionId> all, Map<Part, List<SessionId>> byPart, Set<String> unused) {

    static final Witnesses NONE = new Witnesses(List.of(), Map.of(), Set.of());

    /** A changed key, as the instances of one {@linkplain ChangeUse#kind kind} use it. */
    record Part(String key, ChangeUse.Kind kind) {}

    /** Collects the answers to a check. If no key has changed, each instance is as good as any other. */
    static Witnesses of(List<Reply> replies, Set<String> changed) {
        if (changed.isEmpty()) {
            return anyOf(replies.stream().map(Reply::instance).toList());
        }
        List<Reply> users = replies.stream()
                .filter(reply -> !reply.use().keys().isEmpty())
                .sorted(Comparator.comparing(reply -> reply.instance().owner()))
                .toList();
        Map<Part, List<SessionId>> byPart = new LinkedHashMap<>();
        Set<String> unused = new TreeSet<>(changed);
        for (Reply user : users) {
            for (String key : new TreeSet<>(user.use().keys())) {
                byPart.computeIfAbsent(new Part(key, user.use().kind()), any -> new ArrayList<>())
                        .add(user.instance().session());
                unused.remove(key);
            }
        }
        // A session may have several watchers.
        byPart.replaceAll((part, sessions) -> sessions.stream().distinct().toList());
        return new Witnesses(sessions(users.stream().map(Reply::instance).toList()), byPart, unused);
    }

    /** Counts each instance as a witness. */
    static Witnesses anyOf(List<Instance> instances) {
        return new Witnesses(sessions(instances), Map.of(), Set.of());
    }

    /** Returns the keys that have lost the witnesses of some kind since an earlier check. */
    List<String> lostSince(Witnesses earlier) {
        return earlier.byPart.keySet().stream()
                .filter(part -> !byPart.containsKey(part))
                .map(Part::key)
                .distinct()
                .toList();
    }

    private static List<SessionId> sessions(List<Instance> instances) {
        return instances.stream()
                .sorted(Comparator.comparing(Instance::owner))
                .map(Instance::session)
                .distinct()
                .toList();
    }
}
