package io.quorate.text;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import io.quorate.recipes.testing.RecipeModules;
import io.quorate.support.Gate;
import io.quorate.text.testing.PublicTextContract;
import java.lang.reflect.Modifier;
import java.util.stream.Stream;

@Gate
final class IncubatingTextTest implements PublicTextContract {

    @Override
    public Stream<Class<?>> exportedTypes() {
        return new ClassFileImporter()
                .importUrl(RecipeModules.incubating()).stream()
                        .filter(type -> !type.getPackageName().endsWith(".internal"))
                        .<Class<?>>map(JavaClass::reflect)
                        .filter(IncubatingTextTest::isPublic);
    }

    private static boolean isPublic(Class<?> type) {
        Class<?> outer = type.getEnclosingClass();
        return Modifier.isPublic(type.getModifiers()) && (outer == null || isPublic(outer));
    }
}
