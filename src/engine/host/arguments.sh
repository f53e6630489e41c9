# Parses the command line, which the top of install.sh describes. A mistake ends the script with exit code 2.
#
# Globals set: host_dir (the files to install), option (the command line), root (the path prefix of an image),
#   subcommand

parse_arguments() {
    local name allowed_options=(root force porcelain)
    subcommand=${1-}
    case $subcommand in
        check) allowed_options+=(restart repair keyring admit diff) ;;
        apply)
            allowed_options+=(restart restart-when-safe restart-in-turn repair keyring admit backup keep-rollback retry)
            ;;
        firewall) allowed_options+=(admit) ;;
        remove) allowed_options+=(dry-run) ;;
        rollback | admit | fence | reset | stop | start | drain | undrain | restart | halt | reboot) ;;
        ping | proxies | heartbeats | log) ;;
        *) fail 'name a subcommand, such as check or apply; see --help' 2 ;;
    esac
    shift
    while (($# > 0)); do
        name=${1#--}
        if [[ $1 != -* ]]; then
            parse_positional_argument "$1"
        elif ! contains "$name" "${allowed_options[@]}"; then
            fail "$subcommand has no option ${1@Q}; see --help" 2
        elif [[ $name == @(root|repair|keyring|admit) ]]; then
            (($# > 1)) || fail "$1 needs a value" 2
            option[$name]=$2
            shift
        else
            option[$name]=1
        fi
        shift
    done
    validate_options
    if [[ ${option[root]+given} ]]; then
        root=$(cd "${option[root]}" && pwd -P)
        root=${root%/}
    fi
}

# admit and fence take a list of addresses before the host's directory. For fence, that list is optional.
parse_positional_argument() {
    local argument=$1
    if [[ $subcommand == admit && ! ${option[admit]+given} ]]; then
        option[admit]=$argument
    elif [[ $subcommand == fence && ! ${option[addresses]-} ]] && looks_like_addresses "$argument"; then
        option[addresses]=$argument
    elif [[ $host_dir ]]; then
        fail 'pass only one host directory' 2
    else
        host_dir=$argument
    fi
}

# A list of IP addresses has at least one digit, unlike the directory "..".
looks_like_addresses() {
    local text=$1
    [[ $text == +([0-9a-fA-F:.,]) && $text == *[0-9]* ]]
}

validate_options() {
    if [[ ${option[restart]-}${option[restart-when-safe]-}${option[restart-in-turn]-} == 11* ]]; then
        fail 'use only one of --restart, --restart-when-safe and --restart-in-turn' 2
    fi
    [[ ${option[repair]-reload} == @(reload|restart) ]] || fail '--repair needs reload or restart' 2
    [[ ${option[keyring]-keep} == @(keep|reset|switch) ]] || fail '--keyring needs keep, reset or switch' 2
    if [[ ($subcommand == admit || ${option[admit]+given}) && ${option[admit]-} != +([0-9a-fA-F:.,/]) ]]; then
        fail 'name the IP addresses to admit, such as 10.0.0.1,10.0.0.2' 2
    fi
    if [[ ${option[root]+given} && ! -d ${option[root]} ]]; then
        fail '--root needs a directory' 2
    fi
}
