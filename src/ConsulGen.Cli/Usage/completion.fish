# fish completion for consulgen; made by: consulgen completion fish

function __consulgen_complete
    set -l before (commandline -opc)
    set -l word (commandline -ct)
    set -l prefix ''
    if string match -q -- '--*=*' "$word"
        set -l parts (string split -m1 = -- $word)
        set -a before $parts[1]
        set prefix $parts[1]=
        set word $parts[2]
    end
    set -e before[1]
    set -l answer (consulgen completion fish -- $before "$word")
    switch "$answer[1]"
        case :files
            set answer (__fish_complete_path "$word")
        case :directories
            set answer (__fish_complete_directories "$word")
    end
    string join \n -- $prefix$answer
end

complete -c consulgen -f -a '(__consulgen_complete)'
