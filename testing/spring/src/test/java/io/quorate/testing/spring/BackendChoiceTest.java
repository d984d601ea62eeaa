package io.quorate.testing.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.Quorate;
import io.quorate.spi.Backend;
import io.quorate.support.Gate;
import io.quorate.support.postgres.PostgresServer;
import java.util.Map;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.MapPropertySource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

@Gate
final class BackendChoiceTest {

    private static final PostgresServer SERVER = PostgresServer.start();

    @AfterAll
    static void stopServer() {
        SERVER.close();
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # data source, source of the property, property, value, backend
            postgres, file,                    other,                   any,                        postgres
            h2,       file,                    other,                   any,                        memory
            none,     file,                    quorate.uri,             postgresql://127.0.0.2/a,   memory
            h2,       systemEnvironment,       quorate.uri,             postgresql://127.0.0.2/a,   memory
            postgres, file,                    quorate.uri,             zookeeper://127.0.0.2,      memory
            postgres, file,                    quorate.member.id,       1,                          memory
            postgres, file,                    quorate.uri,             SERVER,                     postgres
            postgres, file,                    quorate.uri,             postgresql://127.0.0.2/a,   refused
            postgres, systemEnvironment,       quorate.uri,             zookeeper://127.0.0.2,      refused
            postgres, Inlined Test Properties, quorate.uri,             embedded:,                  memory
            postgres, Inlined Test Properties, quorate.uri,             '',                         postgres
            none,     Dynamic Test Properties, quorate.uri,             SERVER,                     postgres
            url,      file,                    spring.datasource.url,   jdbc:postgresql://x.test/a, refused
            url,      systemEnvironment,       spring.datasource.url,   jdbc:postgresql://x.test/a, refused
            postgres, file,                    spring.datasource.url,   jdbc:postgresql://x.test/a, postgres
            """)
    void testUsesOnlyItsOwnPostgres(String dataSource, String source, String property, String value, String backend)
            throws InterruptedException {
        try (GenericApplicationContext context = new GenericApplicationContext()) {
            context.getEnvironment()
                    .getPropertySources()
                    .addFirst(new MapPropertySource(source, Map.of(property, value.replace("SERVER", SERVER.uri()))));
            if (!dataSource.equals("none")) {
                context.registerBean(DataSource.class, () -> switch (dataSource) {
                    case "postgres" -> SERVER.dataSource();
                    case "h2" -> new DriverManagerDataSource("jdbc:h2:mem:shop");
                    default -> new DriverManagerDataSource(value);
                });
            }
            context.registerBean(BackendOfContext.AfterMigrations.class);
            context.registerBean(TestBackend.BEAN, TestBackend.class, () -> TestBackend.choose(context));
            TestBackend.register(context, () -> context.getBean(TestBackend.class), TestBackend.BEAN);
            if (backend.equals("refused")) {
                assertThatThrownBy(context::refresh).hasStackTraceContaining("may be that of production");
                return;
            }
            context.refresh();
            try (Quorate quorate = Quorate.open(context.getBean(Backend.class))) {
                assertThat(quorate.context().backendAddress())
                        .contains(backend.equals("memory") ? "embedded:" : "postgresql:");
                assertThat(quorate.atomicLong("visits").addAndGet(1)).isOne();
            }
        }
        if (backend.equals("postgres")) {
            assertThat(SERVER.query("select count(*) from quorate.keys where key like '/test-%'"))
                    .isEqualTo("0");
        }
    }
}
