# bash completion for consulgen; made by: consulgen completion bash

_consulgen() {
    local word words=() answer matches match
    # Bash makes three words of --option=value.
    for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
        [[ $word == = ]] || words+=("$word")
    done
    word=${COMP_WORDS[COMP_CWORD]#=}
    answer=$(consulgen completion bash -- "${words[@]}" "$word" | cut -f1)
    case $answer in
        :files | :directories)
            compopt -o filenames 2>/dev/null
            matches=$(compgen "-${answer:1:1}" -- "$word")
            ;;
        *) matches=$(compgen -W "$answer" -- "$word") ;;
    esac
    # The bash 3.2 of macOS has no mapfile.
    COMPREPLY=()
    while IFS= read -r match; do
        [[ -z $match ]] || COMPREPLY+=("$match")
    done <<<"$matches"
}

# Without compopt, bash 3.2 can quote file names only if it takes all words for them.
if type compopt >/dev/null 2>&1; then
    complete -F _consulgen consulgen
else
    complete -o filenames -F _consulgen consulgen
fi
