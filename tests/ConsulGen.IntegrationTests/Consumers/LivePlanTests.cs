using Xunit.Abstractions;

namespace ConsulGen.Tests.Consumers;

/// <summary>What plans and guides say about a change is true on real machines.</summary>
[Collection(nameof(OneAtATime))]
public sealed class LivePlanTests(ITestOutputHelper log)
{
    [LabTheory]
    [ConsulSince("1.7.3")]
    public void the_playbook_keeps_the_order_of_the_plan(string version) => Run("plan", version);

    [LabTheory]
    [ConsulSince("1.7.3")]
    public void tls_and_acls_are_turned_on_in_phases_without_a_lost_write(string version) => Run("phases", version);

    [LabTheory("openssl")]
    [ConsulSince("1.7.3")]
    public void the_secrets_of_a_stolen_host_become_useless(string version) => Run("stolen", version);

    [LabTheory("jq")]
    [ConsulSince("1.7.3")]
    public void the_procedures_by_hand_work(string version)
    {
        var section = DocPage.Text("docs/playbook.md").Split("\n## Deploy without Ansible\n")[1];
        var guide = Regex.Replace(section, "version: [0-9.]+", "version: " + version);
        var blocks = Regex
            .Matches(guide, "^```.+?\n(.*?)^```$", RegexOptions.Multiline | RegexOptions.Singleline)
            .Select(m => m.Groups[1].Value)
            .ToArray();
        if (
            blocks is not [var inventory, var build, var functions, var restart, var add, var remove, var join, var key]
        )
            throw new InvalidOperationException("The guide has other blocks of code than this test runs.");

        var output = Lab.Run(
            "prod",
            inventory,
            $$"""
            set -o pipefail
            sleep() { ((SECONDS < 600)) || exit 1; command sleep "$@"; } # The guide waits without a limit.
            deploy >~/log || { cat ~/log; false; }
            cd ~ && mv secrets first && mkdir secrets && mv first secrets/prod && ln -s bundles output
            build() {
            {{build}}
            }
            processes() { for i; do on "server$i" 'pgrep -x consul'; done; }
            {{functions}}
            api server2 kv/kept -X PUT -d value

            edit 's/^agent: { /&disable_coordinates: true, /' && build
            before=$(processes 1 2 3)
            {{restart}}
            [[ ! $(processes 1 2 3 | paste - <(echo "$before") | awk '$1 == $2') ]]

            before=$(processes 2 3)
            edit 's/1:3/1:4/g' '$a lint: { ignore: { even-server-count: a server is replaced } }' && build
            (cd output/prod && start_hosts && copy_programs)
            {{add}}
            {{remove}}
            edit 's/1:4/2:4/g' '/^lint:/d' && build
            {{join}}
            {{key}}
            [[ $(processes 2 3) == "$before" ]]
            keys=$(api server4 operator/keyring | jq -r '[.[].Keys | keys[]] | unique[]')
            [[ $keys == "$(<secrets/prod/gossip.key)" ]]
            [[ $(api server4 'kv/kept?raw') == value ]]
            """
        );

        log.WriteLine(output);
    }

    private void Run(string scenario, string version) => log.WriteLine(Lab.RunScenario(scenario, version));
}
