package io.quorate.config;

import io.quorate.Key;
import io.quorate.recipe.RecipeKeys;

/**
 * The keys of a configuration in the backend.
 *
 * @param root the subtree that watchers read
 * @param history one entry for each publication that is kept
 * @param archive the contents of publications that do not fit into one entry
 * @param staging one session-owned entry for each large publish in progress
 * @param status one session-owned entry for each watcher, and one for each of its answers to a check
 * @param candidates the session-owned entries of the configurations that publishers ask the instances to check
 */
record ConfigKeys(Key root, Key history, Key archive, Key staging, Key status, Key candidates) {

    /** Where the instances of all configurations publish what they run. */
    static final Key STATUSES = Key.of("/config-status");

    /**
     * Returns the keys of the configuration of a name.
     *
     * @throws io.quorate.InvalidKeyException if the name breaks the grammar of keys
     */
    static ConfigKeys of(String name) {
        return new ConfigKeys(
                RecipeKeys.of(ConfigPublisher.ROOT, name),
                RecipeKeys.of(Key.of("/config-history"), name),
                RecipeKeys.of(Key.of("/config-archive"), name),
                RecipeKeys.of(Key.of("/config-staging"), name),
                RecipeKeys.of(STATUSES, name),
                RecipeKeys.of(Key.of("/config-candidates"), name));
    }
}
