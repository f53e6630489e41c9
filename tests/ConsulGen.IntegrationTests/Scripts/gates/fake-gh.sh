# shellcheck shell=bash
# GitHubActionTests runs this script.
comments=${0%/*}/../comments.json
[[ -s $comments ]] || echo '[]' >"$comments"
method=GET
while (($#)); do
  case $1 in
    -X) method=$2; shift ;;
    --jq) filter=$2; shift ;;
    -F) body=${2#body=@}; shift ;;
    repos/*) path=$1 ;;
  esac
  shift
done
case $method:$path in
  GET:repos/me/it/issues/7/comments) jq -r "$filter" "$comments" ;;
  POST:repos/me/it/issues/7/comments) change='. + [{id: (length + 1), user: {type: "Bot"}, body: $body}]' ;;
  PATCH:repos/me/it/issues/comments/*) change='map(if .id == '"${path##*/}"' then .body = $body else . end)' ;;
  *) exit 1 ;;
esac
[[ -z ${change:-} ]] || { jq --rawfile body "$body" "$change" "$comments" >"$comments.new" &&
    mv "$comments.new" "$comments"; }
