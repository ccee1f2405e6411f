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
  - package-ecosystem: npm
    directory: /.ci/javascript
    schedule:
      interval: weekly
    ignore:
      # The checks must run on the Node 18 of Debian 12, and use the API of TypeScript 5.
      - dependency-name: "*"
        update-types: [version-update:semver-major]
  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: weekly
