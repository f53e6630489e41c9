namespace ConsulGen.Tests.Commands;

/// <summary>
/// <c>plan --cluster-state</c> and <c>drift</c> accept every state of a captured cluster: hosts that are missing, down, unknown
/// or run another release, in an inventory where load balancers, firewalls and external services refer to them.
/// </summary>
public sealed class CapturedClusterTests : IDisposable
{
    private const string Inventory = """
        consul: { version: 1.21.4 }
        agent: { data_dir: /opt/consul, client_addr: 0.0.0.0 }
        firewall: nftables
        secrets: { gossip: { env: GOSSIP } }
        gossip: { key: { secret: gossip } }
        tls: {}
        backup: { every: 1h }
        config_entries: [{ kind: service-defaults, name: web, protocol: http }]
        prometheus: { scrape_agents: true, alerts: true, address: 10.0.8.1, jobs: { apps: { tag: metrics } } }
        datacenters:
          dc1:
            servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
            clients:
              services: { web: { port: 80, tags: [metrics] } }
              hosts: { "c[1:3]": { address: "10.0.1.[1:3]" } }
            load_balancers:
              listeners: { servers: [http], clients: [dns] }
              hosts: { lb1: { address: 10.0.0.9 }, lb2: { address: 10.0.0.10, software: haproxy } }
            external_services:
              printer: { address: 10.0.9.1, registered_by: c1, services: { ipp: { port: 631 } } }
              scanner: { address: 10.0.9.2, registered_by: s3, services: { scan: { port: 80 } } }
        """;

    private static readonly string[] Names = ["s1", "s2", "s3", "c1", "c2", "c3"];

    private static readonly string[] What = ["gone", "down", "older", "renamed", "moved", "twice"];

    /// <summary>Changes from the old to the new inventory: none, more hosts, another release.</summary>
    private static readonly Func<string, string>[] Changes =
    [
        inventory => inventory,
        inventory => inventory.Replace("[1:3]", "[1:4]", StringComparison.Ordinal),
        inventory => inventory.Replace("1.21.4", "1.21.5", StringComparison.Ordinal),
    ];

    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    public static TheoryData<string> States =>
        [.. Names.SelectMany(name => What.Select(what => $"{name} {what}")), "all there", "x9 unknown", "all gone"];

    [Theory]
    [MemberData(nameof(States))]
    public void a_plan_starts_from_a_capture_or_explains_why_it_cannot(string state)
    {
        var directory = Capture(state);
        var old = _scratch.Write("old.yml", Inventory);
        foreach (var change in Changes)
        {
            var next = _scratch.Write("new.yml", change(Inventory));
            foreach (var format in (string[])["text", "json", "markdown", "ansible"])
            {
                var ran = Tool.Run("plan", old, next, "--cluster-state", directory, "--format", format);
                Assert.True(ran.ExitCode is 0 or 1, ran.Error);
            }
        }
    }

    [Theory]
    [MemberData(nameof(States))]
    public void drift_compares_a_capture_with_the_inventory(string state)
    {
        var directory = Capture(state);
        var inventory = _scratch.Write("old.yml", Inventory);
        var ran = Tool.Run(
            "drift",
            inventory,
            "--members",
            directory + "/members.txt",
            "--raft",
            directory + "/raft.txt"
        );

        // If two members have the same name, the running one counts.
        var isSame = state == "all there" || state.EndsWith("twice", StringComparison.Ordinal);
        Assert.Equal((isSame ? 0 : 3, ""), (ran.ExitCode, ran.Error));
    }

    /// <summary>Files of the other hosts still contain it, so nothing changes there.</summary>
    [Theory]
    [InlineData("c2 gone", "+ c2 new client")]
    [InlineData("s3 gone", "+ s3 new server + scanner-scan at s3 new external service")]
    public void a_missing_host_changes_no_other_one(string state, string expected)
    {
        var inventory = _scratch.Write("old.yml", Inventory);
        var ran = Tool.Run("plan", inventory, inventory, "--cluster-state", Capture(state));

        var changes = ran.Out.Split("\nChanges\n")[1].Split("\n\n")[0];
        Assert.Equal(expected, string.Join(' ', changes.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries)));
    }

    [Theory]
    [InlineData("c1 gone", true)]
    [InlineData("c2 gone", false)]
    public void a_missing_host_registers_its_external_services_again(string state, bool registers)
    {
        var inventory = _scratch.Write("old.yml", Inventory);
        var ran = Tool.Run("plan", inventory, inventory, "--cluster-state", Capture(state));

        Assert.Equal(registers, ran.Out.Contains("Register external services", StringComparison.Ordinal));
    }

    [Fact]
    public void a_file_that_is_missing_or_empty_is_named()
    {
        var inventory = _scratch.Write("old.yml", Inventory);
        foreach (var file in (string[])["members.txt", "raft.txt"])
        {
            var directory = Capture("all there");
            File.WriteAllText(Path.Join(directory, file), "");
            var empty = Tool.Run("plan", inventory, inventory, "--cluster-state", directory);
            File.Delete(Path.Join(directory, file));
            var missing = Tool.Run("plan", inventory, inventory, "--cluster-state", directory);
            foreach (var ran in new[] { empty, missing })
            {
                Assert.Equal(2, ran.ExitCode);
                Assert.Contains(file, ran.Error, StringComparison.Ordinal);
            }
        }
    }

    private string Capture(string state)
    {
        var (who, what) = state.Split(' ') is [var first, var second] ? (first, second) : ("", "");
        var members = new List<string> { "Node  Address  Status  Type  Build  Protocol  DC  Partition  Segment" };
        var peers = new List<string> { "Node  ID  Address  State  Voter  RaftProtocol" };
        foreach (var name in Names)
        {
            var isThis = name == who || who == "all";
            if (isThis && what == "gone")
                continue;
            var (number, isServer) = (name[1..], name[0] == 's');
            var address = $"10.0.{(isServer ? 0 : 1)}.{(isThis && what == "moved" ? "20" + number : number)}";
            var shown = isThis && what == "renamed" ? name + "-old" : name;
            var status = isThis && what == "down" ? "failed" : "alive";
            var release = isThis && what == "older" ? "1.20.6" : "1.21.4";
            var type = isServer ? "server" : "client";
            var member = $"{shown}  {address}:8301  {status}  {type}  {release}  2  dc1  default  <all>";
            members.Add(member);
            if (isThis && what == "twice")
                members.Add(member.Replace("alive", "left", StringComparison.Ordinal));
            if (!isServer)
                continue;
            var role = peers.Count == 1 ? "leader" : "follower";
            peers.Add($"{shown}  {number}1111111-1111-1111-1111-111111111111  {address}:8300  {role}  true  3");
        }

        if (what == "unknown")
            members.Add($"{who}  10.0.7.7:8301  alive  client  1.21.4  2  dc1  default  <all>");
        _scratch.Write("captured/members.txt", string.Join('\n', members) + "\n");
        _scratch.Write("captured/raft.txt", string.Join('\n', peers) + "\n");
        return _scratch["captured"];
    }
}
