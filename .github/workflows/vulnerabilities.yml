name: Vulnerabilities

on:
  pull_request:
    paths: ["**/pom.xml"]
  schedule:
    - cron: "43 3 * * 1"
  workflow_call:

permissions:
  contents: read

jobs:
  scan:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - name: List the libraries of the jar
        run: ./mvnw -B -ntp -pl agent/cli -am cyclonedx:makeBom
      - name: Look them up in the OSV database
        uses: google/osv-scanner-action/osv-scanner-action@v2.3.8
        with:
          scan-args: --lockfile=agent/cli/target/flip.cdx.json
