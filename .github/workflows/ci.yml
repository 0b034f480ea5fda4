name: CI

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: true

jobs:
  test:
    name: JDK ${{ matrix.jdk }}
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        include:
          # The fault tests need root for network namespaces and loop devices.
          - jdk: 17
            command: sudo -E env "PATH=$PATH" .ci/run
          - jdk: 25
            command: mvn -B verify -Pthorough
    steps:
      - uses: actions/checkout@v4
        with:
          # The step api builds the earlier release from the history.
          fetch-depth: 0
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: ${{ matrix.jdk }}
      # The step lint installs its programs from conda-forge.
      - uses: mamba-org/setup-micromamba@v2
      - run: ${{ matrix.command }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: test-reports-jdk-${{ matrix.jdk }}
          path: "**/target/surefire-reports"
