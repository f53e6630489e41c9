# bash completion for consulgen; made by: consulgen completion bash

_consulgen() {
    local word words=() answer
    # Bash makes three words of --option=value.
    for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
        [[ $word == = ]] || words+=("$word")
    done
    word=${COMP_WORDS[COMP_CWORD]#=}
    answer=$(consulgen completion bash -- "${words[@]}" "$word" | cut -f1)
    case $answer in
        :files | :directories)
            compopt -o filenames 2>/dev/null
            mapfile -t COMPREPLY < <(compgen "-${answer:1:1}" -- "$word")
            ;;
        *) mapfile -t COMPREPLY < <(compgen -W "$answer" -- "$word") ;;
    esac
}

complete -F _consulgen consulgen
