name: Release
on:
  push:
    tags: ["v*"]
permissions:
  contents: read
jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v5
      - name: Check that the tag names the version of the project
        run: grep -x "  <version>${GITHUB_REF_NAME#v}</version>" pom.xml
      - uses: ./.github/actions/verify
        with:
          java: 17
      - name: Pack and try the archives of all platforms
        uses: ./.github/actions/verify
        with:
          java: 17
          arguments: -Dsuite=packaging
      - name: Put the add-on beside the other archives
        run: cp chaos-tests/target/stanchion-*.tar.gz* deploy/target
      - uses: actions/upload-artifact@v6
        with:
          name: archives
          path: |
            deploy/target/stanchion-*.tar.gz*
            deploy/target/stanchion-*.zip*
          if-no-files-found: error

  # On native runners, because building the image starts a cluster ("stanchion prepare").
  image:
    needs: build
    strategy:
      matrix:
        include:
          - { arch: x86_64, runner: ubuntu-24.04 }
          - { arch: aarch64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 20
    permissions:
      packages: write
    env:
      ARCH: ${{ matrix.arch }}
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: archives
      - name: Build, try and push the image
        run: |
          version=${GITHUB_REF_NAME#v}
          image=ghcr.io/${GITHUB_REPOSITORY,,}:$version-$ARCH
          tar xzf "stanchion-$version-linux-$ARCH.tar.gz"
          docker build -t "$image" -f "stanchion-$version/docker/Dockerfile" "stanchion-$version"
          docker run --rm "$image" version
          docker login ghcr.io -u "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker push "$image"

  publish:
    needs: image
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    permissions:
      contents: write
      packages: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/download-artifact@v7
        with:
          name: archives
      - name: Publish the multi-platform image and the archives
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}
          docker login ghcr.io -u "$GITHUB_ACTOR" --password-stdin <<<"$GH_TOKEN"
          docker buildx imagetools create -t "$image" "$image-x86_64" "$image-aarch64"
          gh release create "$GITHUB_REF_NAME" --repo "$GITHUB_REPOSITORY" --verify-tag --notes "See CHANGELOG.md. Image: $image" stanchion-*
