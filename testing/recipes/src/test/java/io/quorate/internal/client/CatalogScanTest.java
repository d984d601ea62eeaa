package io.quorate.internal.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.Admin.Catalog;
import io.quorate.Admin.Kind;
import io.quorate.Key;
import io.quorate.Quorate;
import io.quorate.recipe.RecipeRoots;
import io.quorate.spi.testing.BackendFixture;
import io.quorate.spi.testing.ModelFixture;
import io.quorate.testing.RecipeContract;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A catalog of many names is complete, or says that it is not. */
final class CatalogScanTest extends RecipeContract {

    @Override
    public BackendFixture newFixture() {
        return new ModelFixture(1, Duration.ofMillis(3));
    }

    @Test
    void namesBeyondTheLimitAreMissing() {
        Quorate client = open("a");
        for (int i = 0; i < 150; i++) {
            await(client.atomicLong("customer-" + i + "/orders").addAndGetAsync(1));
        }
        await(client.atomicLong("total").addAndGetAsync(1));
        await(client.idGenerator("orders").nextAsync());

        Catalog all = scan(client, 301);
        assertThat(all.isComplete()).isTrue();
        assertThat(all.names(Kind.ATOMIC_LONG)).hasSize(151).contains("customer-149/orders", "total");

        Catalog part = scan(client, 300);
        assertThat(part.isComplete()).isFalse();
        assertThat(part.names(Kind.ATOMIC_LONG)).hasSize(150);
        assertThat(part.names(Kind.ID_GENERATOR)).containsExactly("orders");
        assertThat(part).asString().endsWith("incomplete");
    }

    private Catalog scan(Quorate client, int limit) {
        Map<Kind, List<Key>> roots = Map.of(
                Kind.ATOMIC_LONG, List.of(RecipeRoots.ATOMIC_LONGS), Kind.ID_GENERATOR, List.of(RecipeRoots.IDS));
        return await(new CatalogScan<>(session(client), roots, limit).run(Catalog::new));
    }
}
