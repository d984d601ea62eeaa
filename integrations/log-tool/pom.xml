<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate-parent</artifactId>
    <version>0.1.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>quorate-tools</artifactId>

  <name>Quorate tools</name>
  <description>The command quorate-log, which checks and repairs the data directory of a member.</description>

  <dependencies>
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-backend-embedded</artifactId>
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
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- Otherwise the next build would start from the last shaded jar, and keep its outdated classes. -->
          <forceCreation>true</forceCreation>
          <archive>
            <manifest>
              <mainClass>io.quorate.embedded.log.LogTool</mainClass>
            </manifest>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <!-- Adds the engine's classes that read and write the log, so that the command needs no other jar. -->
        <artifactId>maven-shade-plugin</artifactId>
        <executions>
          <execution>
            <id>command</id>
            <goals>
              <goal>shade</goal>
            </goals>
            <phase>package</phase>
            <configuration>
              <createDependencyReducedPom>false</createDependencyReducedPom>
              <artifactSet>
                <includes>
                  <include>io.quorate:quorate-backend-embedded</include>
                  <include>io.quorate:quorate-recipes</include>
                </includes>
              </artifactSet>
              <filters>
                <filter>
                  <artifact>io.quorate:quorate-backend-embedded</artifact>
                  <includes>
                    <include>io/quorate/embedded/log/**</include>
                    <include>io/quorate/embedded/tree/**</include>
                    <include>io/quorate/embedded/zab/**</include>
                  </includes>
                  <excludes>
                    <exclude>io/quorate/embedded/log/package-info.class</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>io.quorate:quorate-recipes</artifact>
                  <excludes>
                    <exclude>module-info.class</exclude>
                    <exclude>META-INF/**</exclude>
                  </excludes>
                </filter>
              </filters>
            </configuration>
          </execution>
        </executions>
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
          <artifactId>quorate-recipe-tests</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.quorate</groupId>
          <artifactId>quorate-test-support</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
