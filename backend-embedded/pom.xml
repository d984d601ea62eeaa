<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate-parent</artifactId>
    <version>0.1.0</version>
  </parent>

  <artifactId>quorate-backend-embedded</artifactId>

  <name>Quorate embedded backend</name>
  <description>A self-contained ZAB quorum engine: one, three or five members in one JVM or across several.</description>

  <properties>
    <!-- ZooKeeper's classes have annotations that its jar does not bring. -->
    <lint>all,-classfile</lint>
    <test.parallel>true</test.parallel>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-recipes</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>

    <dependency>
      <groupId>org.awaitility</groupId>
      <artifactId>awaitility</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.zookeeper</groupId>
      <artifactId>zookeeper</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <!-- Some of these tests calculate all the time, and some wait for timeouts in real time. -->
          <forkCount>2</forkCount>
          <!-- Simulations and processes come first that way, which take longest. -->
          <runOrder>reversealphabetical</runOrder>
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
          <artifactId>quorate-backup</artifactId>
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
    <profile>
      <!-- Fuzzes everything that reads bytes from a connection, a disk or a file, each for a minute:
           mvn -Pfuzz -pl backend-embedded -am process-test-classes   ("-Dfuzz.seconds=10" for a shorter time,
           "-Dfuzz.targets=FRAMES,RECORD" for some of the targets).
           What reached new code is added to src/test/resources/fuzz, which CorpusTest replays, unless you
           set "-Dfuzz.keep=false". No other build needs Jazzer. -->
      <id>fuzz</id>
      <properties>
        <fuzz.seconds>60</fuzz.seconds>
        <fuzz.targets>,</fuzz.targets>
        <fuzz.keep>true</fuzz.keep>
        <exec.skip>false</exec.skip>
      </properties>
      <dependencies>
        <dependency>
          <groupId>com.code-intelligence</groupId>
          <artifactId>jazzer</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>exec-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>fuzz</id>
                <goals>
                  <goal>exec</goal>
                </goals>
                <phase>process-test-classes</phase>
                <configuration>
                  <executable>java</executable>
                  <classpathScope>test</classpathScope>
                  <arguments>
                    <argument>-classpath</argument>
                    <classpath></classpath>
                    <argument>-Dfuzz.keep=${fuzz.keep}</argument>
                    <argument>io.quorate.embedded.fuzz.Fuzzing</argument>
                    <argument>${fuzz.seconds}</argument>
                    <argument>${fuzz.targets}</argument>
                  </arguments>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <id>mutate</id>
      <activation>
        <property>
          <name>mutate</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
