package io.quorate.spring.internal.client;

import io.quorate.Quorate;
import io.quorate.spring.TransactionFence;
import javax.sql.DataSource;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Lazy;

/** Offers a {@link TransactionFence} for the application's data source. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(name = "org.springframework.jdbc.datasource.DataSourceUtils")
class FenceConfiguration {

    @Bean
    @Lazy
    @ConditionalOnSingleCandidate(DataSource.class)
    @ConditionalOnMissingBean
    TransactionFence quorateTransactionFence(Quorate quorate, DataSource dataSource) {
        return TransactionFence.automatic(quorate, dataSource);
    }
}
