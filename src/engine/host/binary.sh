# Checks that the host has the right version of Consul's binary.
#
# The engine or the user copies each version to BINARY-VERSION, such as /usr/local/bin/consul-1.21.4. This script makes
# BINARY a link to it, so an upgrade and its rollback only change that link. With install=external in install.conf, a
# package provides the binary, and the script only checks its version.
#
# Globals read: conf (install.conf), installed (the record of the last run),
#   process (PID:START_TIME of the running service), root (the path prefix of an image), binary, kind_of,
#   old_record_file, state_dir, subcommand, version
# Globals set: binary_checksum, needs_binary, running_version

# Prints a version such as 1.21.4 or 1.21.4+ent, or nothing if the program isn't Consul.
read_consul_version() {
    local program=$1
    # sed turns a first line such as "Consul v1.21.4-rc1+ent" into "1.21.4+ent".
    timeout 60 "$program" version 2>/dev/null |
        sed -n '1s/^Consul v\{0,1\}\([0-9.]*\)[^+]*\(+ent\)\{0,1\}.*/\1\2/p' || true
}

# Prints the file's inode, size and time of change. While these stay the same, the script needn't run or hash it again.
read_file_stamp() {
    local file=$1
    stat -Lc %i:%s:%Z "$file" 2>/dev/null || true
}

describe_version_output() {
    local program=$1
    echo "\`$program version\` says: $(timeout 60 "$program" version 2>&1 | sed -n 1p)"
}

# Notes drift if the program differs from the one that an earlier run has installed for this version.
# In that case it returns false, unless the engine has copied the program since the last run. Sets binary_checksum if
# the record has a checksum for this version.
verify_binary() {
    local program=$1
    local copies=$state_dir/programs # The engine appends the path of each binary that it copies.
    [[ ${installed[version]-} == "$version" && ${installed[binary_checksum]-} ]] || return 0
    binary_checksum=$(read_checksum "$program")
    [[ $binary_checksum != "${installed[binary_checksum]}" ]] || return 0
    add_drift "$program isn't the binary that ConsulGen installed" restart
    # The engine's last copy must be this program, be newer than the record, and be unmodified since.
    [[ $copies -nt $old_record_file && ! $program -nt $copies && $(tail -n 1 "$copies") == "$program" ]]
}

# Adds the link to wanted_paths, unless the binary already is the right one.
compare_binary() {
    local target=$binary-$version found_version
    [[ $binary ]] || return 0
    if [[ $root ]]; then # An image can be for another architecture, so its binary is never run.
        if [[ -x $root$target ]]; then
            add_wanted_path link "${target##*/}" 777 root root restart "$binary"
        fi
        return 0
    fi
    if [[ ${installed[binary_stamp]-} && ${installed[binary_stamp]} == "$(read_file_stamp "$binary")" ]]; then
        found_version=${installed[version]}
        if [[ $found_version == "$version" ]]; then
            binary_checksum=${installed[binary_checksum]}
            return 0
        fi
    else
        found_version=$(read_consul_version "$binary")
    fi
    if [[ ${conf[install]} == external ]]; then
        require_external_binary "$found_version"
        return 0
    fi
    # A binary with the right version stays, even if it isn't our link.
    if [[ $found_version == "$version" && ! $binary -ef $target ]] && verify_binary "$binary"; then
        return 0
    fi
    refuse_packaged_binary "$found_version"
    if [[ ! $binary -ef $target ]]; then
        add_wanted_path link "${target##*/}" 777 root root restart "$binary"
        found_version=$(read_consul_version "$target")
    fi
    if [[ $found_version != "$version" ]] || ! verify_binary "$target"; then
        request_binary "$target" "$found_version"
    fi
}

require_external_binary() {
    local found=$1
    [[ $found ]] || fail "$binary doesn't run. $(describe_version_output "$binary")"
    [[ $found == "$version" ]] || fail "$binary is Consul $found, but the inventory has $version. Install $version."
}

refuse_packaged_binary() {
    local found=$1
    if [[ $found && ! -L $binary ]] && { dpkg -S "$binary" || rpm -qf "$binary"; } &>/dev/null; then
        fail "$binary is Consul $found from a package, but the inventory has $version. Set consul.install: external."
    fi
}

# Handles a link target that is missing or wrong. check asks the engine to copy it, and apply fails.
request_binary() {
    local target=$1 found_version=$2
    if [[ $subcommand == check ]]; then
        # kind_of has the binary only if this run changes the link, which already counts as a difference.
        if [[ ! ${kind_of[$binary]-} && $found_version != "$version" ]]; then
            add_problem "$target isn't $version" restart
        fi
        needs_binary=1
        report needs_program "$target" "would need Consul $version as $target"
    elif [[ -e $target && $found_version != "$version" ]]; then
        fail "$target doesn't run as Consul $version. $(describe_version_output "$target")"
    elif [[ $found_version ]]; then
        fail "copy Consul $version to $target first. If that file is right, add its path to $STATE_DIR/programs"
    else
        fail "copy Consul $version to $target first"
    fi
}

# Sets running_version, and requires a restart if the agent's process runs another binary than the wanted one.
compare_running_binary() {
    local program=/proc/${process%:*}/exe
    # The process has the wanted version if it runs the binary, and neither a new link (kind_of) nor a copy is required.
    if [[ $program -ef $binary && ! ${kind_of[$binary]-}$needs_binary ]]; then
        running_version=$version
    elif [[ $(readlink "$program") == */@(consul|"${binary##*/}")*([^/]) ]]; then
        # The program's name starts with "consul" or the binary's name, as in "consul-1.20.1 (deleted)".
        running_version=$(read_consul_version "$program")
    else
        return 0 # The unit starts Consul through another program.
    fi
    [[ $running_version ]] || return 0
    report running "$running_version"
    if [[ $running_version != "$version" ]]; then
        add_problem "runs Consul $running_version, expected $version" restart
    elif [[ $binary_checksum && ! $program -ef $binary && $(read_checksum "$program") != "$binary_checksum" ]]; then
        add_drift "runs a different binary than $binary" restart
    fi
}

# Turns a regular binary into a link to BINARY-OLD_VERSION, so that a rollback only has to restore the link.
keep_old_binary() {
    local old
    [[ $binary && ${kind_of[$binary]-} == link && -f $binary && ! -L $binary && ! $root ]] || return 0
    old=$binary-$(read_consul_version "$binary")
    [[ $old != "$binary-$version" ]] || return 0 # A modified binary must not overwrite the right one.
    ln -f "$binary" "$old"
    ln -sfn "${old##*/}" "$binary"
}
