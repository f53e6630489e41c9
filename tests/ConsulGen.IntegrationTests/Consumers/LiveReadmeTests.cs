namespace ConsulGen.Tests.Consumers;

/// <summary>Follows a bundle's README word for word on new machines.</summary>
[Collection(nameof(ClusterConsumerTests))]
public sealed class LiveReadmeTests
{
    [NamespaceTheory(Lab.Ssh, Lab.Ansible, Lab.Systemd, "nginx", "supervisord", "curl", OfRoot = true)]
    [ConsulSince("1.8.4", "ha-lb")]
    [ConsulSince("1.8.4", "multi-dc")]
    [ConsulSince("1.8.4", "production")]
    [ConsulSince("1.8.4", "supervisor")]
    public void ansible_starts_a_cluster(string version, string name)
    {
        var inventory = Lab.Example(name, version);
        var readme = Inputs.Build(inventory).Text("README.md");

        var output = Lab.Run(
            name,
            inventory,
            $"""
            cd ~
            {SecretsBlock(readme, name)}
            cd ~/bundles/{name}
            {Block(readme, "Deploy with Ansible")}
            {Block(readme, "Deploy with Ansible")}
            add_host prometheus 10.255.0.1
            on prometheus 'groupadd --system prometheus'
            {Block(readme, "Prometheus")}
            echo "== verify"
            {Block(readme, "Verify")}
            """
        );

        CheckMembers(readme, output[output.LastIndexOf("== verify", StringComparison.Ordinal)..]);
        Assert.Equal(4, Regex.Count(output, "^PLAY RECAP", RegexOptions.Multiline));
        var last = output[output.LastIndexOf("PLAY RECAP", StringComparison.Ordinal)..];
        Assert.DoesNotMatch("changed=[1-9]|failed=[1-9]|unreachable=[1-9]", last);
    }

    [NamespaceTheory(Lab.Ssh, Lab.Systemd, "curl", OfRoot = true)]
    [ConsulSince("1.10.11")]
    public void commands_by_hand_start_a_cluster(string version)
    {
        var inventory = $$"""
            consul: { version: {{version}} }
            agent: { data_dir: /opt/consul }
            gossip: {}
            tls: {}
            acl: {}
            datacenters:
              dc1:
                servers: { hosts: { "server[1:3]": { address: "10.0.0.[1:3]" } } }
                clients: { hosts: { web1: { address: 10.0.1.1, services: { web: { port: 80 } } } } }
            """;
        var readme = Inputs.Built(Inputs.Compile(inventory, "hand")).Text("README.md");
        var blocks = Blocks(readme, "Deploy by hand");
        Assert.Equal(2, blocks.Count);

        var output = Lab.Run(
            "hand",
            inventory,
            $"""
            cd ~
            {SecretsBlock(readme, "hand")}
            cd ~/bundles/hand
            for host in 10.0.0.1 10.0.0.2 10.0.0.3 10.0.1.1; do
                scp -q ~/consul/{version}/consul root@$host:/usr/local/bin/consul-{version}
            done
            {blocks[0]}
            {For("server2", "10.0.0.2")}
            {For("server3", "10.0.0.3")}
            sleep 10
            {blocks[1]}
            {For("web1", "10.0.1.1")}
            sleep 5
            {Block(readme, "Verify")}
            """
        );

        CheckMembers(readme, output);

        string For(string host, string address) =>
            blocks[0]
                .Replace("server1", host, StringComparison.Ordinal)
                .Replace("10.0.0.1", address, StringComparison.Ordinal);
    }

    /// <summary>Comments after the commands contain the expected output.</summary>
    private static void CheckMembers(string readme, string output)
    {
        var section = Block(readme, "Verify");
        Assert.Equal(Sum(@"# (\d+) members?, all alive"), Regex.Count(output, @" alive +(server|client) "));
        Assert.Equal(Sum(@"# (\d+) voters?"), Regex.Count(output, @" (leader|follower) +true "));
        Assert.Equal(Regex.Count(section, "one is the leader"), Regex.Count(output, @" leader +true "));

        int Sum(string pattern) =>
            Regex.Matches(section, pattern).Sum(m => int.Parse(m.Groups[1].Value, CultureInfo.InvariantCulture));
    }

    /// <summary>The README assumes the default file name, but the lab names the inventory after its bundle.</summary>
    private static string SecretsBlock(string readme, string name) =>
        Block(readme, "Secrets").Replace("inventory.yml", name + ".yml", StringComparison.Ordinal);

    private static string Block(string readme, string title) => string.Join('\n', Blocks(readme, title));

    private static List<string> Blocks(string readme, string title)
    {
        const RegexOptions Lines = RegexOptions.Multiline | RegexOptions.Singleline;
        var section = Regex.Match(readme, $"^## {title}\n(.*?)(^## |\\z)", Lines).Groups[1].Value;
        return [.. Regex.Matches(section, "^```sh\n(.*?)^```$", Lines).Select(m => m.Groups[1].Value)];
    }
}
