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
# curl repeats a request after 429, 502, 503 and the like, with growing pauses.
call_api() { # PATH [OPTION OF CURL...]
    printf '%s %s\n' "${token_header:?}" "${CONSULGEN_TOKEN:?}" |
        curl --disable --silent --show-error --fail --max-time 60 --retry 3 --header @- "${@:2}" "${api%/}/$1"
}

# Prints the ID and the author of each comment that starts with the mark, as JSON. Anyone can have copied the mark.
list_comments() { # MARK
    local page=1 comments previous=''
    while true; do
        comments=$(call_api "${comments_path:?}?per_page=$page_size&page=$page") || return
        # Gitea returns all comments on each page.
        [[ $comments != "$previous" ]] || return 0
        jq --arg mark "$1" '.[] | select(.body | startswith($mark)) | {id, author: (.user // .author)}' \
            <<<"$comments" || return
        [[ $(jq length <<<"$comments") == "$page_size" ]] || return 0
        previous=$comments
        page=$((page + 1))
    done
}

# Prints an ID, or nothing. GitHub's tokens for jobs and apps belong to no user, and their comments are a bot's.
find_own_comment() { # COMMENTS USER-ID|null
    jq --slurp --argjson user "$2" \
        'map(select(.author | if $user then .id == $user else .type == "Bot" end)) | .[0].id // empty' <<<"$1"
}

save_comment() { # COMMENTS FILE
    local user id answer options=(--header 'Content-Type: application/json' --data-binary "@$2")
    user=$(call_api user 2>/dev/null | jq .id) || user=null
    id=$(find_own_comment "$1" "$user") || return
    if [[ -n $id ]]; then
        call_api "${comment_path:?}/$id" --request "${update_method:?}" "${options[@]}" >/dev/null
        return
    fi
    # A second POST could make a second comment.
    answer=$(call_api "$comments_path" "${options[@]}" --retry 0) || return
    [[ -n $1 ]] || return 0
    # A token that may not ask for its user, as on Gitea without read:user, has learned that user only now.
    user=$(jq '(.user // .author).id' <<<"$answer") || return
    id=$(find_own_comment "$1" "$user") || return
    [[ -z $id ]] || call_api "$comment_path/$id" --request DELETE >/dev/null
}

write_comment() {
    local mark comments newest file=${scratch:?}/comment.json
    mark="<!-- consulgen $(cksum <<<"${job_name?} ${WORKING_DIRECTORY-} ${INVENTORIES-}") -->"
    comments=$(list_comments "$mark") || return
    # Most pull requests of a monorepo have nothing to do with Consul.
    if [[ -z $comments && ${exit_code:?} == 0 && $(jq -r .verdict "${reports:?}/check.json") == no-change ]]; then
        return 0
    fi
    printf '%s\n\n%s\n\nChecked commit %s.\n' "$mark" "$(<"$reports/comment.md")" "${head_commit?}" |
        jq --raw-input --slurp '{body: .}' >"$file" || return

    newest=$(call_api "${request_path:?}" | jq -r '.head?.sha // .sha? // empty') || return
    if [[ -n $newest && $newest != "$head_commit" ]]; then
        log notice 'This job writes no comment, because the pull request has a newer commit.'
        return 0
    fi
    save_comment "$comments" "$file"
}

# A comment that fails doesn't change the verdict. For example, pull requests from forks can't write any.
post_comment() {
    if [[ -z ${CONSULGEN_TOKEN-} || -z ${api-} ]]; then
        log notice 'This job writes no comment, because it has no token or no API.'
        return
    fi
    write_comment || log warning "This job can't write its comment. It needs curl, jq, and a token that may comment."
}
