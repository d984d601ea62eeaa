package io.quorate.spring.internal.imports;

import static org.assertj.core.api.Assertions.assertThat;

import com.ulisesbocchio.jasyptspringbootstarter.JasyptSpringBootAutoConfiguration;
import java.util.List;
import org.jasypt.encryption.StringEncryptor;
import org.jasypt.encryption.pbe.StandardPBEStringEncryptor;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** Jasypt wraps all property sources, and decrypts their values. */
final class JasyptImportTest extends ImportFixture {

    @ConfigurationProperties("shop")
    static class Limits {
        private volatile int limit;

        void setLimit(int limit) {
            this.limit = limit;
        }
    }

    @Configuration(proxyBeanMethods = false)
    @Import(JasyptSpringBootAutoConfiguration.class)
    @EnableConfigurationProperties(Limits.class)
    static class Shop {
        @Value("${shop.url:}")
        String url = "";

        @Bean
        static StringEncryptor jasyptStringEncryptor() {
            return encryptor();
        }
    }

    @Test
    void importWorksAndIsCheckedWithEncryptedValues() throws InterruptedException {
        prices.publish(set("limit", "5").set("url", "db://${shop.pin}@host").set("pin", encrypt("1234")));
        ApplicationContext shop = start(Shop.class, "quorate:prices?prefix=shop");
        assertThat(shop.getBean(Limits.class).limit).isEqualTo(5);
        assertThat(shop.getBean(Shop.class).url).isEqualTo("db://1234@host");

        assertRefused(set("limit", "abc"), "shop.limit: the value is not a valid int");
        assertRefused(set("limit", encrypt("abc")), "shop.limit: the value is not a valid int");
        assertRefused(set("limit", "ENC(damaged)"), "cannot decrypt the value");
        assertRefused(set("url", encrypt("#{1}")), "Spring would run it as code");
        assertRefused(set("url", encrypt(encrypt("#{1}"))), "encrypted twice");

        // Jasypt wraps the sources again after each change.
        for (int limit : List.of(6, 7)) {
            assertThat(apply(set("limit", encrypt(String.valueOf(limit)))).restartKeys())
                    .isEmpty();
            assertThat(shop.getBean(Limits.class).limit).isEqualTo(limit);
        }
    }

    private static String encrypt(String value) {
        return "ENC(" + encryptor().encrypt(value) + ")";
    }

    private static StringEncryptor encryptor() {
        StandardPBEStringEncryptor encryptor = new StandardPBEStringEncryptor();
        encryptor.setPassword("master");
        return encryptor;
    }
}
