version: 2
updates:
  - package-ecosystem: maven
    # Kafka's runtime is not a module of the default build.
    directories: [/, /ops/kafka/runtime]
    schedule:
      interval: monthly
    groups:
      compatible:
        update-types: [minor, patch]
    # The POMs give the reason beside each of these versions.
    ignore:
      - dependency-name: "io.synod:*"
      # Update Aeron, Agrona and SBE together, by hand. SynodCodecs.cmake also names the last two.
      - dependency-name: "io.aeron:*"
      - dependency-name: "org.agrona:agrona"
      - dependency-name: "uk.co.real-logic:sbe-tool"
      - dependency-name: "net.openhft:affinity"
      - dependency-name: "org.apache.logging.log4j:*"
      - dependency-name: "com.google.errorprone:error_prone_core"
      - dependency-name: "com.networknt:json-schema-validator"
        update-types: ["version-update:semver-major"]
      - dependency-name: "org.quickfixj:*"
        update-types: ["version-update:semver-major"]
      # Later minor versions of these plugins need Maven 3.9.
      - dependency-name: "org.apache.maven.plugins:maven-enforcer-plugin"
        versions: ["[3.8,)"]
      - dependency-name: "org.apache.maven.plugins:maven-source-plugin"
        versions: ["[3.5,)"]
      - dependency-name: "org.apache.maven.plugins:maven-surefire-plugin"
        versions: ["[3.7,)"]
      - dependency-name: "org.codehaus.mojo:build-helper-maven-plugin"
        versions: ["[3.7,)"]
      - dependency-name: "org.codehaus.mojo:exec-maven-plugin"
        versions: ["[3.7,)"]
      - dependency-name: "org.codehaus.mojo:flatten-maven-plugin"
        versions: ["[1.9,)"]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns: ["*"]
