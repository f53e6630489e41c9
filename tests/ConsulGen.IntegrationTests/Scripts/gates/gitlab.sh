#!/usr/bin/env bash
# Runs the example of docs/review/ci.md with gitlab-ci-local. Usage: gitlab.sh DIRECTORY CONSULGEN TEST
# shellcheck source=common.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/common.sh"

# As on a shell runner, each job gets the same directory. Only GitLab itself can include a file of another project.
check_out() (
    local commit
    commit=$(git rev-parse HEAD)
    git init -q "$work/job"
    cd "$work/job"
    git config remote.origin.url "file://$work/team"
    git fetch -q --depth 1 origin "$commit"
    git checkout -qf FETCH_HEAD
    cp "$tool/packaging/gitlab-ci.yml" included.yml
    sed -n '/^include:/,/^```/p' "$source_root/docs/review/ci.md" |
        sed '$d; s/project: .*/local: included.yml/; s/^ *ref:/.pin:/; /^ *file:/d' >.gitlab-ci.yml
    git add included.yml
)

# Checks out HEAD for a merge request from topic to main, unless a test sets `event`.
run_job() { # [VARIABLE=VALUE...]
    local variable options=() variables=(
        CI_SERVER_URL=http://127.0.0.1 CI_API_V4_URL=http://127.0.0.1/api/v4 CI_PROJECT_ID=3 CI_JOB_TOKEN=job-token
        "CI_PIPELINE_SOURCE=${event-merge_request_event}" CI_DEFAULT_BRANCH=main
        CONSULGEN_TOKEN=personal-token BUNDLES=
    )
    if [[ ${event-} ]]; then
        variables+=(CI_COMMIT_BRANCH=main)
    else
        variables+=(CI_MERGE_REQUEST_IID=7 "CI_MERGE_REQUEST_DIFF_BASE_SHA=$(git merge-base main topic)")
    fi
    for variable in "${variables[@]}" "$@"; do options+=(--variable "$variable"); done
    check_out
    status=0
    env -C "$work/job" gitlab-ci-local --no-color --force-shell-executor "${options[@]}" &>"$log" || status=$?
    logs 'starting shell'
}

test_a_branch_is_compared_with_its_merge_base_and_a_merge_with_its_target() {
    diverge
    passes
    merge
    is_blocked CI_MERGE_REQUEST_EVENT_TYPE=merged_result "CI_MERGE_REQUEST_TARGET_BRANCH_SHA=$(git rev-parse main)" \
        "CI_MERGE_REQUEST_SOURCE_BRANCH_SHA=$(git rev-parse topic)"
    comment_says "## ⛔ Blocked.*$(git rev-parse topic)"
    has_comments 1
}

test_only_a_scheduled_or_manual_run_needs_no_base() {
    harm && add_host
    event=push is_blocked "CI_COMMIT_BEFORE_SHA=$(git rev-parse main)"
    event=schedule passes
    logs 'no plan, because this is a scheduled or manual run'
    event=external_pull_request_event fails
    logs 'has no base'
}

test_an_older_commit_never_replaces_the_comment() {
    add_host && harm
    is_blocked
    git checkout -q topic^
    passes
    comment_says Blocked
}

test_a_failed_comment_does_not_change_the_verdict() {
    add_host
    passes CONSULGEN_TOKEN=revoked "CONSULGEN_PROGRAM=$work/ready/consulgen"
    logs "can't write its comment"
    has_builds 0
}

test_the_pin_decides_and_only_other_sources_are_built_again() {
    passes
    never_logs 'the program of the runner'
    (cd "$tool" && echo text >README.md && commit && echo code >src/file && commit)
    passes "CONSULGEN_REVISION=$(git -C "$tool" rev-parse HEAD^)"
    has_builds 1
    passes CONSULGEN_REVISION=main
    has_builds 2
    [[ $(find "$work/job/.consulgen-cache" -name consulgen | wc -l) == 1 ]]
    [[ -z $(find "$TMPDIR" -name 'tmp.*') ]]
}

test_no_other_server_gets_the_token_of_the_job() {
    fails CONSULGEN_SOURCE=http://localhost/infra/consulgen.git GIT_TERMINAL_PROMPT=0
    logs 'could not read Username'
}

test_the_report_has_paths_from_the_top_of_the_repository() {
    move_into_subdirectory && harm
    is_blocked WORKING_DIRECTORY=infra 'INVENTORIES=inventories/shop.yml inventories/*.yml'
    jq -e '.[] | select(.check_name == "lookup-broken").location.path == "infra/inventories/shop.yml"' \
        "$work/job/consulgen.json"
}

test_a_stranger_runs_no_code_and_overwrites_no_file() {
    write_program ".consulgen-cache/source-$("$tool/packaging/ci/hash-sources")/consulgen" "touch $work/ran"
    echo planted >"$work/private"
    ln -s "$work/private" consulgen.json
    harm
    is_blocked
    logs 'Remove .consulgen-cache from Git'
    [[ ! -e $work/ran && $(<"$work/private") == planted ]]
}

"test_$3"
