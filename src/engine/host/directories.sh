# Creates directories, and sets their owners and modes.
#
# A parent directory is "untrusted" if another user than root owns it, or if all users can write to it. Such a user
# could replace a directory below it with a symbolic link, and so make root change the owner of any other directory.
# The functions here prevent that. A group to which root has given write access is trusted.
#
# Globals read: conf (install.conf), root (the path prefix of an image), binary, data_dir, previous_owner, version,
#   wanted_paths
# Globals set: attributes_of (the wanted MODE UID GID), kind_of

# Succeeds if the directory is missing, or has the wrong owner or mode. Links are followed, but a data_dir that is a
# link is never reported as a difference.
directory_differs() {
    local path=$1
    local found
    if [[ -L $root$path && $path == "$data_dir" ]]; then return 1; fi
    found=$(stat -Lc '%a %u %g' -- "$root$path" 2>/dev/null) || return 0
    # Only root can change owners, so for other users only the mode counts.
    if [[ $EUID != 0 ]]; then found="${found%% *} ${attributes_of[$path]#* }"; fi
    [[ $found != "${attributes_of[$path]}" ]]
}

# Prints the highest untrusted parent of the path, or nothing if it has none.
read_untrusted_parent() {
    local parent=${1%/*} highest=''
    while [[ $parent && $EUID == 0 ]]; do
        if [[ $(find -H "$root$parent" -maxdepth 0 '(' ! -uid 0 -o -perm -o+w ')' 2>/dev/null) ]]; then
            highest=$parent
        fi
        parent=${parent%/*}
    done
    echo "$highest"
}

# Changes into the directory, so call it in a subshell. The caller then works on `.`, which nobody can replace.
# Below an untrusted parent, it returns false if the path has a link.
enter_without_links() {
    local path=$1
    local untrusted expected
    untrusted=$(read_untrusted_parent "$path")
    cd -P "$root${untrusted:-$path}/" || return
    [[ $untrusted ]] || return 0
    expected=$PWD${path#"$untrusted"}
    cd -P "$expected" && [[ $(realpath .) == "$expected" ]]
}

# Like enter_without_links. The owner of an untrusted parent can also move another directory to the path. So below such
# a parent, the directory must belong to its wanted owner or to the agent, or be empty.
enter_directory_safely() {
    local path=$1
    local uid agent_uid entries
    enter_without_links "$path" || return
    [[ $(read_untrusted_parent "$path") ]] || return 0
    read -r _ uid _ <<<"${attributes_of[$path]}"
    read_account_id passwd "${conf[user]-root}" agent_uid
    entries=$(find . -mindepth 1 -maxdepth 1 ! -name lost+found -print -quit)
    [[ ! $entries ]] || contains "$(stat -c %u .)" "$uid" "$agent_uid" "${previous_owner%:*}"
}

fail_for_unsafe_directory() {
    local path=$1 mode uid gid
    read -r mode uid gid <<<"${attributes_of[$path]}"
    fail "cannot change $path safely, because other users can write to $(read_untrusted_parent "$path"). \
Check where it leads, and run: chown $uid:$gid ${path@Q} && chmod 00$mode ${path@Q}"
}

# Adds missing parent directories to wanted_paths. GNU's `install -d` would give them the mode 755, but others don't.
add_missing_parents() {
    local path parent
    for path in "${wanted_paths[@]}"; do
        parent=${path%/*}
        while [[ $parent && ! -e $root$parent && ! ${kind_of[$parent]-} ]]; do
            add_wanted_path parent '' 755 root root none "$parent"
            parent=${parent%/*}
        done
    done
}

create_directories() {
    local path
    while IFS= read -r path; do # Sorting puts each parent before its children.
        if [[ ${kind_of[$path]} == @(directory|parent) ]]; then create_directory "$path"; fi
    done < <(printf '%s\n' "${wanted_paths[@]}" | sort)
}

# Creates the directory if it is missing, and gives it the wanted owner and mode.
create_directory() {
    local path=$1
    local mode uid gid untrusted
    read -r mode uid gid <<<"${attributes_of[$path]}"
    untrusted=$(read_untrusted_parent "$path")
    if [[ $untrusted && ${kind_of[$path]} == parent ]]; then
        kind_of[$path]=unrecorded # It is created together with its child, and later runs leave it alone.
        return
    fi
    if [[ ! -d $root$path && $untrusted ]]; then
        create_without_links "$path" ||
            fail "cannot create $path safely, because other users can write to $untrusted. Create it yourself."
    elif [[ ! -d $root$path ]]; then
        (umask 022 && install -d -m "$mode" "$root$path") || fail "cannot create $path"
        restore_labels "$path"
    fi
    # A linked data_dir never counts as different, but the agent must own its target. So a trusted link goes on too.
    directory_differs "$path" || [[ -L $root$path && ! $untrusted ]] || return 0
    (enter_directory_safely "$path" && set_current_directory_attributes "$mode" "$uid" "$gid") ||
        fail_for_unsafe_directory "$path"
}

# Creates the directory and its missing parents for root, and follows no link below an untrusted parent.
create_without_links() {
    local path=$1
    local parent=${path%/*}
    if [[ ! -d $root$parent ]]; then create_without_links "$parent" || return; fi
    (enter_without_links "$parent" && umask 022 && mkdir -- "${path##*/}")
}

# Also clears the setgid bit, which a new directory inherits and a numeric chmod keeps.
set_current_directory_attributes() {
    local mode=$1 uid=$2 gid=$3
    if [[ $EUID == 0 ]]; then chown "$uid:$gid" . || return; fi
    chmod "$mode" . && chmod g-s .
}

remove_empty_directories() {
    local directories=$1
    local path
    while IFS= read -r path; do
        if [[ $path ]]; then rmdir "$root$path" 2>/dev/null || true; fi
    done < <(sort -r <<<"$directories")
}

# Puppet's Consul module puts the binary below data_dir. If all users can enter a directory above the binary today,
# its wanted mode becomes 751 instead of 750, so that they can still run `consul`.
keep_binary_reachable() {
    local path target=$binary
    [[ $binary && ! $root && ${kind_of[$binary]-} != link ]] || return 0
    # Follow the user's own link, but not ConsulGen's link to BINARY-VERSION beside it.
    if [[ -L $binary && ! $binary -ef $binary-$version ]]; then target=$(realpath -m "$binary"); fi
    for path in "${wanted_paths[@]}"; do
        if [[ $target == "$path"/* && -d $path && $(stat -Lc %a "$path") == *[1357] ]]; then
            attributes_of[$path]=${attributes_of[$path]/#750/751}
        fi
    done
}
