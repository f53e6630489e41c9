# --- The owners and modes of directories. The comparison and the change both decide with these functions. ---

directory_differs() { # PATH. A link to the data never does. Of another link, the target counts.
    local found
    [[ ! -L $root$1 || $1 != "$data_dir" ]] || return 1
    found=$(stat -Lc '%a %u %g' -- "$root$1" 2>/dev/null) || return 0
    if [[ $EUID != 0 ]]; then found="${found%% *} ${attributes[$1]#* }"; fi
    [[ $found != "${attributes[$1]}" ]]
}

find_open_parent() { # PATH: prints the highest directory above it in which another user than root can put a link
    local above=$1 top=''
    while above=${above%/*} && [[ $above && $EUID == 0 ]]; do
        if [[ $(find -H "$root$above" -maxdepth 0 '(' ! -uid 0 -o -perm -2 ')' 2>/dev/null) ]]; then top=$above; fi
    done
    echo "$top"
}

# Below an open parent, root changes only a directory that no link leads to, and that has the right owner or the
# agent's. It works on `.`, which nobody can replace.
enter_directory() { # PATH. Call it in a subshell.
    local top expected mode uid gid agent_uid
    top=$(find_open_parent "$1")
    cd -P "$root${top:-$1}" || return
    [[ $top ]] || return 0
    expected=$PWD${1#"$top"}
    read -r mode uid gid <<<"${attributes[$1]}"
    find_id passwd "${conf[user]-root}" agent_uid
    cd -P "$expected" && [[ $PWD == "$expected" && $(stat -c %u .) == @("$uid"|"$agent_uid") ]]
}

fail_for_directory() { # PATH
    local mode uid gid
    read -r mode uid gid <<<"${attributes[$1]}"
    fail "cannot change $1 safely, because other users can write to $(find_open_parent "$1"). Check where it leads, \
and run: chown $uid:$gid ${1@Q} && chmod 00$mode ${1@Q}"
}

create_directory() { # PATH
    local mode uid gid top as_owner=()
    read -r mode uid gid <<<"${attributes[$1]}"
    top=$(find_open_parent "$1")
    if [[ $top && ${kinds[$1]} == parent ]]; then # The owner of what is below it creates it.
        kinds[$1]=unrecorded
        return
    fi
    if [[ ! -d $root$1 ]]; then
        if [[ $top ]]; then as_owner=(setpriv --reuid "$uid" --regid "$gid" --clear-groups); fi
        (umask 022 && cd "$root$top/" && "${as_owner[@]}" install -d -m "$mode" ".${1#"$top"}") ||
            fail "cannot create $1${top:+ as its owner. Create it yourself: other users can write to $top}"
    fi
    # The agent must be able to write where a link to its data leads.
    directory_differs "$1" || [[ -L $root$1 && ! $top ]] || return 0
    (enter_directory "$1" && set_attributes "$mode" "$uid" "$gid") || fail_for_directory "$1"
}

set_attributes() { # MODE UID GID, of the current directory. It can have inherited the setgid bit.
    if [[ $EUID == 0 ]]; then chown "$2:$3" . || return; fi
    chmod "$1" . && chmod g-s .
}

keep_binary_reachable() { # Puppet puts it below data_dir. Users who can run it today keep the way to it.
    local path target=$binary
    [[ $binary && ! $root && ${kinds[$binary]-} != link ]] || return 0
    if [[ -L $binary && ! $binary -ef $binary-$version ]]; then target=$(realpath -m "$binary"); fi
    for path in "${paths[@]}"; do
        if [[ $target == "$path"/* && -d $path && $(stat -Lc %a "$path") == *[1357] ]]; then
            attributes[$path]=${attributes[$path]/#750/751}
        fi
    done
}
