namespace ConsulGen.Tests.Examples;

/// <summary>
/// Each feature, alone on top of what <c>init</c> writes, works without a warning, or is an error that names the
/// missing line.
/// </summary>
public sealed class FeatureDefaultTests
{
    private const string Server = "hosts/dc1/server1/";
    private const string Config = Server + "rootfs/etc/consul.d/consul.hcl";
    private const string Acl = "cluster/dc1/acl.json";
    private const string Unit = Server + "rootfs/etc/systemd/system/consul.service";
    private const string DropIn = Unit + ".d/consulgen-bind-address.conf";
    private const string Site = "server_name: c.example.org, ssl_certificate: /c.pem, ssl_certificate_key: /c.key";
    private const string Alerts = "prometheus: { scrape_agents: true, alerts: true";
    private const string Entry = "config_entries: [{ kind: service-defaults, name: web, protocol: http }]\n";
    private const string Script = "checks: [{ name: up, args: [/usr/bin/node, /opt/up.js], interval: 9s }]";

    private static readonly Lazy<string> Starter = new(() =>
    {
        using var scratch = new ScratchDirectory();
        Assert.Equal(0, Tool.Run("init", scratch["base.yml"]).ExitCode);
        return File.ReadAllText(scratch["base.yml"]);
    });

    [Theory]
    [InlineData("prometheus: true", Config, "https = \"127.0.0.1 10.0.0.1\"")]
    [InlineData("prometheus: { scrape_agents: servers, dashboard: true }", Config, "https = 8501")]
    [InlineData(Alerts + ", alertmanagers: [] }", "prometheus/prometheus.yml", "rule_files")]
    [InlineData("ui: true", Config, "https = 8501")]
    [InlineData("firewall: nftables", Server + "rootfs/etc/nftables.d/consul.nft", "8301")]
    [InlineData("dns_forward: unbound", Config, "enable_truncate")]
    [InlineData("backup: true", Server + "rootfs/usr/local/sbin/consul-backup", "run_on='all'")]
    [InlineData("backup: { after: [/bin/up] }", Server + "rootfs/usr/local/sbin/consul-backup", "run_on='leader'")]
    [InlineData("agent: { log_file: /var/log/consul/ }", Config, "log_rotate_max_files = 30")]
    [InlineData("agent: { watches: [{ type: service, service: consul, args: [/b] }] }", Acl, "watch-service-consul")]
    [InlineData("agent: { watches: [{ type: key, key: a, args: [/b] }] }", Acl, "watch-key-a")]
    [InlineData($"servers: {{ site: {{ {Site} }} }}", Config, "http_max_conns_per_client = 1000")]
    [InlineData("kv: { shop/color: red }", "cluster/dc1/kv.json", "shop/color")]
    [InlineData("apps: { shop: { user: shop } }", Acl, "app-shop")]
    [InlineData("services: { web: { port: 80 } }", Acl, "service-web")]
    [InlineData(Entry + "agent: { enable_local_script_checks: true }", DropIn, "CONSUL_HTTP_ADDR")]
    [InlineData(Entry + "systemd: { Service: { ExecStart: /opt/start } }", DropIn, "CONSUL_HTTP_ADDR")]
    public void a_feature_works_without_a_warning(string line, string file, string text)
    {
        var inventory = Compile(line);
        Assert.Empty(ListProblems(inventory).Select(Inputs.Show));
        Assert.Contains(text, Inputs.Built(inventory).Text(file), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(Alerts + " }", "`alertmanagers: []`")]
    [InlineData("prometheus: { scrape_agents: false, jobs: { a: { services: [] } } }", "`tls.https: true`")]
    [InlineData("prometheus: true\nacl: false", "`agent.addresses.https`")]
    [InlineData("agent: { client_addr: 0.0.0.0 }", "`tls: { https: true }`")]
    [InlineData("servers: { site: { server_name: c.example.org } }", "`site.ssl_certificate`")]
    [InlineData($"load_balancers: {{ site: {{ {Site} }}, hosts: {{ lb1: {{ address: 10.0.2.1 }} }} }}", "`ui: true`")]
    [InlineData($"{Entry}agent: {{ enable_local_script_checks: true, {Script} }}", "`clients`")]
    public void or_an_error_names_the_missing_line(string line, string help) =>
        Assert.Contains(
            help,
            Assert.Single(ListProblems(Compile(line)), finding => finding.Severity == Severity.Error).Help,
            StringComparison.Ordinal
        );

    [Theory]
    [InlineData($"agent: {{ enable_local_script_checks: true, {Script} }}", false)]
    [InlineData("agent: { watches: [{ type: nodes, args: [/usr/bin/java] }] }", false)]
    [InlineData("ui: true", true)]
    public void only_an_agent_without_commands_may_not_compile_code(string line, bool isDenied) =>
        Assert.Equal(isDenied, Regex.IsMatch(Inputs.Built(Compile(line)).Text(Unit), "MemoryDenyWriteExecute"));

    private static IEnumerable<Finding> ListProblems(Compilation inventory) =>
        inventory.Findings.Where(finding => finding.Severity > Severity.Info && !Inputs.IsAboutAge(finding));

    /// <param name="line">One that starts with a role is for dc1.</param>
    private static Compilation Compile(string line)
    {
        var yaml = line.Split(':')[0] is "servers" or "load_balancers" ? $"datacenters: {{ dc1: {{ {line} }} }}" : line;
        var source = new SourceText("prod.yml", $"extends: base.yml\n{yaml}\n");
        return Inputs.CompileFiles([source], "prod", read: (path, _) => new(new SourceText(path, Starter.Value)));
    }
}
