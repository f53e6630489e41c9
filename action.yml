name: ConsulGen
description: Checks Consul inventories and their bundles, and shows what a pull request does to the running clusters
inputs:
  working-directory:
    description: In a monorepo, the directory in which you run ConsulGen. The other paths start there
    default: ''
  inventories:
    description: One file, directory or pattern per line. By default, the same as for consulgen check
    default: ''
  bundles:
    description: Directory of the committed bundles. Leave it empty if you don't commit them
    default: output
  profile:
    description: Severity of the rules. One of default, dev and production
    default: default
  fail-on:
    description: With warning, the verdicts "Warning" and "Not checked" fail too
    default: error
  comment:
    description: Write the verdict and the plan as a comment, which needs the permission pull-requests write
    default: 'true'
  sarif:
    description: Send findings to code scanning, which needs the permissions security-events write and actions read
    default: 'false'
  token:
    description: Token that writes the comment
    default: ${{ github.token }}
  program:
    description: Name or path of a ConsulGen on the runner. The action then builds and downloads none
    default: ''
  from-source:
    description: Build ConsulGen instead of downloading it. Revisions that aren't releases are always built
    default: 'false'
runs:
  using: composite
  steps:
    - name: Choose a release or the source
      id: source
      if: ${{ inputs.program == '' }}
      shell: bash
      env:
        CONSULGEN_FROM_SOURCE: ${{ inputs.from-source }}
      run: '"$GITHUB_ACTION_PATH/packaging/ci/github-prepare"'
    - uses: actions/setup-dotnet@v6
      if: ${{ steps.source.outputs.needs-sdk == 'true' }}
      with:
        global-json-file: ${{ github.action_path }}/global.json
    # The cache is outside of the checkout, where a pull request could commit a program.
    - name: Restore the built program
      id: cache
      if: ${{ steps.source.outputs.cache-key }}
      uses: actions/cache/restore@v6
      with:
        path: ${{ runner.temp }}/consulgen-cache
        key: ${{ steps.source.outputs.cache-key }}
    # It also runs after a failed step, to replace the comment of an earlier commit.
    - name: Check the inventories
      id: check
      if: ${{ !cancelled() }}
      shell: bash
      env:
        CONSULGEN_CACHE: ${{ runner.temp }}/consulgen-cache
        CONSULGEN_FROM_SOURCE: ${{ inputs.from-source }}
        CONSULGEN_PROGRAM: ${{ inputs.program }}
        CONSULGEN_TOKEN: ${{ inputs.token }}
        WORKING_DIRECTORY: ${{ inputs.working-directory }}
        INVENTORIES: ${{ inputs.inventories }}
        BUNDLES: ${{ inputs.bundles }}
        PROFILE: ${{ inputs.profile }}
        FAIL_ON: ${{ inputs.fail-on }}
        WANTS_COMMENT: ${{ inputs.comment }}
        PULL_NUMBER: ${{ github.event.pull_request.number }}
        PULL_HEAD: ${{ github.event.pull_request.head.sha }}
        PULL_TARGET: ${{ github.event.pull_request.base.sha }}
        QUEUE_BASE: ${{ github.event.merge_group.base_sha }}
        PUSH_BEFORE: ${{ github.event.before }}
      run: '"$GITHUB_ACTION_PATH/packaging/ci/github-job"'
    # With these events, GitHub keeps the cache of a pull request away from the main branch. Others, such as
    # pull_request_target, would save into the cache of the main branch.
    - name: Save the built program
      if: >-
        ${{ !cancelled() && steps.check.outputs.reports && steps.source.outputs.cache-key &&
        steps.cache.outputs.cache-hit != 'true' &&
        (github.event_name == 'push' || github.event_name == 'pull_request') }}
      uses: actions/cache/save@v6
      with:
        path: ${{ runner.temp }}/consulgen-cache
        key: ${{ steps.source.outputs.cache-key }}
    - name: Send findings to code scanning
      if: ${{ !cancelled() && steps.check.outputs.reports && inputs.sarif == 'true' }}
      uses: github/codeql-action/upload-sarif@v4
      with:
        sarif_file: ${{ steps.check.outputs.reports }}/check.sarif
        category: ${{ steps.check.outputs.category }}
