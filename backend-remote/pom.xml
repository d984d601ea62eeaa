<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.quorate</groupId>
    <artifactId>quorate-parent</artifactId>
    <version>0.1.0</version>
  </parent>

  <artifactId>quorate-backend-remote</artifactId>

  <name>Quorate ZooKeeper backend</name>
  <description>The Quorate backend for Apache ZooKeeper, through Curator Framework.</description>

  <properties>
    <!-- ZooKeeper's classes carry annotations of a library that they do not bring. -->
    <lint>all,-classfile</lint>
    <test.parallel>true</test.parallel>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.quorate</groupId>
      <artifactId>quorate-recipes</artifactId>
    </dependency>
    <dependency>
      <groupId>org.apache.curator</groupId>
      <artifactId>curator-framework</artifactId>
    </dependency>
    <!-- Curator brings older ones; named here, so that users of this module get these too. -->
    <dependency>
      <groupId>org.apache.zookeeper</groupId>
      <artifactId>zookeeper</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.guava</groupId>
      <artifactId>guava</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>

    <dependency>
      <groupId>org.apache.curator</groupId>
      <artifactId>curator-test</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.curator</groupId>
      <artifactId>curator-recipes</artifactId>
      <scope>test</scope>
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
          <!-- Most of the time these tests wait for ZooKeeper's client, which pauses at random before it comes back. -->
          <forkCount>3</forkCount>
          <!-- The longest class comes among the first that way. -->
          <runOrder>alphabetical</runOrder>
          <systemPropertyVariables>
            <!-- ZooKeeper reads it once, when the first test loads the class of its server. -->
            <zookeeper.enforceQuota>true</zookeeper.enforceQuota>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <!-- A descriptor is not possible: the ZooKeeper jars split packages. -->
              <Automatic-Module-Name>io.quorate.backend.remote</Automatic-Module-Name>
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
          <artifactId>quorate-recipe-tests</artifactId>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>io.quorate</groupId>
          <artifactId>quorate-test-support</artifactId>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-jar-plugin</artifactId>
            <executions>
              <execution>
                <!-- The tests in testing/system use the servers, the proxy and the fixture of this module's tests. -->
                <id>fixtures</id>
                <goals>
                  <goal>test-jar</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <!-- The oldest versions that the backend supports, for LibrariesTest and the profile below. -->
                <id>oldest-libraries</id>
                <phase>generate-test-resources</phase>
                <goals>
                  <goal>copy</goal>
                </goals>
                <configuration>
                  <artifactItems>
                    <artifactItem>
                      <groupId>org.apache.zookeeper</groupId>
                      <artifactId>zookeeper</artifactId>
                      <version>3.7.0</version>
                    </artifactItem>
                    <artifactItem>
                      <groupId>org.apache.zookeeper</groupId>
                      <artifactId>zookeeper-jute</artifactId>
                      <version>3.7.0</version>
                    </artifactItem>
                    <artifactItem>
                      <groupId>org.apache.curator</groupId>
                      <artifactId>curator-framework</artifactId>
                      <version>5.2.0</version>
                    </artifactItem>
                    <artifactItem>
                      <groupId>org.apache.curator</groupId>
                      <artifactId>curator-client</artifactId>
                      <version>5.2.0</version>
                    </artifactItem>
                    <artifactItem>
                      <groupId>com.google.guava</groupId>
                      <artifactId>guava</artifactId>
                      <version>20.0</version>
                    </artifactItem>
                  </artifactItems>
                  <outputDirectory>${project.build.directory}/oldest-libraries</outputDirectory>
                  <stripVersion>true</stripVersion>
                </configuration>
              </execution>
              <execution>
                <!-- The newest versions that it refuses. -->
                <id>refused-libraries</id>
                <phase>generate-test-resources</phase>
                <goals>
                  <goal>copy</goal>
                </goals>
                <configuration>
                  <artifactItems>
                    <artifactItem>
                      <groupId>org.apache.zookeeper</groupId>
                      <artifactId>zookeeper</artifactId>
                      <version>3.6.4</version>
                    </artifactItem>
                    <artifactItem>
                      <groupId>org.apache.curator</groupId>
                      <artifactId>curator-framework</artifactId>
                      <version>5.1.0</version>
                    </artifactItem>
                    <artifactItem>
                      <groupId>org.apache.curator</groupId>
                      <artifactId>curator-client</artifactId>
                      <version>5.1.0</version>
                    </artifactItem>
                    <artifactItem>
                      <groupId>com.google.guava</groupId>
                      <artifactId>guava</artifactId>
                      <version>19.0</version>
                    </artifactItem>
                  </artifactItems>
                  <outputDirectory>${project.build.directory}/refused-libraries</outputDirectory>
                  <stripVersion>true</stripVersion>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Runs the tests on the oldest libraries. The servers of the tests then have that version, too. -->
      <id>oldest-libraries</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <failIfNoSpecifiedTests>true</failIfNoSpecifiedTests>
              <reportNameSuffix>oldest-libraries</reportNameSuffix>
              <classpathDependencyExcludes>
                <exclude>org.apache.zookeeper:zookeeper</exclude>
                <exclude>org.apache.zookeeper:zookeeper-jute</exclude>
                <exclude>org.apache.curator:curator-framework</exclude>
                <exclude>org.apache.curator:curator-client</exclude>
                <exclude>com.google.guava:guava</exclude>
              </classpathDependencyExcludes>
              <additionalClasspathElements>
                <element>${project.build.directory}/oldest-libraries/zookeeper.jar</element>
                <element>${project.build.directory}/oldest-libraries/zookeeper-jute.jar</element>
                <element>${project.build.directory}/oldest-libraries/curator-framework.jar</element>
                <element>${project.build.directory}/oldest-libraries/curator-client.jar</element>
                <element>${project.build.directory}/oldest-libraries/guava.jar</element>
              </additionalClasspathElements>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
