<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate-parent</artifactId>
    <version>0.1.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>quorate-testing-recipes</artifactId>

  <name>Quorate recipe tests</name>
  <description>The contracts of the recipes, which each backend runs, and most tests of the recipes on the model backend.</description>

  <properties>
    <unpublished>true</unpublished>
    <test.unsupported>real-time</test.unsupported>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-backend-kit</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-recipes-incubating</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>

    <!-- The suites are tests, so JUnit and its companions are ordinary dependencies here. -->
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-testing-support</artifactId>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <!-- The simulations of this tier compute for minutes, so they use both JIT compilers. -->
      <id>full</id>
      <activation>
        <property>
          <name>env.QUORATE_TIER</name>
          <value>full</value>
        </property>
      </activation>
      <properties>
        <test.jvm>-XX:+UseSerialGC</test.jvm>
      </properties>
    </profile>
    <profile>
      <id>mutate</id>
      <activation>
        <property>
          <name>mutate</name>
        </property>
      </activation>
      <dependencyManagement>
        <dependencies>
          <dependency>
            <!-- Both versions of Jackson share these. -->
            <groupId>com.fasterxml.jackson.core</groupId>
            <artifactId>jackson-annotations</artifactId>
            <version>2.23</version>
          </dependency>
        </dependencies>
      </dependencyManagement>
      <dependencies>
        <!-- PIT mutates only the modules that are direct dependencies. -->
        <dependency>
          <groupId>io.quorate</groupId>
          <artifactId>quorate-recipes</artifactId>
        </dependency>
        <!-- For the unit tests of the recipes, where these are optional. -->
        <dependency>
          <groupId>com.fasterxml.jackson.core</groupId>
          <artifactId>jackson-databind</artifactId>
          <version>${jackson2.version}</version>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>tools.jackson.core</groupId>
          <artifactId>jackson-databind</artifactId>
          <version>${jackson3.version}</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <configuration>
              <!-- The mutated classes and their unit tests are in the module of the recipes, the contracts are here. -->
              <crossModule>true</crossModule>
              <additionalClasspathElements>
                <element>${maven.multiModuleProjectDirectory}/recipes/target/test-classes</element>
                <element>${maven.multiModuleProjectDirectory}/recipes-incubating/target/test-classes</element>
              </additionalClasspathElements>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
