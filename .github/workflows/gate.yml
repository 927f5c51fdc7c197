name: Gate
on:
  push:
    branches: ["**"]
  pull_request:
permissions:
  contents: read
jobs:
  gate:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        java: [17, 25]
    steps:
      - uses: actions/checkout@v5
      - uses: ./.github/actions/verify
        with:
          java: ${{ matrix.java }}
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: gate-report-jdk${{ matrix.java }}
          path: |
            chaos-tests/target/chaos-report
            **/target/*-reports
