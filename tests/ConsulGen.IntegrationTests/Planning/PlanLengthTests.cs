namespace ConsulGen.Tests.Planning;

/// <summary>A routine change has a short plan without warnings, however large the cluster is.</summary>
public sealed class PlanLengthTests
{
    private const int MaxLines = 30;

    public static TheoryData<int, int> Sizes =>
        TestRequirements.RunsSlowTests ? new() { { 1, 2 }, { 1, 4997 }, { 5, 997 } } : new() { { 1, 2 }, { 5, 47 } };

    [Theory]
    [MemberData(nameof(Sizes))]
    public void routine_changes_fit_on_one_screen(int datacenters, int clients)
    {
        var old = $$"""
            name: prod
            consul: { version: 1.21.4 }
            agent: { data_dir: /opt/consul, primary_datacenter: dc1 }
            gossip: {}
            tls: {}
            acl: {}
            firewall: nftables
            datacenters:
            {{string.Concat(Enumerable.Range(1, datacenters).Select(Datacenter))}}
            """;
        (string From, string To)[] changes =
        [
            ("        # dc1", "        new1: { address: 10.1.99.1 }"),
            ("\"dc1-s[1:3]\": { address: \"10.1.0.[1:3]\" }", "\"dc1-s[2:4]\": { address: \"10.1.0.[2:4]\" }"),
            ("1.21.4", "1.22.2"),
        ];
        using var directory = new ScratchDirectory();
        foreach (var (from, to) in changes)
        {
            var next = directory.Write("new.yml", old.Replace(from, to, StringComparison.Ordinal));
            var plan = Tool.Run("plan", directory.Write("old.yml", old), next, "--detailed-exitcode");
            Assert.True(plan is { ExitCode: 3, Lines: { Length: <= MaxLines } }, plan.Out + plan.Error);
            Assert.StartsWith("Safe: ", plan.Out, StringComparison.Ordinal);
            // The pattern names each changed host for Ansible, so it can't be shortened like a sentence.
            var path = "inventories/eu"; // The length of the temporary directory differs between machines.
            var lines = plan.Lines.Select(line => line.Replace(directory.Path, path, StringComparison.Ordinal));
            Assert.All(lines, line => Assert.InRange(line.Length, 0, 200));
        }

        string Datacenter(int dc) =>
            $$"""
                  dc{{dc}}:
                    servers: { hosts: { "dc{{dc}}-s[1:3]": { address: "10.{{dc}}.0.[1:3]" } } }
                    clients:
                      services: { web: { port: 80 } }
                      hosts:
                {{string.Concat(
                    Enumerable.Range(0, clients).Select(i =>
                        $"        dc{dc}-web{i}: {{ address: 10.{dc}.{1 + (i / 250)}.{1 + (i % 250)} }}\n"
                    )
                )}}
                        # dc{{dc}}

                """;
    }
}
