name: Soak
on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:
permissions:
  contents: read
jobs:
  soak:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    strategy:
      fail-fast: false
      matrix:
        java: [17, 25]
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/verify
        with:
          java: ${{ matrix.java }}
          arguments: -Psoak
      - name: Inject the faults although an earlier test has failed
        if: failure() && hashFiles('chaos-tests/target/chaos-report/soak/report.md') == ''
        uses: ./.github/actions/verify
        with:
          java: ${{ matrix.java }}
          arguments: -Psoak -Dtest=none -Dit.test=ChaosIT
      - uses: actions/upload-artifact@v6
        if: always()
        with:
          name: soak-report-jdk${{ matrix.java }}
          path: |
            chaos-tests/target/chaos-report
            **/target/*-reports
