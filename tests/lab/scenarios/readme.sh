# shellcheck shell=bash source=readme-common.sh
# A team follows only the README of a committed bundle: for the first start, and for the usual changes. Its commands
# run as printed.
. "${BASH_SOURCE[0]%/*}/readme-common.sh"

title 'the first start'
if [[ $balancer ]]; then add_include "$(print_section Deploy | grep -oP '^- .\Kinclude .*;')"; fi
[[ ! $(print_step Deploy 2) ]]
succeeds follow_step Deploy 1
eventually is_complete
eventually resolves consul "${servers[@]}"
has_no_management_token
[[ ! $balancer ]] || has_only_our_kernel_settings

if is_external && [[ -d secrets ]]; then
    title 'the commands for the first start stop in a running cluster'
    fails "isn't a new cluster" follow_step Deploy 1
    has_no_management_token
fi

# shellcheck source=readme-changes.sh
. "${BASH_SOURCE[0]%/*}/readme-changes.sh"
