name: Kubernetes
on:
  push:
    branches: ["**"]
  pull_request:
permissions:
  contents: read
jobs:
  kind:
    runs-on: ubuntu-24.04 # has Docker, kind, kubectl, Helm and jq
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
          cache: maven
      - uses: actions/setup-go@v6
        with:
          go-version: stable
          cache: false
      - name: Build the image
        run: |
          mvn -B -ntp -DskipTests -Darchives=all package
          mkdir "$RUNNER_TEMP/archive"
          tar xzf deploy/target/stanchion-*-linux-x86_64.tar.gz --strip-components 1 -C "$RUNNER_TEMP/archive"
          docker build -t stanchion:test -f "$RUNNER_TEMP/archive/docker/Dockerfile" "$RUNNER_TEMP/archive"
      - name: Start Kubernetes, whose default storage class binds volumes at the first consumer
        run: |
          kind create cluster --wait 5m
          kind load docker-image stanchion:test
      - name: Install, scale, roll, back up and restore under load
        run: .ci/kubernetes stanchion:test
      - if: failure()
        run: kind export logs kind-logs
      - uses: actions/upload-artifact@v6
        if: failure()
        with:
          name: kind-logs
          path: kind-logs
