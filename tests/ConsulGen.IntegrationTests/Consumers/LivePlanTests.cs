using Xunit.Abstractions;

namespace ConsulGen.Tests.Consumers;

/// <summary>What plans and guides say about a change is true on real machines.</summary>
[Collection(nameof(OneAtATime))]
public sealed class LivePlanTests(ITestOutputHelper log)
{
    [ConditionalTheory(Needs.Lab)]
    [ConsulSince("1.7.3")]
    public void the_playbook_keeps_the_order_of_the_plan(string version) => Run("plan", version);

    [ConditionalTheory(Needs.Lab)]
    [ConsulSince("1.7.3")]
    public void tls_and_acls_are_turned_on_in_phases_without_a_lost_write(string version) => Run("phases", version);

    [ConditionalTheory(Needs.Lab, "openssl")]
    [ConsulSince("1.7.3")]
    public void the_secrets_of_a_stolen_host_become_useless(string version) => Run("stolen", version);

    [ConditionalTheory(Needs.Lab, "dig", "jq")]
    [ConsulSince("1.14.0")]
    public void a_safe_change_leaves_no_declared_user_without_an_answer(string version) =>
        log.WriteLine(Lab.RunScenario("switches", version, name: "switches"));

    private void Run(string scenario, string version) => log.WriteLine(Lab.RunScenario(scenario, version));
}
