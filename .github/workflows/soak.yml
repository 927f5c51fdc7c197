name: Soak
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  shard:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        java: [17, 25]
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/verify
        with:
          java: ${{ matrix.java }}
          arguments: -Dsuite=soak -Dshard=${{ matrix.shard }}/4
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: soak-results-jdk${{ matrix.java }}-${{ matrix.shard }}
          path: soak-results
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: soak-failures-jdk${{ matrix.java }}-${{ matrix.shard }}
          path: |
            chaos-tests/target/chaos-report
            **/target/fuzz
            **/target/*-reports
  report:
    needs: shard
    if: ${{ !cancelled() }}
    runs-on: ubuntu-24.04
    timeout-minutes: 15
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
      - uses: actions/download-artifact@v6
        with:
          pattern: soak-results-jdk${{ matrix.java }}-*
          merge-multiple: true
          path: soak-results
      - name: Fail if a case has failed or is missing
        shell: bash
        run: deploy/bin/stanchion chaos report | tee chaos-tests/FAULTS.md "$GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: soak-report-jdk${{ matrix.java }}
          path: chaos-tests/FAULTS.md
