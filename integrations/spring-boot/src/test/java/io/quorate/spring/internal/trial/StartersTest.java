package io.quorate.spring.internal.trial;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The class in question is this one, which lies below {@code io.quorate.spring}. */
final class StartersTest {

    @ParameterizedTest
    @CsvSource({
        "io.quorate.spring, org.mybatis,       false",
        "io.quorate.spring, io.quorate.spring, false",
        "'',                io.quorate.spring, false",
        "io.quorate.shop,   org.mybatis,       false",
        "io.quorate.shop,   io.quorate.spring, true",
        "io.quorate.spr,    io.quorate.spring, true",
        "com.example.shop,  org.mybatis,       true"
    })
    void classOutsideTheApplicationMayBeOfAStarter(String application, String autoConfiguration, boolean expected) {
        Starters starters = new Starters(List.of(application), List.of(autoConfiguration));

        assertThat(starters.mayOwn(StartersTest.class)).isEqualTo(expected);
    }
}
