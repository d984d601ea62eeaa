<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate-parent</artifactId>
    <version>0.1.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>quorate-spring-integration</artifactId>

  <name>Quorate for Spring Integration</name>
  <description>A lock registry and a leader initiator for Spring Integration, on Quorate.</description>

  <properties>
    <maven.compiler.parameters>true</maven.compiler.parameters>
    <spring.integration.version>7.2.1</spring.integration.version>
    <!-- The oldest version that works. Some tests run on it as well. -->
    <spring.integration.oldest>6.5.0</spring.integration.oldest>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-recipes</artifactId>
    </dependency>
    <dependency>
      <!-- The application brings it, and decides on the version. -->
      <groupId>org.springframework.integration</groupId>
      <artifactId>spring-integration-core</artifactId>
      <version>${spring.integration.version}</version>
      <scope>provided</scope>
    </dependency>

    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <forkCount>1</forkCount>
        </configuration>
        <executions>
          <execution>
            <id>oldest-version</id>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <skipTests>${test.oneVersion}</skipTests>
              <test>QuorateLockRegistryTest,QuorateLeaderInitiatorTest</test>
              <reportNameSuffix>${spring.integration.oldest}</reportNameSuffix>
              <classpathDependencyExcludes>
                <exclude>org.springframework.integration:*</exclude>
                <exclude>org.springframework:*</exclude>
                <exclude>io.micrometer:*</exclude>
                <exclude>io.projectreactor:*</exclude>
              </classpathDependencyExcludes>
              <additionalClasspathDependencies>
                <dependency>
                  <groupId>org.springframework.integration</groupId>
                  <artifactId>spring-integration-core</artifactId>
                  <version>${spring.integration.oldest}</version>
                </dependency>
              </additionalClasspathDependencies>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <!-- No descriptor: Spring has none either, and the compiler warns of modules without one. -->
              <Automatic-Module-Name>io.quorate.spring.integration</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- With -Dmaven.test.skip, Maven does not build the modules that only the tests need. -->
      <id>tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>io.quorate</groupId>
          <artifactId>quorate-testing-junit</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.quorate</groupId>
          <artifactId>quorate-testing-recipes</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.quorate</groupId>
          <artifactId>quorate-testing-support</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
