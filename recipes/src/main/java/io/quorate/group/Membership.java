package io.quorate.group;

import static java.util.Objects.requireNonNull;

import io.quorate.Bytes;
import io.quorate.ForAuthors;
import io.quorate.Key;
import io.quorate.SessionClosedException;
import io.quorate.TooLargeException;
import io.quorate.Watcher;
import io.quorate.recipe.CachingWatcher;
import io.quorate.recipe.Projection;
import io.quorate.recipe.RecipeHandle;
import io.quorate.recipe.RecipeHost;
import io.quorate.recipe.RecipeKeys;
import io.quorate.recipe.RecipeRoots;
import io.quorate.recipe.RecipeState;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps this instance listed in a group until it is closed.
 *
 * <p>The state is {@link RecipeState#ACTIVE} while the instance is listed, and {@link RecipeState#JOINING} until then.
 * The instance joins again by itself whenever its session has expired or its entry was deleted. A lost connection does
 * not change the membership. An instance that restarts is a new member, beside the old one until that one's session
 * ends. Safe for use by many threads.
 */
public interface Membership extends RecipeHandle {

    /** The most bytes of data that a member can have. */
    int MAX_DATA_BYTES = 4096;

    /** Returns a builder for a membership in the group with the given name. */
    static Builder builder(String name) {
        return new Builder(name);
    }

    /**
     * Watches the members of a group, without being one.
     *
     * @throws SessionClosedException if the client is closed
     */
    static Watcher<GroupSnapshot> watch(RecipeHost host, String name) {
        Key group = RecipeKeys.ofQueue(host, RecipeRoots.GROUPS, name);
        return CachingWatcher.start(host, "group", name, group, projection(group));
    }

    /**
     * Returns a new projection to the members of a group, for a recipe that is built on one.
     *
     * @param group the {@linkplain io.quorate.recipe.RecipeKeys#ofQueue(RecipeHost, Key, String) key} of the group's
     *     name below its {@linkplain Builder#root root}
     */
    @ForAuthors
    static Projection<GroupSnapshot> projection(Key group) {
        return new GroupProjection(requireNonNull(group, "group"));
    }

    /**
     * Returns the {@linkplain GroupMember#joined() revision} that identifies this member; empty unless it is listed.
     */
    OptionalLong joined();

    /**
     * Replaces the data of this member, also if it is still about to join. Does not wait: watchers see the latest data
     * soon, and may miss data that was replaced at once.
     *
     * @throws TooLargeException if the data has more than {@value #MAX_DATA_BYTES} bytes
     * @throws SessionClosedException if the client is closed
     * @throws IllegalStateException if only the membership is closed
     */
    void update(Bytes data);

    /**
     * Returns a future that completes when the backend lists this member with its latest data. It fails if the
     * membership is closed before that. It may complete on an event loop, so dependent stages must not block.
     */
    @ForAuthors
    CompletableFuture<Void> whenWritten();

    /** Collects the settings of a membership. Reusable, but not safe for use by many threads. */
    final class Builder {

        private final String name;
        private Bytes data = Bytes.EMPTY;
        private Key root = RecipeRoots.GROUPS;

        private Builder(String name) {
            this.name = requireNonNull(name, "name");
        }

        /**
         * Sets what this member says about itself, such as its address; empty by default.
         *
         * @throws TooLargeException if the data has more than {@value Membership#MAX_DATA_BYTES} bytes
         */
        public Builder data(Bytes data) {
            this.data = MemberNote.checkData(name, data);
            return this;
        }

        /**
         * Sets the key above the group, for a recipe that is built on one; {@link RecipeRoots#GROUPS} by default. Watch
         * such a group with {@link Membership#projection}.
         */
        @ForAuthors
        public Builder root(Key root) {
            this.root = requireNonNull(root, "root");
            return this;
        }

        /**
         * Begins to join the group, and returns without waiting.
         *
         * @throws SessionClosedException if the client is closed
         */
        public Membership start(RecipeHost host) {
            return TicketMembership.start(host, root, name, data);
        }
    }
}
