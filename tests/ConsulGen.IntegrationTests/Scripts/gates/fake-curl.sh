# shellcheck shell=bash
# GitLabJobTests runs this script.
note=${0%/*}/../note
[[ "$(cat)" == 'header = "PRIVATE-TOKEN: glpat-hidden"' && $* != *glpat* ]] || exit 22
echo "$*" >>"$note.calls"
case $* in
  *'-X POST '*'/projects/3/merge_requests/7/notes') cp plan.md "$note" ;;
  *'-X PUT '*'/projects/3/merge_requests/7/notes/41') cp plan.md "$note" ;;
  *notes'?'*) if [[ -e $note ]]; then jq -R -s '[{id: 40, body: "hello"}, {id: 41, body: .}]' "$note"
      else echo '[]'; fi ;;
  *) exit 22 ;;
esac
