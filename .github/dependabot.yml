version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    commit-message:
      prefix: build
    groups:
      libraries:
        update-types: [minor, patch]
        # Each of these gets its own pull request. Ratis has a checklist in raft-sm/RATIS.md, and RocksDB writes the data directories.
        exclude-patterns: ["org.apache.ratis:*", "org.rocksdb:*"]
    ignore:
      # SLF4J stays at 1.7.36: log4j-slf4j-impl serves no later version, and embedding applications may have 1.7.
      - dependency-name: "org.slf4j:*"
      # The generated code of the NATS Streaming client does not run on Protobuf 4.
      - dependency-name: "com.google.protobuf:*"
        update-types: ["version-update:semver-major"]
      # The JUnit extension must work with JUnit 5.
      - dependency-name: "org.junit*"
        update-types: ["version-update:semver-major"]
      # Needs JDK 21.
      - dependency-name: com.google.errorprone:error_prone_core
        versions: ["[2.43,)"]
      # Does not run on Maven 3.8.
      - dependency-name: org.codehaus.mojo:flatten-maven-plugin
        versions: ["[1.9,)"]

  # Each example tests one major version of Spring Boot or Protobuf.
  - package-ecosystem: maven
    directories: ["/deploy/embedded/examples/*"]
    schedule:
      interval: monthly
    commit-message:
      prefix: embedded
    groups:
      examples:
        patterns: ["*"]
    allow:
      - dependency-name: "org.springframework.boot:*"
      - dependency-name: "com.google.protobuf:*"
    ignore:
      - dependency-name: "*"
        update-types: ["version-update:semver-major"]

  - package-ecosystem: github-actions
    directories: ["/", "/.github/actions/*"]
    schedule:
      interval: monthly
    commit-message:
      prefix: ci
    groups:
      actions:
        patterns: ["*"]
