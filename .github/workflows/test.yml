# Runs all checks for pull requests and the main branch, and before a release.
name: test
on:
  pull_request:
  push:
    branches: [main]
  workflow_call:
    inputs:
      labs: { description: Also run all lab scenarios and live tests., type: boolean, default: false }
      packages: { description: Also build and try the packages of a release., type: boolean, default: false }
permissions: {}
env:
  DOTNET_CLI_TELEMETRY_OPTOUT: 1
  DOTNET_NOLOGO: 1

jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: ${{ inputs.labs && 360 || 60 }}
    permissions: { contents: read }
    steps:
      - uses: actions/checkout@v4
        with: { persist-credentials: false }
      - uses: actions/setup-dotnet@v4
        with: { global-json-file: global.json }
      - uses: actions/setup-node@v4
        with: { node-version: 22 }
      # .ci/install installs ansible-lint and actionlint with it.
      - uses: mamba-org/setup-micromamba@v2
        with: { init-shell: none }
      - name: Download the Consul release that init recommends
        run: |
          dotnet run --project src/ConsulGen.Cli --artifacts-path "$RUNNER_TEMP/artifacts" -- init "$RUNNER_TEMP/init"
          version=$(awk '$1 == "version:" { print $2; exit }' "$RUNNER_TEMP/init/inventory.yml")
          .ci/download-consul "$RUNNER_TEMP/consul" "$version"
      - name: Run all checks
        run: |
          # Git refuses to read the clone of another user.
          sudo git config --system --add safe.directory "$PWD"
          sudo env "PATH=$PATH" "CONSUL_BIN_DIR=$RUNNER_TEMP/consul" .ci/run
      - name: Build and try the packages
        if: inputs.packages
        run: sudo env "PATH=$PATH" packaging/check artifacts/native/publish/ConsulGen.Cli/release_linux-x64/consulgen
      - name: Install what only the labs need
        if: inputs.labs
        run: |
          sudo apt-get install -y --no-install-recommends faketime libnss3-tools mmdebstrap patroni postgresql \
            python3-consul2 qemu-user
          micromamba create -y -p "$RUNNER_TEMP/apps" -c conda-forge nomad=1.11.3 vault=2.0.1 traefik=3.7.1
          sudo ln -s "$RUNNER_TEMP"/apps/bin/{nomad,vault,traefik} /usr/local/bin
      - name: Run the tests that name their versions of Consul
        if: inputs.labs
        run: |
          .ci/download-consul "$RUNNER_TEMP/named" 1.1.0 1.6.5 1.7.3 1.8.4 1.10.11 1.12.9 1.18.2 1.21.4 1.22.7 2.1.0
          sudo env "PATH=$PATH" "CONSUL_BIN_DIR=$RUNNER_TEMP/named" .ci/labs LateNetworkTests SystemdMachineTests \
            a_failed_upgrade only_the_known_panic what_the_agent_really_runs_with consul_reads_special_characters \
            no_explanation_is_unused consul_finds_the_installed_configuration an_upgrade_ a_pool_of_servers
      - name: Run all lab scenarios and live tests
        if: inputs.labs
        run: sudo env "PATH=$PATH" "CONSUL_BIN_DIR=$RUNNER_TEMP/consul" .ci/labs
      - name: Upgrade one cluster through HashiCorp's releases
        if: inputs.labs
        run: |
          .ci/download-consul "$RUNNER_TEMP/ladder" 1.15.10 1.17.3 1.19.2 1.21.4 1.22.7 2.1.0
          sudo env "PATH=$PATH" "CONSUL_BIN_DIR=$RUNNER_TEMP/ladder" .ci/labs the_ladder
