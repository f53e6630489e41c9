# shellcheck shell=bash
# The part that the jobs for GitHub and GitLab share: get the program, find the base, run `consulgen check`, and post
# its comment. It works with bash 3.2. The script of a forge defines the function `find_base`, and these variables:
: "${checkout:?}"    # the directory that has the repository
: "${reports:?}"     # an empty directory outside of it
: "${log_format:?}"  # for `consulgen check --format`
: "${job_name?}"     # tells the comments of several jobs apart
: "${head_commit?}"  # the last commit of the pull request, or nothing
# The user's settings have the names of packaging/gitlab-ci.yml. INVENTORIES has one pattern in each line.
scripts=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")" && pwd)
# shellcheck source=base.sh
source "$scripts/base.sh"
# shellcheck source=comment.sh
source "$scripts/comment.sh"

# No program that this job starts needs the token in its environment.
export -n CONSULGEN_TOKEN
scratch=$(mktemp -d)
trap 'rm -rf -- "$scratch"' EXIT

log() { # error|warning|notice MESSAGE
    if [[ $log_format == github ]]; then
        printf '::%s::%s\n' "$1" "$2"
    else
        printf '%s: %s\n' "$1" "$2"
    fi
}

fail() { # MESSAGE
    log error "$1"
    exit 2
}

find_program() { # sets `program`
    program=$(command -v -- "${CONSULGEN_PROGRAM:-$scripts/consulgen}") || fail "There is no $CONSULGEN_PROGRAM."
    [[ $program == /* ]] || program=$PWD/$program
}

# A pull request can replace the directory by a link, or give it the files of a Git repository with its own hooks.
enter_working_directory() { # sets `repository`
    cd -P -- "$checkout"
    cd -- "./${WORKING_DIRECTORY-}" || fail 'The working directory does not exist.'
    [[ $(pwd -P) == "$PWD" ]] || fail 'The working directory is behind a link. Name the directory itself.'
    repository=$PWD
    until [[ -e $repository/.git ]]; do
        [[ -n $repository ]] || fail 'This job has no Git checkout. Install Git before you check out the repository.'
        repository=${repository%/*}
    done
}

# In a job with a container, the checkout belongs to another user, and Git refuses to read it. Git takes the exception
# only from a global file, so this one includes those that it replaces.
trust_checkout() {
    local file config=$scratch/gitconfig files=("${XDG_CONFIG_HOME:-${HOME-}/.config}/git/config" "${HOME-}/.gitconfig")
    [[ -z ${GIT_CONFIG_GLOBAL-} ]] || files=("$GIT_CONFIG_GLOBAL")
    for file in "${files[@]}"; do git -C "$scratch" config --file "$config" --add include.path "$file"; done
    for file in "$repository" "$repository/*"; do
        git -C "$scratch" config --file "$config" --add safe.directory "$file"
    done
    export GIT_CONFIG_GLOBAL=$config
}

run_check() {
    local pattern options
    options=(--format "$log_format" --reports "$reports")
    options+=(--profile "${PROFILE:?}" --fail-on "${FAIL_ON:?}")
    [[ -z $base ]] || options+=(--base "$base")
    if [[ -n ${BUNDLES-} ]]; then options+=(--output "$BUNDLES"); else options+=(--no-bundle); fi
    options+=(--)
    while read -r pattern; do
        [[ -z $pattern ]] || options+=("$pattern")
    done <<<"${INVENTORIES-}"
    # Some runners give each step a terminal, in which ConsulGen would redraw a line with its progress.
    "$program" check "${options[@]}" 2>&1 | cat
}

# Always leaves a comment.md, so that an earlier "Safe" never stays above a failed job. Sets `exit_code`.
run_gate() {
    # Before `||`, bash would ignore each error within the parentheses.
    set +e
    (
        set -eo pipefail
        find_program
        enter_working_directory
        trust_checkout
        find_base
        run_check
    )
    exit_code=$?
    set -e
    if [[ ! -s $reports/comment.md ]] || ((exit_code > 2)); then
        log error 'ConsulGen could not check this change. The lines above say why.'
        echo "## ⛔ Blocked: ConsulGen could not check this change. The job's log says why." >"$reports/comment.md"
        ((exit_code != 0)) || exit_code=2
    fi
}
