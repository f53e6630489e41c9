name: ConsulGen
description: Checks Consul inventories and their bundles, and shows what a pull request does to the running clusters
inputs:
  working-directory:
    description: In a monorepo, the directory in which you run ConsulGen. The other paths start there
    default: ''
  inventories:
    description: Inventories, one file, directory or pattern per line
    default: inventories/*.yml
  bundles:
    description: Directory of the committed bundles. Leave it empty if you don't commit them
    default: output
  profile:
    description: Severity of the rules. One of default, dev and production
    default: default
  fail-on:
    description: With warning, the plan also fails for a warning, and for a change that it can't check
    default: error
  comment:
    description: Write the plan as a comment, which needs the permission pull-requests write
    default: 'true'
  sarif:
    description: Send findings to code scanning, which needs the permission security-events write
    default: 'false'
  token:
    description: Token that writes the comment
    default: ${{ github.token }}
  from-source:
    description: Build ConsulGen instead of downloading it. Revisions that aren't releases are always built
    default: 'false'
runs:
  using: composite
  steps:
    - name: Choose a release or the source
      id: consulgen
      shell: bash
      env:
        CONSULGEN_FROM_SOURCE: ${{ inputs.from-source }}
      run: |
        [[ -e $GITHUB_ACTION_PATH/packaging/released ]] || CONSULGEN_FROM_SOURCE=true
        echo "from-source=$CONSULGEN_FROM_SOURCE" >>"$GITHUB_OUTPUT"
        echo "CONSULGEN_FROM_SOURCE=$CONSULGEN_FROM_SOURCE" >>"$GITHUB_ENV"
        echo "key=consulgen-$("$GITHUB_ACTION_PATH/packaging/ci/hash-sources")" >>"$GITHUB_OUTPUT"
        # Outside of the checkout, where a pull request could commit a program.
        echo "CONSULGEN_CACHE=$RUNNER_TEMP/consulgen-cache" >>"$GITHUB_ENV"
    - name: Restore the built program
      id: cache
      if: ${{ steps.consulgen.outputs.from-source == 'true' }}
      uses: actions/cache/restore@v4
      with:
        path: ${{ runner.temp }}/consulgen-cache
        key: ${{ steps.consulgen.outputs.key }}
    # The built program includes its runtime.
    - uses: actions/setup-dotnet@v4
      if: ${{ steps.consulgen.outputs.from-source == 'true' && steps.cache.outputs.cache-hit != 'true' }}
      with:
        global-json-file: ${{ github.action_path }}/global.json
    - name: Install ConsulGen
      shell: bash
      run: |
        installed=$("$GITHUB_ACTION_PATH/packaging/ci/install-consulgen")
        echo "$installed" >>"$GITHUB_PATH"
        "$installed/consulgen" --version
    # With these events, GitHub keeps the cache of a pull request away from the main branch. Others, such as
    # pull_request_target, would save into the cache of the main branch.
    - name: Save the built program
      if: >-
        ${{ steps.consulgen.outputs.from-source == 'true' && steps.cache.outputs.cache-hit != 'true' &&
        (github.event_name == 'push' || github.event_name == 'pull_request') }}
      uses: actions/cache/save@v4
      with:
        path: ${{ runner.temp }}/consulgen-cache
        key: ${{ steps.consulgen.outputs.key }}
    - name: Check the inventories
      shell: bash
      env:
        DIRECTORY: ${{ inputs.working-directory }}
        INVENTORIES: ${{ inputs.inventories }}
        PROFILE: ${{ inputs.profile }}
        WANTS_SARIF: ${{ inputs.sarif }}
      run: |
        IFS=$'\n'
        # GitHub needs the paths of findings from the root of the repository.
        paths=$(set -f && for pattern in $INVENTORIES; do echo "${DIRECTORY:+$DIRECTORY/}$pattern"; done)
        if [[ $WANTS_SARIF == true ]]; then
          consulgen lint --profile "$PROFILE" --format sarif --quiet $paths >"$RUNNER_TEMP/consulgen.sarif" || true
        fi
        consulgen lint --profile "$PROFILE" --format github $paths
    - name: Send findings to code scanning
      if: ${{ !cancelled() && inputs.sarif == 'true' }}
      uses: github/codeql-action/upload-sarif@v3
      with:
        sarif_file: ${{ runner.temp }}/consulgen.sarif
        category: consulgen
    - name: Compare the bundles
      if: ${{ !cancelled() && inputs.bundles != '' }}
      shell: bash
      env:
        DIRECTORY: ${{ inputs.working-directory }}
        INVENTORIES: ${{ inputs.inventories }}
        BUNDLES: ${{ inputs.bundles }}
      run: |
        IFS=$'\n'
        cd "./$DIRECTORY" || exit
        consulgen build --check -o "$BUNDLES" $INVENTORIES
    - name: Show what the change does
      if: ${{ !cancelled() && (github.event_name == 'pull_request' || github.event_name == 'merge_group') }}
      shell: bash
      env:
        DIRECTORY: ${{ inputs.working-directory }}
        INVENTORIES: ${{ inputs.inventories }}
        BUNDLES: ${{ inputs.bundles }}
        FAIL_ON: ${{ inputs.fail-on }}
        WANTS_COMMENT: ${{ inputs.comment }}
        PULL: ${{ github.event.pull_request.number }}
        QUEUE_BASE: ${{ github.event.merge_group.base_sha }}
        GH_TOKEN: ${{ inputs.token }}
      run: |
        cd "./$DIRECTORY" || exit
        plan=$RUNNER_TEMP/plan.md ended=0
        # Each list of inventories has one comment. Its first line identifies it.
        mark="<!-- consulgen $(cksum <<<"$DIRECTORY$INVENTORIES") -->"
        echo "$mark" >"$plan"
        # GitHub merged both branches in this commit. Its first parent is the target branch.
        # A merge queue can rebase several commits instead, so it names the base.
        base=${QUEUE_BASE:-$GITHUB_SHA^1}
        git fetch --quiet --depth=2 origin "${QUEUE_BASE:-$GITHUB_SHA}"
        patterns=()
        while IFS= read -r pattern; do patterns+=("$pattern"); done < <(grep . <<<"$INVENTORIES")
        consulgen plan --format markdown --base "$base" --today "$(date -u +%F)" --fail-on "$FAIL_ON" \
          -o "${BUNDLES:-output}" -- "${patterns[@]}" >>"$plan" || ended=$?
        ((ended < 2)) || echo "The plan failed. The job's log says why." >>"$plan"
        cat "$plan" >>"$GITHUB_STEP_SUMMARY"
        head -c 65000 "$plan" >"$plan.cut" && mv "$plan.cut" "$plan" # the limit of a comment
        [[ $WANTS_COMMENT == true && -z $QUEUE_BASE ]] || exit "$ended"

        issues=repos/$GITHUB_REPOSITORY/issues
        ours=".[] | select(.user.type == \"Bot\" and (.body | startswith(\"$mark\"))) | .id"
        comment=$(gh api --paginate "$issues/$PULL/comments" --jq "$ours" | head -n 1)
        if [[ $(wc -l <"$plan") -eq 1 ]]; then
          [[ -n $comment ]] || exit "$ended"
          echo 'This pull request no longer changes a cluster.' >>"$plan"
        fi
        write=(POST "$issues/$PULL/comments")
        [[ -z $comment ]] || write=(PATCH "$issues/comments/$comment")
        # Pull requests from forks can't write comments.
        gh api --silent -X "${write[@]}" -F "body=@$plan" ||
          echo "::notice::The plan is in the job's summary, because this job can't write comments."
        exit "$ended"
