version: 2
updates:
  - package-ecosystem: maven
    directory: /
    schedule:
      interval: weekly
    ignore:
      # Later versions need a newer JDK than 17.
      - dependency-name: com.google.errorprone:error_prone_core
      - dependency-name: com.uber.nullaway:nullaway
      # flip stays on JUnit 5.
      - dependency-name: org.junit:junit-bom
        update-types: [version-update:semver-major]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
