# shellcheck shell=bash
# A part of job.sh. It keeps one comment for each job on a pull request. The script of a forge sets these variables:
#   api             the address of the job's own API
#   token_header    the header that comes before the token
#   request_path    the pull request, below the API
#   comments_path   its comments
#   comment_path    a single comment, without its ID
#   update_method   PATCH or PUT
page_size=100

# It follows no redirect. Everyone on the machine can read arguments, so the token comes from standard input.
call_api() { # PATH [OPTION OF CURL...]
    printf '%s %s\n' "${token_header:?}" "${CONSULGEN_TOKEN:?}" |
        curl --disable --silent --show-error --fail --max-time 60 --header @- "${@:2}" "${api%/}/$1"
}

# Anyone can copy the mark, so the author counts too. Prints nothing if the job has no comment yet.
find_comment() { # MARK
    local user id page=1 comments previous=''
    # GitHub's tokens for jobs and apps belong to no user. Their comments are a bot's.
    user=$(call_api user --retry 2 2>/dev/null | jq .id) || user=null
    while true; do
        comments=$(call_api "${comments_path:?}?per_page=$page_size&page=$page" --retry 2) || return
        id=$(jq --arg mark "$1" --argjson user "$user" '
            map(select(.body | startswith($mark)))
            | map(select(.user // .author | if $user then .id == $user else .type == "Bot" end))
            | .[0].id // empty' <<<"$comments") || return
        # Gitea returns all comments on each page.
        if [[ -n $id || $comments == "$previous" || $(jq length <<<"$comments") != "$page_size" ]]; then
            echo "$id"
            return
        fi
        previous=$comments
        page=$((page + 1))
    done
}

write_comment() {
    local mark id newest body=${scratch:?}/comment.json
    mark="<!-- consulgen $(cksum <<<"${job_name?} ${WORKING_DIRECTORY-} ${INVENTORIES-}") -->"
    id=$(find_comment "$mark") || return
    # Most pull requests of a monorepo have nothing to do with Consul.
    if [[ -z $id && ${exit_code:?} == 0 && $(jq -r .verdict "${reports:?}/check.json") == no-change ]]; then
        return 0
    fi
    printf '%s\n\n%s\n\nChecked commit %s.\n' "$mark" "$(<"$reports/comment.md")" "${head_commit?}" |
        jq --raw-input --slurp '{body: .}' >"$body" || return

    newest=$(call_api "${request_path:?}" --retry 2 | jq -r '.head?.sha // .sha? // empty') || return
    if [[ -n $newest && $newest != "$head_commit" ]]; then
        log notice 'This job writes no comment, because the pull request has a newer commit.'
        return 0
    fi
    local options=(--header 'Content-Type: application/json' --data-binary "@$body" --output /dev/null)
    if [[ -z $id ]]; then
        call_api "$comments_path" "${options[@]}"
    else
        call_api "${comment_path:?}/$id" --request "${update_method:?}" "${options[@]}"
    fi
}

# A comment that fails doesn't change the verdict. For example, pull requests from forks can't write any.
post_comment() {
    if [[ -z ${CONSULGEN_TOKEN-} || -z ${api-} ]]; then
        log notice 'This job writes no comment, because it has no token or no API.'
        return
    fi
    write_comment || log warning "This job can't write its comment. It needs curl, jq, and a token that may comment."
}
