#compdef consulgen
# zsh completion for consulgen; made by: consulgen completion zsh

_consulgen() {
    local -a before=("${(@)words[2,CURRENT-1]}") answer
    if [[ $PREFIX == --*=* ]]; then
        before+=("${PREFIX%%=*}")
        compset -P 1 '*='
    fi
    answer=(${(f)"$(consulgen completion zsh -- "${before[@]}" "$PREFIX")"})
    case $answer[1] in
        :files) _files ;;
        :directories) _files -/ ;;
        *)
            answer=("${(@)answer/$'\t'/:}")
            _describe consulgen answer
            ;;
    esac
}

if [[ $funcstack[1] == _consulgen ]]; then
    _consulgen "$@"
else
    compdef _consulgen consulgen
fi
