using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Xunit.Abstractions;

namespace ConsulGen.Tests.Consumers;

/// <summary>
/// Compares <c>lint</c>, <c>import</c> and <c>--verify</c> with a real agent, on random directories. It tries a fifth
/// of <c>CONSULGEN_FUZZ</c>.
/// </summary>
public sealed class AgentFilesTests : IDisposable
{
    private const string Token = "planted-recovery-token";

    /// <summary>With these errors, <c>lint</c> says that Consul refuses a file.</summary>
    private static readonly string[] FormRules = ["config-syntax", "unknown-agent-key", "wrong-type"];

    private readonly ScratchDirectory _directory = new();
    private readonly string _address = $"127.{Random.Shared.Next(100, 250)}.{Random.Shared.Next(250)}.1";
    private readonly ITestOutputHelper _log;

    public AgentFilesTests(ITestOutputHelper log)
    {
        _log = log;
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=client.dc1.consul", key, HashAlgorithmName.SHA256);
        using var certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddYears(1));
        _directory.Write("agent.pem", certificate.ExportCertificatePem());
        _directory.Write("agent.key", key.ExportECPrivateKeyPem());
    }

    public void Dispose() => _directory.Dispose();

    [ConditionalTheory(Needs.Consul)]
    [ConsulSince("1.7.3")]
    public async Task lint_and_import_read_random_files_as_consul_does(string version)
    {
        var outcomes = new List<string>();
        var failures = new List<string>();
        foreach (var seed in Fuzz.Seeds.Take(Fuzz.Count / 5))
        {
            var files = new RandomAgentFiles(seed, ConsulVersion.Parse(version)!.Value);
            try
            {
                outcomes.Add(await Compare(files, version));
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                failures.Add($"seed {seed}: {(e is Xunit.Sdk.XunitException ? e.Message : e)}\n{files}");
            }
        }

        _log.WriteLine(string.Join(", ", outcomes.CountBy(outcome => outcome)));
        Assert.True(failures.Count == 0, string.Join("\n", failures));
        Assert.Contains("same", outcomes);
    }

    private async Task<string> Compare(RandomAgentFiles files, string version)
    {
        using var host = new ScratchDirectory();
        foreach (var (name, text) in files.Files)
            host.Write("n1/etc/consul.d/" + name, text);
        host.Write("n1/etc/consul.d/00.hcl", WriteBase());
        host.Write("n1/start", Shell.Line(["consul", "agent", "-config-dir=/etc/consul.d", .. files.Flags]));
        var import = ImportResult.FromFiles(ImportInput.From([host["n1"]]).Files, ConsulVersion.Parse(version));
        var errors = AgentLinter.Run(import, Profile.Dev)!.Findings.Where(f => f.Severity == Severity.Error).ToList();

        var old = await Start(version, ["-config-dir", host["n1/etc/consul.d"], .. files.Flags]);
        if (old.Self is null)
        {
            Assert.True(errors.Count > 0, "lint passes, but Consul says: " + old.Log);
            return "refused";
        }

        AssertNone("Consul starts", errors.Where(f => FormRules.Contains(f.Rule)).Select(f => f.Message));
        if (import.Inventory.Contains(TodoComments.Mark, StringComparison.Ordinal))
            return "to-do";
        // A client without servers is a lint error, so this builds the topology directly.
        var topology = InventoryCompiler.Compile(InventoryFiles.FromText("new.yml", import.Inventory)).Topology;
        Install(topology, import, host);
        var built = await Start(version, ["-config-dir", host["new"]]);
        Assert.True(built.Self is not null, "The built files don't start: " + built.Log);
        var lost = old.Settings.Except(built.Settings).Select(line => "- " + line);
        AssertNone("The agents differ", lost.Concat(built.Settings.Except(old.Settings).Select(line => "+ " + line)));

        var answers = new Dictionary<ImportedHost, Observation<JsonNode>> { [import.Agents.Single()] = new(old.Self) };
        var verification = ImportVerification.Run(import, topology, answers);
        var alarms = verification.Differences.Select(d => $"{d.Key} {d.Before} -> {d.After}, running: {d.IsRunning}");
        AssertNone("--verify fails", alarms.Concat(verification.Unasked));
        return string.Join(", but ", errors.Select(f => f.Rule).Distinct().Prepend("same"));
    }

    private static void AssertNone(string title, IEnumerable<string> problems)
    {
        var text = string.Join("; ", problems);
        Assert.True(text == "", $"{title}: {text}");
    }

    private string WriteBase() =>
        $$"""
            node_name = "n1" node_id = "11111111-2222-3333-4444-555555555555" disable_update_check = true
            data_dir = "{{_directory["data"]}}" bind_addr = "{{_address}}"
            addresses { http = "unix://{{_directory["http.sock"]}}" } ports { dns = -1 }
            ca_file = "{{_directory["agent.pem"]}}"
            cert_file = "{{_directory["agent.pem"]}}" key_file = "{{_directory["agent.key"]}}"
            acl { tokens { agent_master = "{{Token}}" } }
            """;

    private static void Install(Topology topology, ImportResult import, ScratchDirectory host)
    {
        foreach (var file in BundleBuilder.Build(topology).Files)
        {
            if (!Regex.IsMatch(file.Path, "/etc/consul.d/|/secrets.json$"))
                continue;
            var text = file.Text;
            foreach (var (_, secret, value) in import.FindSecrets(topology))
                text = text.Replace($"@{secret.Name}@", value, StringComparison.Ordinal);
            host.Write("new/" + Path.GetFileName(file.Path), text);
        }
    }

    private async Task<(JsonNode? Self, List<string> Settings, string Log)> Start(string version, string[] flags)
    {
        var result = await TryStart(version, flags);
        return ConsulBinaries.HasLostStartRace(result.Log) ? await Start(version, flags) : result;
    }

    /// <summary>Starts an agent, asks it, and kills it. It refuses all that <c>consul validate</c> does.</summary>
    private async Task<(JsonNode? Self, List<string> Settings, string Log)> TryStart(string version, string[] flags)
    {
        using var agent = Run.Start(ConsulBinaries.Path(version), ["agent", .. flags], environment: [("GOGC", "off")]);
        var log = Task.WhenAll(agent.StandardError.ReadToEndAsync(), agent.StandardOutput.ReadToEndAsync());
        using var client = SocketClient.Of(_directory["http.sock"]);
        client.DefaultRequestHeaders.Add("X-Consul-Token", Token);
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        try
        {
            while (!agent.HasExited)
            {
                await Task.Delay(20, timeout.Token);
                if (!File.Exists(_directory["http.sock"]) || await Get("self") is not { } self)
                    continue;
                var lines = Flatten(self["DebugConfig"], "")
                    .Concat(Flatten(self["Meta"], "meta"))
                    .Concat(Flatten(await Get("services"), "services"))
                    .Concat(Flatten(await Get("checks"), "checks"));
                return (self, [.. lines], "");
            }

            return (null, [], string.Concat(await log));
        }
        finally
        {
            agent.Kill();
            await agent.WaitForExitAsync();
            File.Delete(_directory["http.sock"]);
            Directory.CreateDirectory(_directory["data"]).Delete(recursive: true);
        }

        async Task<JsonNode?> Get(string path)
        {
            try
            {
                return JsonNode.Parse(await client.GetStringAsync(new Uri("http://consul/v1/agent/" + path)));
            }
            catch (HttpRequestException e) when (e.StatusCode is null)
            {
                return null;
            }
        }
    }

    /// <summary>
    /// A line for each value, without the results of checks. The order of definitions doesn't count, and a service
    /// without an ID has its name as ID. The registered services show the ports of sidecars.
    /// </summary>
    private static IEnumerable<string> Flatten(JsonNode? node, string path) =>
        node switch
        {
            JsonObject map => map.SelectMany(field => Flatten(field.Value, $"{path}.{field.Key}")),
            JsonArray list when path is ".Services" or ".Checks" => list.SelectMany(item =>
                Flatten(item, $"{path}[{item![$"{item["ID"]}" == "" ? "Name" : "ID"]}]")
            ),
            _ when Regex.IsMatch(path, @"\.Output$|proxy:\d\.Status$|\]\.ID$|SidecarService\.Port$") => [],
            _ when path.EndsWith("Domain", StringComparison.Ordinal) => [$"{path} = {node}".TrimEnd('.')],
            _ => [$"{path} = {node?.ToJsonString()}"],
        };
}
