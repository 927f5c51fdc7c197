name: Tests
on:
  push:
    branches: ["**"]
  pull_request:
permissions:
  contents: read
jobs:
  suite:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    strategy:
      fail-fast: false
      matrix:
        suite: [gate, embedding, failover, jetstream, links, modes, operations, packaging, recovery, reference, resources, security, simulation, streaming, upgrade]
        java: [17, 25]
    steps:
      - uses: actions/checkout@v5
        with:
          fetch-depth: 0 # the suite "upgrade" builds an older commit
      - uses: ./.github/actions/verify
        with:
          java: ${{ matrix.java }}
          arguments: -Dsuite=${{ matrix.suite }}
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: ${{ matrix.suite }}-report-jdk${{ matrix.java }}
          path: |
            chaos-tests/target/chaos-report
            **/target/*-reports

  lint:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        java: [17, 25]
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
          cache: maven
      - run: mvn -B -ntp -Plint test-compile

  release-rehearsal:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: .ci/release rehearse -DskipTests

  windows-archive:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - run: mvn -B -ntp -DskipTests -Darchives=all package
      - uses: actions/upload-artifact@v6
        with:
          name: windows-archive
          path: deploy/target/stanchion-*.zip
          if-no-files-found: error

  windows:
    needs: windows-archive
    runs-on: windows-2025
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        java: [17, 25]
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: ${{ matrix.java }}
      - uses: actions/download-artifact@v7
        with:
          name: windows-archive
      - name: Try the archive, as a cluster and as a service
        shell: pwsh
        run: .ci/windows.ps1 (Get-Item stanchion-*.zip)
