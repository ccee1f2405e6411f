name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: "17 3 * * 1"

permissions:
  contents: read

concurrency:
  group: ${{ github.event_name }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    name: ${{ matrix.part == 'all' && 'test' || matrix.part }}
    runs-on: ubuntu-24.04
    timeout-minutes: 150
    strategy:
      fail-fast: false
      matrix:
        # A change gets --all. The weekly run has a job for each part of --long, so that none comes near the time limit.
        part: >-
          ${{ fromJSON(github.event_name != 'schedule' && '["all"]' ||
          '["extras", "model", "seeds", "fuzz", "coverage", "elections", "helper", "import", "twin", "guides", "service", "witness", "linger", "night", "packages", "ansible", "year", "kernel"]') }}
    steps:
      - uses: actions/checkout@v5
        with:
          persist-credentials: false
          # PackagesTest builds the previous release from the history.
          fetch-depth: 0
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-node@v6
        with:
          node-version: 26
      # bin/test gets the oldest and the newest Ansible from conda-forge.
      - uses: mamba-org/setup-micromamba@v2
        if: matrix.part == 'ansible'
      # The end-to-end tests need root, and root's flip refuses scripts that another user can change.
      - name: Copy the sources for root
        run: sudo cp -R . /srv/flip
      - name: Test
        run: sudo env "JAVA_HOME=$JAVA_HOME" "PATH=$PATH" /srv/flip/bin/test ${{ matrix.part != 'all' && '--long --size 6 ' || '--' }}${{ matrix.part }}
      - name: Keep the reports of tests and coverage
        if: ${{ !cancelled() }}
        uses: actions/upload-artifact@v5
        with:
          name: reports-${{ matrix.part }}
          path: |
            /srv/flip/**/target/surefire-reports
            /srv/flip/lab/target/site/jacoco-aggregate
