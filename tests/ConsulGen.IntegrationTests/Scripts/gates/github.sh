#!/usr/bin/env bash
# Runs action.yml with act. Usage: github.sh DIRECTORY CONSULGEN TEST
# shellcheck source=common.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/common.sh"

write_event() {
    jq -n --arg main "${target-$(git rev-parse main)}" --arg head "${head-$(git rev-parse topic)}" \
        --arg event "$event" '
        if $event | startswith("pull_request") then
            {pull_request: {number: 7, base: {ref: "main", sha: $main}, head: {ref: "topic", sha: $head}}}
        elif $event == "merge_group" then {merge_group: {base_sha: $main}}
        elif $event == "push" then {before: $main}
        else {} end' >"$work/job/event.json"
}

write_workflow() { # INPUTS
    local list_files='find . -type f -exec cksum {} + | sort'
    cat >"$work/job/workflow.yml" <<END
on: $event
jobs:
  ${job-consul}:
    runs-on: host
    steps:
      - run: |
          git init -q && git remote add origin file://$work/team
          git fetch -q ${depth---depth 1} origin $(git rev-parse HEAD) && git checkout -q FETCH_HEAD
          cp -r $tool .consulgen
          ${before-}
          $list_files >$work/before
      - { uses: ./.consulgen, with: { bundles: '${bundles-}', $1 } }
      - if: always()
        run: $list_files >$work/after
END
}

# Checks out HEAD for a pull request from topic to main. A test can set each variable that has a default.
run_job() { # [INPUTS]
    local event=${event-pull_request} action name repository options=()
    while read -r action; do
        name=${action%@*}
        repository=$(cut -d / -f 1,2 <<<"$name")
        mkdir -p "$work/actions/$name"
        echo "{ name: x, description: x, runs: { using: composite, steps: [{ shell: bash, run: echo USED $name }] } }" \
            >"$work/actions/$name/action.yml"
        options+=(--local-repository "$repository@${action#*@}=$work/actions/$repository")
    done < <(grep -oP 'uses: \K\S+' "$tool/action.yml")
    [[ -d $work/job ]] || git clone -qb main . "$work/job"
    write_event
    write_workflow "${1-}"
    status=0
    ACT_DISABLE_VERSION_CHECK=1 act "$event" -C "$work/job" -W workflow.yml -e event.json -P host=-self-hosted \
        --no-cache-server -s GITHUB_TOKEN=job-token --env GITHUB_REPOSITORY=acme/infra \
        --env GITHUB_API_URL=http://127.0.0.1/api/v3 "${options[@]}" &>"$log" || status=$?
    logs 'Run Main Check the inventories'
    # No run changes the checkout, including its .git.
    diff "$work/before" "$work/after"
}

test_a_blocked_change_has_its_reason_in_the_log_and_on_its_line() {
    harm && merge
    is_blocked 'sarif: true'
    logs '\| Blocked'
    logs '::error file=inventories/shop.yml,line=12,'
    logs '\| USED actions/cache/save'
    logs '\| USED github/codeql-action/upload-sarif'
    comment_says "## ⛔ Blocked.*$(git rev-parse topic)"
}

test_all_commits_of_a_branch_are_judged() {
    harm && add_host
    is_blocked
}

test_the_head_of_a_branch_can_be_a_merge() {
    harm
    git checkout -q main && commit && git checkout -q topic
    git merge -q --no-edit main
    is_blocked
}

test_a_branch_is_compared_with_its_merge_base_and_a_merge_with_its_target() {
    diverge
    passes
    merge
    target=$(git rev-parse main^) is_blocked
}

test_a_push_and_a_merge_queue_are_compared_with_the_commit_before() {
    diverge && merge && commit
    event=push is_blocked
    event=merge_group is_blocked
    has_comments 0
}

test_a_run_without_a_base_says_so() {
    event=push target=$(printf %040d 0) passes
    logs 'no plan, because this is the first push'
    event=workflow_dispatch passes
    logs 'no plan, because this is a scheduled or manual run'
    logs '\| OK: .*no problems'
}

test_a_job_that_cannot_find_its_base_fails() {
    event=issue_comment fails
    logs '::error::The event issue_comment has no base'
    event=push target='' fails
    logs 'does not name its commits'
    event=push target=$(printf %040d 1) fails
    logs "Git can't fetch the base"
}

test_pull_request_target_needs_the_pull_request() {
    harm && merge
    event=pull_request_target is_blocked
    never_logs '\| USED actions/cache/save'
    git checkout -q main
    event=pull_request_target fails
    logs 'The checkout does not contain the pull request'
    comment_says 'Blocked: ConsulGen could not check'
}

