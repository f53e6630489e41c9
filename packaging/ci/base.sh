# shellcheck shell=bash
# A part of job.sh. Each function `use_…` sets `base` to the commit that the plan compares with, or fails.

run_git() { git -C "${repository:?}" "$@"; }

has_commit() { run_git cat-file -e "$1^{commit}" 2>/dev/null; }

is_shallow() { [[ $(run_git rev-parse --is-shallow-repository) == true ]]; }

find_git_file() { # NAME in .git
    local path
    path=$(run_git rev-parse --git-path "$1")
    if [[ $path == /* ]]; then echo "$path"; else echo "$repository/$path"; fi
}

require_commit_name() { # TEXT
    [[ $1 =~ ^[0-9a-f]{40,64}$ ]] || fail 'There is no plan, because the event of this job does not name its commits.'
}

# Fetches into the scratch directory, where only this job's Git commands look. So the checkout stays as it was.
fetch_commits() { # OPTION-FOR-A-SHALLOW-CLONE COMMIT...
    local shallow status=0 options=(--quiet --no-tags --no-write-fetch-head --no-recurse-submodules --no-auto-gc)
    shallow=$(find_git_file shallow)
    mkdir -p "${scratch:?}/objects/info"
    find_git_file objects >"$scratch/objects/info/alternates"
    export GIT_OBJECT_DIRECTORY=$scratch/objects
    if is_shallow; then
        options+=("$1")
        cp -p "$shallow" "$scratch/shallow-before"
    fi
    GIT_TERMINAL_PROMPT=0 run_git fetch "${options[@]}" origin "${@:2}" || status=$?
    # Git can read this file from another place, but always writes it here.
    if [[ -e $scratch/shallow-before ]]; then
        export GIT_SHALLOW_FILE=$scratch/shallow
        [[ ! -e $shallow ]] || cp "$shallow" "$GIT_SHALLOW_FILE"
        cp -p "$scratch/shallow-before" "$shallow"
    fi
    ((status == 0)) || fail "There is no plan, because Git can't fetch the base $2. Check out the whole history."
}

# In a shallow clone, Git would miss the merge base, or find one that is too old.
has_history_since_fork() { # COMMIT
    local commits
    commits=$(run_git rev-list "$1...HEAD" -- 2>/dev/null) || return 1
    ! grep -qsFf "$(find_git_file shallow)" <<<"$commits"
}

use_no_base() { # REASON
    log notice "There is no plan, because $1."
    base=''
}

use_commit() { # COMMIT
    local depth=--depth=1
    require_commit_name "$1"
    # Only the history of committed secrets shows whether a change brings back a removed value.
    [[ -z $(run_git ls-files ':(top,glob)**/index.json') ]] || depth=--unshallow
    has_commit "$1" || fetch_commits "$depth" "$1"
    base=$1
}

use_commit_before_push() { # COMMIT
    if [[ $1 =~ ^0+$ ]]; then use_no_base 'this is the first push of its branch or tag'; else use_commit "$1"; fi
}

# GitHub checks out a merge of both branches, and Gitea the last commit of the pull request. That can be a merge too.
use_base_of_pull_request() { # COMMIT-OF-TARGET COMMIT-OF-PULL-REQUEST
    local parents
    require_commit_name "$1"
    require_commit_name "$2"
    # Unlike HEAD^, this also works if a shallow clone lacks the parents.
    read -ra parents <<<"$(run_git cat-file commit HEAD | sed -n '1,/^$/s/^parent //p' | tr '\n' ' ')"
    if [[ ${parents[1]-} == "$2" ]]; then
        # The event can name an older commit of the target than the merge has.
        use_commit "${parents[0]}"
        return
    fi
    has_history_since_fork "$1" || fetch_commits --unshallow "$1" "$2"
    run_git merge-base --is-ancestor "$2" HEAD 2>/dev/null ||
        fail "The checkout does not contain the pull request. Check out its commit $2, or a merge of it."
    base=$(run_git merge-base "$1" HEAD) || fail 'There is no plan, because the two branches have no common commit.'
    echo "The merge base is $base."
}
