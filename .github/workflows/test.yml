# Runs all checks for pull requests and the main branch, and before a release.
name: test
on:
  pull_request:
  push:
    branches: [main]
  workflow_call:
    inputs:
      packages: { description: Also build and try the packages of a release., type: boolean, default: false }
permissions: {}
env:
  DOTNET_CLI_TELEMETRY_OPTOUT: 1
  DOTNET_NOLOGO: 1

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    permissions: { contents: read }
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-dotnet@v6
        with: { global-json-file: global.json }
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      # .ci/install installs ansible-lint and actionlint with it.
      - uses: mamba-org/setup-micromamba@v3
        with: { init-shell: none }
      - name: Download the Consul release that init recommends
        run: .ci/download-consul "$RUNNER_TEMP/consul" recommended
      - name: Run all checks
        run: |
          # Git refuses to read the clone of another user.
          sudo git config --system --add safe.directory "$PWD"
          sudo env "PATH=$PATH" "CONSUL_BIN_DIR=$RUNNER_TEMP/consul" .ci/run
      - name: Build and try the packages
        if: inputs.packages
        run: sudo env "PATH=$PATH" packaging/check artifacts/native/publish/ConsulGen.Cli/release_linux-x64/consulgen
      - name: Test the command line of the precompiled tool
        if: inputs.packages
        run: |
          tool=$PWD/artifacts/precompiled/publish/ConsulGen.Cli/release_linux-x64/consulgen
          sudo env "PATH=$PATH" .ci/check native_tests "$tool"

  readme:
    name: The README's commands on ${{ matrix.machine }}
    runs-on: ${{ matrix.machine }}
    timeout-minutes: 45
    permissions: { contents: read }
    strategy:
      fail-fast: false
      matrix:
        machine: [windows-2025, macos-15]
    steps:
      - uses: actions/checkout@v7
        with: { persist-credentials: false }
      - uses: actions/setup-dotnet@v6
        with: { global-json-file: global.json }
      - run: dotnet run --project src/ConsulGen.Cli -- build inventories/production.yml
      - name: Check that the bundle has the committed bytes
        run: git diff --exit-code
      - run: dotnet test