test_a_long_plan_hides_no_verdict() {
    local number
    sed '/groups:/,$d; s/10\.0\./10.9./' "$inventory" >inventories/dev.yml
    echo '      hosts:' >>inventories/dev.yml
    for number in {1..400}; do
        echo "        app-$number: { address: 10.1.$((number / 200)).$((number % 200 + 1)), services: { s-$number:" \
            "{ port: 8080, checks: [{ http: 'http://localhost:8080/health', interval: 10s }] } } }"
    done >>inventories/dev.yml
    commit && move_main_here
    sed -i s/10s/5s/ inventories/dev.yml
    harm && merge
    is_blocked
    comment_says 'shop.yml.: Blocked.*dev.yml.: Safe.*lookup-broken.*This part is shortened'
}

test_an_outdated_bundle_is_the_verdict() {
    build && move_main_here && add_host && merge
    bundles=output fails
    comment_says '## ⛔ Blocked.*consulgen build inventories/shop.yml'
    [[ $(read_comment) != *Safe* ]]
}

test_the_pattern_that_ignores_a_file_of_the_bundle_is_named() {
    echo setup.sh >.gitignore
    build
    bundles=output fails
    comment_says 'the pattern .setup.sh. at ..gitignore:1'
}

test_an_older_commit_never_replaces_the_comment() {
    add_host && harm
    is_blocked
    git checkout -q topic^
    head=$(git rev-parse HEAD) passes
    comment_says Blocked
    git checkout -q topic && undo_harm
    passes
    comment_says "Safe.*$(git rev-parse topic)"
    has_comments 1
}

test_each_job_has_one_comment_with_a_personal_token_too() {
    local comments
    harm
    is_blocked 'token: personal-token'
    # Strangers fill the first page with copies of the comment.
    comments=$(jq '.[0] as $own | [range(100) | $own + {id: ., user: {id: 9}}] + [$own + {id: 100}]' ../comments.json)
    echo "$comments" >../comments.json
    undo_harm
    passes 'token: personal-token'
    comment_says 'No change'
    has_comments 101
    add_host
    job=other passes 'token: personal-token'
    has_comments 102
}

test_a_token_that_cannot_ask_for_its_user_has_one_comment() {
    harm
    is_blocked 'token: narrow-token'
    undo_harm
    passes 'token: narrow-token'
    comment_says 'No change'
    has_comments 1
}

test_a_failed_comment_does_not_change_the_verdict() {
    add_host
    passes 'token: fork-token'
    logs "can't write its comment"
    harm
    is_blocked 'token: revoked'
}

test_the_sdk_is_only_installed_if_it_is_needed() {
    passes
    never_logs '\| USED actions/setup-dotnet|the program of the runner'
    touch "$work/no-sdk"
    passes "program: $work/ready/consulgen"
    never_logs '\| USED'
    has_builds 1
    passes
    logs '\| USED actions/setup-dotnet'
}

test_a_whole_history_needs_no_credentials() {
    local before='git remote set-url origin http://127.0.0.1:9/'
    add_host
    depth='' passes
    merge
    depth='' passes
    comment_says Safe
    fails
    comment_says Blocked
}

test_a_move_into_a_subdirectory_is_no_change() {
    move_into_subdirectory
    passes 'working-directory: infra'
    logs '\| No change'
    has_comments 0
    harm
    is_blocked 'working-directory: infra'
    logs '::error file=infra/inventories/shop.yml,line=12,'
}

test_the_inventory_of_the_tutorial_needs_no_setting() {
    git mv "$inventory" inventory.yml
    inventory=inventory.yml
    build && move_main_here && add_host && build && merge
    bundles=output passes
    comment_says Safe
}

test_a_stranger_runs_no_code() {
    move_into_subdirectory && move_main_here
    # Git would take this directory for a repository, and obey its settings.
    git init -q --bare infra
    git -C infra config remote.origin.url "$work/team"
    git -C infra config remote.origin.uploadpack "touch $work/ran; git-upload-pack"
    touch infra/{objects,refs}/keep
    sed 's/10\.0\./10.9./; 1i name: other' "$inventory" >"infra/inventories/\$(cd; touch ran).yml"
    harm
    is_blocked 'working-directory: infra'
    [[ ! -e $work/ran ]]
    # The checkout's nuget.config and global.json are in no parent directory of the build.
    grep -qE "^$TMPDIR/[^/]+ publish" "$work/builds"
}

test_a_stranger_prints_no_other_file() {
    mkdir "$work/private"
    echo 'planted: [' >"$work/private/inventory.yml"
    ln -s "$work/private/inventory.yml" inventories/link.yml
    ln -s "$work/private" infra
    commit
    fails
    logs 'link.yml is a link'
    never_logs planted
    fails 'working-directory: infra'
    logs 'behind a link'
    never_logs planted
}

"test_$3"
