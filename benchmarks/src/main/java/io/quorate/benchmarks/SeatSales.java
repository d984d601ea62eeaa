package io.quorate.benchmarks;

import com.zaxxer.hikari.HikariDataSource;
import io.quorate.spi.Backend;
import io.quorate.spring.Locked;
import io.quorate.spring.autoconfigure.QuorateAutoConfiguration;
import javax.sql.DataSource;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;

/** A Spring Boot application that sells each seat in a locked transaction. */
@EnableTransactionManagement
@ImportAutoConfiguration(QuorateAutoConfiguration.class)
class SeatSales {

    /** Starts an instance with a value of {@code quorate.fence}. Closing it leaves the backend open. */
    static ConfigurableApplicationContext start(Backend backend, String jdbcUrl, String fence) {
        return new SpringApplicationBuilder(SeatSales.class)
                .web(WebApplicationType.NONE)
                .bannerMode(Banner.Mode.OFF)
                .initializers(context -> context.getBeanFactory().registerSingleton("backend", backend))
                .run("--sales.url=" + jdbcUrl, "--quorate.fence=" + fence);
    }

    @Bean
    HikariDataSource dataSource(@Value("${sales.url}") String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        return pool;
    }

    @Bean
    JdbcTransactionManager transactionManager(DataSource source) {
        return new JdbcTransactionManager(source);
    }

    @Bean
    BoxOffice boxOffice(DataSource source) {
        JdbcTemplate jdbc = new JdbcTemplate(source);
        jdbc.execute("create table if not exists sales (seat bigint primary key)");
        return new BoxOffice(jdbc);
    }

    /** The user's code: one read and one write. */
    static class BoxOffice {
        private final JdbcTemplate jdbc;

        BoxOffice(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @Locked("halls/#{#p0}")
        @Transactional
        public void sell(int hall, long seat) {
            if (jdbc.queryForList("select 1 from sales where seat = ?", seat).isEmpty()) {
                jdbc.update("insert into sales values (?)", seat);
            }
        }
    }
}
