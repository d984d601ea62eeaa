package io.quorate.spring.internal.imports;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.config.ConfigUpdate;
import java.net.InetAddress;
import java.net.MalformedURLException;
import java.net.URI;
import java.net.URL;
import java.net.URLConnection;
import java.net.URLStreamHandler;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConfigurationPropertiesBinding;
import org.springframework.context.annotation.Bean;
import org.springframework.core.convert.converter.Converter;

/** Comparing two {@link URL}s asks the name server, so a publish must not do that. */
final class UrlPropertyTest extends ImportFixture {

    private static final CountingUrls URLS = new CountingUrls();

    /** Creates URLs that count the lookups of their hosts, and never make one. */
    static final class CountingUrls extends URLStreamHandler implements Converter<String, URL> {
        final AtomicInteger lookups = new AtomicInteger();

        @Override
        public URL convert(String host) {
            try {
                return URL.of(URI.create("http://" + host + ":80/"), this);
            } catch (MalformedURLException e) {
                throw new IllegalArgumentException(e);
            }
        }

        @Override
        protected synchronized @Nullable InetAddress getHostAddress(URL url) {
            lookups.incrementAndGet();
            return null;
        }

        @Override
        protected URLConnection openConnection(URL url) {
            throw new UnsupportedOperationException();
        }
    }

    static class Links {
        Map<String, URL> named = new HashMap<>();
        List<URL> mirrors = new ArrayList<>();
        URL home = URLS.convert("default");

        void setHome(URL home) {
            this.home = home;
        }

        void setMirrors(List<URL> mirrors) {
            this.mirrors = mirrors;
        }

        void setNamed(Map<String, URL> named) {
            this.named = named;
        }
    }

    static class Shop {
        @Bean
        @ConfigurationPropertiesBinding
        static CountingUrls urls() {
            return URLS;
        }

        @Bean
        @ConfigurationProperties("shop")
        Links links() {
            return new Links();
        }
    }

    @Test
    void publishLooksUpNoHost() throws InterruptedException {
        URLS.lookups.set(0);
        prices.publish(set("home", "a").set("mirrors[0]", "a").set("named.first", "a"));
        Links links = start(Shop.class, "quorate:prices?prefix=shop").getBean(Links.class);

        apply(set("home", "b").set("mirrors[0]", "b").set("named.first", "b"));
        assertThat(links.home.getHost()).isEqualTo("b");
        apply(ConfigUpdate.create().remove("home"));

        assertThat(links.home.getHost()).isEqualTo("default");
        assertThat(URLS.lookups).hasValue(0);
    }
}
