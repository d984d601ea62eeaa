package io.quorate.inspector;

import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.breaker.BreakerSnapshot;
import io.quorate.internal.SimilarNames;
import io.quorate.recipe.RecipeKeys;
import io.quorate.recipe.RecipeRoots;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Lists the breakers that are open or have an override. A closed breaker reports nothing, not even its name. */
final class BreakerSection extends Section<BreakerSnapshot> {

    private static final BreakerSnapshot UNLISTED = new BreakerSnapshot(Optional.empty(), Optional.empty(), List.of());

    private static final int MAX_SIMILAR = 3;

    private final Quorate quorate;
    private final OnDemandWatch<BreakerSnapshot> breakers;

    BreakerSection(Quorate quorate, StateCache stateCache) {
        super(stateCache.breakers);
        this.quorate = quorate;
        this.breakers = stateCache.breakers;
    }

    @Override
    Map<String, BreakerSnapshot> all() {
        return breakers.all();
    }

    /** Finds each name, so that an operator can override a closed breaker. */
    @Override
    Optional<BreakerSnapshot> find(Map<String, BreakerSnapshot> all, String name) {
        return Optional.of(all.getOrDefault(listedName(name), UNLISTED));
    }

    /** Returns the name under which a breaker is listed. It has no leading slash, and is abbreviated if it is long. */
    private String listedName(String name) {
        Key root = RecipeRoots.BREAKER_REPORTS;
        return RecipeKeys.nameOf(root, RecipeKeys.ofAnyName(quorate.context(), root, name))
                .orElse(name);
    }

    /** Returns why an override of this name may have no effect; empty if an instance is known to use the name. */
    Optional<String> doubt(String name) {
        if (!all().getOrDefault(listedName(name), UNLISTED).openInstances().isEmpty()) {
            return Optional.empty();
        }
        List<String> similar = similarTo(name);
        return Optional.of("no instance is known to use that name."
                + (similar.isEmpty() ? "" : " Did you mean “" + String.join("” or “", similar) + "”?"));
    }

    private List<String> similarTo(String name) {
        String listed = listedName(name);
        return all().keySet().stream()
                .filter(other -> !other.equals(listed) && SimilarNames.resembles(listed, other))
                .sorted(Comparator.comparing(other -> !other.equalsIgnoreCase(listed)))
                .limit(MAX_SIMILAR)
                .toList();
    }

    @Override
    void summary(Map<String, Object> answer) {
        int atLimit = BreakerSnapshot.instancesAtLimit(all().values()).size();
        answer.put("instancesAtLimit", atLimit);
        answer.put("maxReported", BreakerSnapshot.MAX_REPORTED);
    }

    @Override
    Optional<String> problem(BreakerSnapshot breaker) {
        return breaker.overrideAt(Instant.now())
                .map(override -> "overridden: " + override.reason())
                .or(() -> breaker.openInstances().stream().findFirst().map(instance -> instance + " rejects calls"));
    }

    @Override
    void row(BreakerSnapshot breaker, Map<String, Object> row) {
        row.put("open", breaker.openInstances().size());
        row.put("similar", breaker.openInstances().isEmpty() ? similarTo(String.valueOf(row.get("name"))) : List.of());
        breaker.overrideAt(Instant.now())
                .ifPresent(override -> row.put(
                        "override",
                        Map.of(
                                "mode", override.mode().name(),
                                "reason", override.reason(),
                                "until", breaker.overrideEndsAt().orElseThrow().toEpochMilli())));
    }

    @Override
    void details(String name, BreakerSnapshot breaker, Map<String, Object> item) {
        item.put("instances", breaker.openInstances().stream().limit(MOST).toList());
        item.put("seen", SeenState.ofOverride(breaker));
    }
}
