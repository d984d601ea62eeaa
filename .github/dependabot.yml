# Proposes updates in a few grouped pull requests. docs/maintainers/decisions.md says which versions are old on purpose.
version: 2

updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    groups:
      patch-releases:
        update-types: [patch]
      minor-releases:
        update-types: [minor]
      security-fixes:
        applies-to: security-updates
        patterns: ['*']
    # These files name old clients and servers of ZooKeeper for tests, and the peers of the benchmarks.
    exclude-paths:
      - backend-remote/pom.xml
      - testing/system/pom.xml
      - benchmarks/pom.xml
    ignore:
      - dependency-name: '*'
        update-types: ['version-update:semver-major']
      # Dependabot cannot ignore a single property, and would also raise the oldest supported version (*.oldest) of
      # these libraries. Update their current versions by hand. The command bundles Micrometer.
      - dependency-name: 'org.springframework.boot:*'
      - dependency-name: 'org.springframework.cloud:*'
      - dependency-name: 'org.springframework.integration:*'
      - dependency-name: 'io.github.resilience4j:*'
      - dependency-name: 'io.micrometer:*'
      - dependency-name: 'net.javacrumbs.shedlock:*'
      # The JUnit extension compiles against the oldest supported API.
      - dependency-name: 'org.junit*'
      # ZooKeeper stays at 3.9, which uses Netty 4.1.
      - dependency-name: 'org.apache.zookeeper:*'
        update-types: ['version-update:semver-minor']
      - dependency-name: 'io.netty:*'
        update-types: ['version-update:semver-minor']

  - package-ecosystem: npm
    directory: /docs
    schedule:
      interval: monthly
    groups:
      site:
        patterns: ['*']

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ['*']
