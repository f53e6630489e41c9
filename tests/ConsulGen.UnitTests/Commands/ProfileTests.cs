namespace ConsulGen.Tests.Commands;

public sealed class ProfileTests : IDisposable
{
    private const string OneServer =
        "consul: { version: 2.1.1 }\ndatacenters: { dc1: { servers: { hosts: { a: { address: 10.0.0.1 } } } } }\n";

    private const string ThreeZones =
        "datacenters: { dc1: { servers: { hosts: { a: { address: 10.0.0.1, zone: a }, b: { address: 10.0.0.2, zone: b "
        + "}, c: { address: 10.0.0.3, zone: c } } } } }\n";

    private static readonly string[] Blocks = ["gossip: {}\n", "tls: { https: true }\n", "acl: {}\n"];

    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("dev", "info", 0)]
    [InlineData("default", "warning", 0)]
    [InlineData("production", "error", 1)]
    [InlineData("Production", "error", 1)]
    public void a_profile_sets_the_severity(string profile, string severity, int code)
    {
        var result = Tool.RunWith(OneServer, "lint", "-", "--profile", profile);
        Assert.Equal(code, result.ExitCode);
        Assert.StartsWith($"<stdin>:2:23: {severity} single-server:", result.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("dev")]
    [InlineData("production")]
    public void the_inventory_overrides_the_profile(string profile)
    {
        var result = Tool.RunWith(
            OneServer + "lint: { severity: { single-server: warning } }\n",
            "lint",
            "-",
            "--profile",
            profile
        );
        Assert.StartsWith("<stdin>:2:23: warning single-server:", result.Out, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("dev", 0)]
    [InlineData("production", 1)]
    public void decides_what_is_built(string profile, int code)
    {
        var path = _scratch.Write("x.yml", OneServer);
        var result = Tool.Run("build", path, "-o", _scratch["output"], "--profile", profile);
        Assert.Equal((code, code == 0), (result.ExitCode, Directory.Exists(_scratch["output/x"])));
    }

    [Theory]
    [InlineData("default", "info")]
    [InlineData("production", "warning")]
    public void a_release_without_support_matters_in_production(string profile, string severity) =>
        Assert.Contains(
            $"{severity} unmaintained-release: The community edition of Consul 1.15 gets no more fixes from HashiCorp, "
                + "as of 20",
            Tool.RunWith("consul: { version: 1.15.11 }\n" + ThreeZones, "lint", "-", "--profile", profile).Out,
            StringComparison.Ordinal
        );

    [Fact]
    public void production_reports_missing_security_with_its_fix()
    {
        const string Open =
            "consul: { version: 2.1.1 }\nagent: { client_addr: 0.0.0.0 }\nsecrets: { old: { env: OLD } }\n"
            + ThreeZones;
        Assert.Equal("api-without-acl", Assert.Single(Inputs.Findings(Open)).Rule);
        var found = Tool.RunWith(Open, "lint", "-", "--profile", "production");
        Assert.Equal(1, found.ExitCode);
        Says("2:23: error api-unencrypted", "Set `tls: { https: true }`");
        Says("3:24: warning unused-secret", "Use the secret, or remove it");
        Says("4:16: error acl-off", "Set `acl: true`");
        Says("4:16: error gossip-unencrypted", "Set `gossip: true`");
        Says("4:16: error rpc-unencrypted", "Set `tls: { verify: full }`");

        const string Secured =
            "consul: { version: 2.1.1 }\nagent: { client_addr: 0.0.0.0 }\ngossip: {}\ntls: { https: true }\nacl: "
            + "{}\nsecrets: { gossip_key: { env: KEY } }\n";
        Assert.Equal("", Tool.RunWith(Secured + ThreeZones, "lint", "-", "--profile", "production").Out);

        void Says(string rule, string help)
        {
            var at = found.Out.IndexOf(rule, StringComparison.Ordinal);
            Assert.True(at >= 0, $"{rule} is not in\n{found.Out}");
            Assert.StartsWith(
                "help: " + help,
                found.Out[found.Out.IndexOf("help: ", at, StringComparison.Ordinal)..],
                StringComparison.Ordinal
            );
        }
    }

    [Theory]
    [InlineData("gossip: { verify: none }", "gossip-unencrypted", "Agents still send gossip without encryption")]
    [InlineData("gossip: { verify: outgoing }", "gossip-unencrypted", "Agents still accept gossip without encryption")]
    [InlineData("tls: { verify: outgoing }", "rpc-unencrypted", "accept connections without a certificate")]
    [InlineData("tls: { verify: none }", "rpc-unencrypted", "without verified TLS")]
    [InlineData("acl: { default_policy: allow }", "acl-off", "`default_policy` allows requests without a token")]
    [InlineData("acl: { enabled: false }", "acl-off", "run without ACLs")]
    [InlineData("agent: { addresses: { http: 10.0.0.1 } }", "api-unencrypted", "listens on 10.0.0.1, port 8500")]
    public void production_reports_partial_security(string half, string rule, string message)
    {
        var rest = string.Concat(Blocks.Where(b => b[..3] != half[..3]));
        var found = Tool.RunWith(
            $"consul: {{ version: 2.1.1 }}\n{half}\n{rest}secrets: {{ gossip_key: {{ env: KEY }} }}\n" + ThreeZones,
            "lint",
            "-",
            "--profile",
            "production"
        );
        Assert.Contains($"error {rule}: ", found.Out, StringComparison.Ordinal);
        Assert.Contains(message, found.Out, StringComparison.Ordinal);
    }

    [Fact]
    public void the_profile_does_not_change_the_bundle()
    {
        var path = _scratch.Write("x.yml", OneServer);
        Tool.Run("build", path, "-o", _scratch["output"], "--profile", "dev");
        Assert.Equal(0, Tool.Run("build", path, "-o", _scratch["output"], "--check").ExitCode);
    }

    [Fact]
    public void another_name_is_wrong_usage() =>
        Assert.Equal(2, Tool.RunWith(OneServer, "lint", "-", "--profile", "staging").ExitCode);
}
