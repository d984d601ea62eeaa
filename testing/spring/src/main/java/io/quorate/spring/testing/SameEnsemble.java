package io.quorate.spring.testing;

import io.quorate.embedded.EmbeddedEnsemble;
import io.quorate.embedded.testing.TestEnsemble;
import io.quorate.spi.Backend;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.support.GenericApplicationContext;

/**
 * Connects a further application context to the quorum of a test, as another instance of the application:
 *
 * <pre>{@code
 * new SpringApplicationBuilder(Shop.class).initializers(new SameEnsemble(context)).run("--server.port=0")
 * }</pre>
 */
public final class SameEnsemble implements ApplicationContextInitializer<GenericApplicationContext> {

    private final EmbeddedEnsemble ensemble;

    /** Creates an initializer for the quorum of a test's context, which has {@link AutoConfigureQuorate}. */
    public SameEnsemble(ApplicationContext first) {
        this.ensemble = first.getBean(TestEnsemble.class).ensemble();
    }

    @Override
    public void initialize(GenericApplicationContext context) {
        context.registerBean("quorateBackend", Backend.class, ensemble::backend);
    }
}
