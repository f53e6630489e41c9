using System.IO.Compression;
using System.Runtime.Versioning;
using System.Security.Cryptography;

namespace ConsulGen.Tests.Install;

/// <summary>The files and secrets of the example with pools. The lab boots machines from them.</summary>
[SupportedOSPlatform("linux")]
public sealed class PoolTests : IDisposable
{
    private static readonly string Inventory = Repository.PathOf("inventories/pools/prod.yml");

    private readonly ScratchDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void the_example_is_ready_for_production() =>
        Assert.Equal("OK: 2 pools, no problems.\n", Tool.Run("lint", Inventory, "--profile", "production").Error);

    [Theory]
    [InlineData("servers")]
    [InlineData("workers")]
    public void compressed_user_data_fits_into_ec2(string pool)
    {
        using var compressed = new MemoryStream();
        using (var gzip = new GZipStream(compressed, CompressionLevel.Optimal, leaveOpen: true))
            gzip.Write(File.ReadAllBytes($"{Build()}/pools/dc1/{pool}/cloud-init.yml"));
        Assert.InRange(compressed.Length, 1000, 16384);
    }

    [ConditionalFact("tofu")]
    public void opentofu_gets_the_ports_the_hash_and_both_parts_of_the_user_data()
    {
        var (pool, module) = ($"{Build()}/pools/dc1/servers", Directory.CreateDirectory(_directory["module"]).FullName);
        File.Copy(Repository.PathOf("inventories/pools/main.tf"), $"{module}/main.tf");
        string[] variables = ["-var", $"pool={pool}", "-var", "cloud_config=#cloud-config\nruncmd: [our-setup]"];

        var applied = Run.Program("tofu", ["apply", "-auto-approve", .. variables], directory: module);

        Assert.True(applied.ExitCode == 0, applied.Error);
        var outputs = JsonNode.Parse(Run.Program("tofu", ["output", "-json"], directory: module).Out)!;
        var ingress = outputs["ingress"]!["value"]!.AsObject().Select(rule => rule.Value!);
        Assert.Contains(
            "udp 8301 10.0.0.0/16",
            ingress.Select(rule => $"{rule["protocol"]} {rule["from_port"]} {rule["networks"]![0]}")
        );
        var settings = JsonNode.Parse(File.ReadAllText($"{pool}/rootfs/etc/consul-pool/settings.json"))!;
        Assert.Equal((string?)settings["hash"], (string?)outputs["hash"]!["value"]);
        var compressed = Convert.FromBase64String((string)outputs["user_data"]!["value"]!);
        Assert.InRange(compressed.Length, 1000, 16384);
        using var reader = new StreamReader(new GZipStream(new MemoryStream(compressed), CompressionMode.Decompress));
        Assert.Matches("(?s)^#cloud-config-archive.*consul-boot.service.*our-setup", reader.ReadToEnd());
    }

    [ConditionalFact("packer")]
    public void packer_finds_all_files_of_an_image()
    {
        File.WriteAllText(_directory["consul"], "");
        string[] variables =
        [
            $"-var=pool={Build()}/pools/dc1/workers",
            $"-var=consul={_directory["consul"]}",
            "-var=host=127.0.0.1",
            $"-var=key_file={_directory["key"]}",
        ];
        using (var key = RSA.Create())
            File.WriteAllText(_directory["key"], key.ExportRSAPrivateKeyPem());

        var ran = Run.Program(
            "packer",
            ["validate", .. variables, Repository.PathOf("inventories/pools/image.pkr.hcl")],
            environment: [("CHECKPOINT_DISABLE", "1"), ("HOME", _directory.Path)]
        );

        Assert.True(ran.ExitCode == 0, ran.Out + ran.Error);
    }

    [ConditionalFact("bash", "systemctl")]
    public void an_image_needs_no_secrets_and_starts_consul_only_through_its_boot_unit()
    {
        var (bundle, root) = (Build(), Directory.CreateDirectory(_directory["image"]).FullName);
        string[] install = [Consumers.BundleHost.Script, "apply", "--root", root, $"{bundle}/pools/dc1/workers"];

        var first = Run.Program("bash", install);

        Assert.Equal((0, ""), (first.ExitCode, first.Error));
        Assert.Equal(
            [
                "consul-boot.service",
                "consul-firewall-watch.service",
                "consul-firewall.service",
                "consul-rejoin.service",
            ],
            Directory.GetFiles($"{root}/etc/systemd/system/multi-user.target.wants").Select(Path.GetFileName).Order()
        );
        Assert.False(Directory.Exists($"{root}/etc/consul.d"));
        Assert.Equal(new ProgramResult(0, "workers: nothing to do\n", ""), Run.Program("bash", install));
    }

    [Fact]
    public void only_servers_get_a_key_and_a_management_token_of_their_own()
    {
        Secrets("--new-cluster");
        var (servers, workers) = (Show("servers"), Show("workers"));

        Assert.Equal(["agent_token", "gossip_key"], workers["values"]!.AsObject().Select(v => v.Key).Order());
        Assert.Equal(["/etc/consul.d/tls/ca.pem"], workers["files"]!.AsObject().Select(f => f.Key));
        Assert.Equal(Secrets("--show", "dc1.servers.management"), (string?)servers["values"]!["pool:management"]);
        Assert.Contains("PRIVATE KEY", servers.ToJsonString(), StringComparison.Ordinal);
        Assert.DoesNotContain(Secrets("--show", "management.token"), servers.ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    public void the_secrets_have_both_gossip_keys_during_a_rotation_and_a_new_version_for_a_new_token()
    {
        Secrets("--new-cluster");
        var (old, version) = (Secrets("--show", "gossip.key"), (string?)Show("workers")["version"]);

        Secrets("--rotate", "gossip.key");
        var next = Secrets("--show", "gossip.key");
        Assert.Equal([old, next], ListKeys());
        Secrets("--drop-previous", "gossip.key");
        Assert.Equal([next], ListKeys());
        Assert.Equal(version, (string?)Show("workers")["version"]);

        Secrets("--rotate", "dc1.workers.agent");
        Assert.NotEqual(version, (string?)Show("workers")["version"]);

        IEnumerable<string> ListKeys() => Show("workers")["gossip_keys"]!.AsArray().GetValues<string>();
    }

    private string Build()
    {
        Assert.Equal(0, Tool.Run("build", Inventory, "-o", _directory["output"]).ExitCode);
        return _directory["output/prod"];
    }

    private JsonNode Show(string pool) => JsonNode.Parse(Secrets("--show", $"pools/dc1/{pool}"))!;

    private string Secrets(params string[] options)
    {
        var ran = Tool.Run(["secrets", Inventory, "-o", _directory["secrets"], .. options]);
        Assert.True(ran.ExitCode == 0, ran.Error);
        return ran.Out.TrimEnd();
    }
}
