using System.Runtime.Versioning;

namespace ConsulGen.Tests.Install;

/// <summary>A host of a bundle with its secrets, and an image to install it into.</summary>
[SupportedOSPlatform("linux")]
internal sealed class ImageHost : IDisposable
{
    public const string Inventory = """
        consul: { version: 1.21.4 }
        secrets: { gossip_key: { env: KEY }, agent_token: { file: /etc/consul.d/agent.token } }
        agent:
          data_dir: /opt/consul
          encrypt: { secret: gossip_key }
          acl: { enabled: true, tokens: { agent: { secret: agent_token } } }
        services: { web: { port: 80 } }
        datacenters: { dc1: { servers: { hosts: { web1: { address: 10.0.0.1 } } } } }
        """;

    private readonly ScratchDirectory _directory = new();

    public ImageHost(string inventory = Inventory)
    {
        Directory.CreateDirectory(Root);
        Consumers.BundleHost.AddScript(_directory.Path);
        Build(inventory);
        AddSecret("secrets/gossip_key", "first-key\n");
        AddSecret("rootfs/etc/consul.d/agent.token", "first-token\n");
    }

    public string Root => _directory["image"];

    public string HostDirectory => _directory["host"];

    public string Script => _directory["install.sh"];

    public void Dispose() => _directory.Dispose();

    /// <summary>Replaces the files of the bundle, and keeps the secrets.</summary>
    public void Build(string inventory)
    {
        foreach (var file in Inputs.Build(inventory).Files)
        {
            const string Host = "hosts/dc1/web1/";
            if (file.Path.StartsWith(Host, StringComparison.Ordinal))
                _directory.Write("host/" + file.Path[Host.Length..], file.Text);
        }
    }

    public void AddSecret(string path, string value) => _directory.Write("host/" + path, value);

    public string Read(string path) => File.ReadAllText(Root + path);

    public void Write(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Root + path)!);
        File.WriteAllText(Root + path, text);
    }

    public ProgramResult Install(params string[] options) => Call("apply", options);

    public ProgramResult Call(string subcommand, params string[] options) =>
        Run.Program("bash", [Script, subcommand, "--root", Root, .. options, HostDirectory]);

    /// <summary>Kills only the script, after this time.</summary>
    public ProgramResult InstallAndKill(double seconds) =>
        Run.Program(
            "timeout",
            [
                "--signal",
                "KILL",
                seconds.ToString("0.000", CultureInfo.InvariantCulture),
                "bash",
                Script,
                "apply",
                "--root",
                Root,
                HostDirectory,
            ]
        );

    /// <summary>Every file of the image with its mode, content and time.</summary>
    public string Snapshot()
    {
        var text = new StringBuilder();
        foreach (var path in Directory.GetFiles(Root, "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal))
            text.AppendLine(
                CultureInfo.InvariantCulture,
                $"{path[Root.Length..]} {File.GetUnixFileMode(path)} {File.GetLastWriteTimeUtc(path):O} "
                    + $"{File.ReadAllText(path)}"
            );
        return text.ToString();
    }
}
