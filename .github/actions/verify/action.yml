name: Verify
description: Installs the tools and runs .ci/run.
inputs:
  java:
    description: JDK version for the build and for the nodes
    required: true
  arguments:
    description: Further arguments for Maven
    default: ""
runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: ${{ inputs.java }}
        cache: maven
    - uses: actions/setup-go@v6
      with:
        go-version: stable
        cache: false
    - uses: actions/cache@v5
      with:
        path: ~/.cache/stanchion-tools
        key: tools-${{ runner.os }}-${{ runner.arch }}-${{ hashFiles('.ci/install') }}
    - name: Test as root, which fault injection needs
      shell: bash
      env:
        ARGUMENTS: ${{ inputs.arguments }}
      run: |
        # Docker's firewall rules would drop the packets on the bridge between the nodes.
        sudo iptables -P FORWARD ACCEPT
        sudo env "PATH=$PATH" "HOME=$HOME" "JAVA_HOME=$JAVA_HOME" .ci/run "-Dmaven.repo.local=$HOME/.m2/repository" $ARGUMENTS
    - name: Return the files to the runner's user
      if: always()
      shell: bash
      run: sudo chown -R "$USER" . ~/.m2 ~/.cache
