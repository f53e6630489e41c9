# Publishes a release when you push a tag such as `release-0.1.0`. packaging/README.md explains the steps.
name: release
on:
  push:
    tags: ['release-*']
permissions: {}
concurrency: release
env:
  DOTNET_CLI_TELEMETRY_OPTOUT: 1
  DOTNET_NOLOGO: 1

jobs:
  version:
    runs-on: ubuntu-24.04
    permissions: { contents: read }
    steps:
      - uses: actions/checkout@v7
      - name: Compare the tag with the version
        run: |
          grep -qF "<Version>${GITHUB_REF_NAME#release-}</Version>" Directory.Build.props
          grep -qx "## ${GITHUB_REF_NAME#release-}" CHANGELOG.md

  test:
    needs: version
    uses: ./.github/workflows/test.yml
    permissions: { contents: read }
    with: { packages: true }

  binary:
    name: ${{ matrix.system }}
    runs-on: ${{ matrix.machine }}
    container: ${{ matrix.image }}
    permissions: { contents: read }
    strategy:
      matrix:
        include:
          # Older systems can't run what is linked on newer ones, so the image decides the oldest glibc.
          - { system: linux-x64, runtime: linux-x64, machine: ubuntu-24.04, image: "ubuntu:22.04" }
          - { system: linux-arm64, runtime: linux-arm64, machine: ubuntu-24.04-arm, image: "ubuntu:22.04" }
          - system: linux-musl-x64
            runtime: linux-musl-x64
            machine: ubuntu-24.04
            image: mcr.microsoft.com/dotnet/sdk:11.0-alpine
          - { system: macos-arm64, runtime: osx-arm64, machine: macos-15 }
          - { system: macos-x64, runtime: osx-x64, machine: macos-15-intel }
          - { system: windows-x64, runtime: win-x64, machine: windows-2025 }
    defaults:
      run: { shell: bash }
    steps:
      - name: Install the linker on Ubuntu
        if: ${{ startsWith(matrix.image, 'ubuntu') }}
        run: |
          apt-get update
          apt-get install -y --no-install-recommends binutils ca-certificates curl gcc git libc6-dev libicu70 zlib1g-dev
      - name: Install the linker on Alpine
        if: ${{ contains(matrix.image, 'alpine') }}
        shell: sh
        run: apk add --no-cache bash build-base clang git openssl zlib-dev
      - uses: actions/checkout@v7
      - uses: actions/setup-dotnet@v6
        if: ${{ !contains(matrix.image, 'alpine') }}
        with: { global-json-file: global.json }
      - name: Build the program
        env:
          RUNTIME: ${{ matrix.runtime }}
        run: |
          # The container belongs to another user than the clone.
          git config --global --add safe.directory "$PWD"
          if [[ $RUNTIME == win-* ]]; then
            name=consulgen.exe
            dotnet publish src/ConsulGen.Cli -p:Native=true -r "$RUNTIME" -v quiet
          else
            name=consulgen
            packaging/tool tool "$RUNTIME"
          fi
          mkdir binary
          cp "artifacts/native/publish/ConsulGen.Cli/release_$RUNTIME/$name" binary
      - name: Try the program
        run: |
          binary/consulgen --version
          binary/consulgen check
          # Each system has its own cryptography, and its own rules for replacing a file.
          binary/consulgen init trial/prod.yml
          binary/consulgen secrets trial/prod.yml -o trial/secrets --new-cluster
          binary/consulgen secrets trial/prod.yml -o trial/secrets --check
          grep -q 'BEGIN CERTIFICATE' trial/secrets/ca.pem
          sed 's/^gossip:/gosip:/' trial/prod.yml >trial/typo.yml
          grep -q '^gosip:' trial/typo.yml
          binary/consulgen lint --fix trial/typo.yml
          cmp trial/prod.yml trial/typo.yml
      - uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.system }}
          path: binary/
          if-no-files-found: error
      - uses: actions/upload-artifact@v7
        if: ${{ runner.os != 'Windows' }}
        with:
          name: tool-${{ matrix.system }}
          path: tool/
          if-no-files-found: error

  release:
    needs: [test, binary]
    runs-on: ubuntu-24.04
    permissions: { contents: write, packages: write, id-token: write, attestations: write }
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-dotnet@v6
        with: { global-json-file: global.json }
      - uses: actions/download-artifact@v8
        with: { path: binaries, pattern: '{linux,macos,windows}-*' }
      - uses: actions/download-artifact@v8
        with: { path: release, pattern: tool-*, merge-multiple: true }
      - name: Make the packages
        run: |
          sudo apt-get update -qq && sudo apt-get install -qq -y rpm zip
          chmod 755 binaries/*/consulgen
          CONSULGEN=$PWD/binaries/linux-x64/consulgen packaging/release binaries release
          packaging/tool release
          packaging/sums release
      - uses: actions/attest-build-provenance@v4
        with: { subject-checksums: release/SHA256SUMS }
      - uses: actions/attest-sbom@v4
        with:
          subject-checksums: release/SHA256SUMS
          sbom-path: packaging/consulgen.cdx.json
      - name: Publish the release
        env:
          GH_TOKEN: ${{ github.token }}
        run: |
          version=${GITHUB_REF_NAME#release-}
          packaging/pin "$version" "$GITHUB_SERVER_URL/$GITHUB_REPOSITORY/releases/download/v$version" \
            release/SHA256SUMS
          git config user.name 'github-actions[bot]'
          git config user.email '41898282+github-actions[bot]@users.noreply.github.com'
          git add packaging
          git commit --quiet -m "Use the programs of release $version"
          git tag "v$version"
          git push origin "v$version"
          awk -v heading="## $version" '/^## / { shown = $0 == heading; next } shown' CHANGELOG.md >notes.md
          gh release create "v$version" --verify-tag --title "ConsulGen $version" --notes-file notes.md release/*
      - name: Prepare the image
        id: image
        run: |
          mkdir -p image/amd64 image/arm64
          cp binaries/linux-x64/consulgen image/amd64
          cp binaries/linux-arm64/consulgen image/arm64
          # Names of images have no capital letters.
          echo "name=ghcr.io/${GITHUB_REPOSITORY,,}" >>"$GITHUB_OUTPUT"
          echo "version=${GITHUB_REF_NAME#release-}" >>"$GITHUB_OUTPUT"
      # The image for ARM runs apt-get.
      - run: sudo apt-get update && sudo apt-get install -y qemu-user-static
      - uses: docker/setup-buildx-action@v4
      - uses: docker/login-action@v4
        with:
          registry: ghcr.io
          username: ${{ github.actor }}
          password: ${{ github.token }}
      - uses: docker/build-push-action@v7
        id: push
        with:
          context: image
          file: packaging/Dockerfile
          platforms: linux/amd64,linux/arm64
          push: true
          tags: |
            ${{ steps.image.outputs.name }}:${{ steps.image.outputs.version }}
            ${{ steps.image.outputs.name }}:latest
      - uses: actions/attest-build-provenance@v4
        with:
          subject-name: ${{ steps.image.outputs.name }}
          subject-digest: ${{ steps.push.outputs.digest }}
          push-to-registry: true
