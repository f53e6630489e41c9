using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Recognizes a copy of a secret file of an export by its path and form, without the secrets.</summary>
public sealed partial class ExportedSecretFiles(Topology topology)
{
    /// <summary>Names that are rare outside of an export, so that a copy can be in any directory.</summary>
    private static readonly ImmutableArray<string> OwnNames =
    [
        "agent-key.pem",
        "initial-management.json",
        SecretFiles.ManagementToken,
    ];

    /// <summary>The last directory and the name of each secret file, such as <c>nomad.d/consul.hcl</c>.</summary>
    private HashSet<string> Endings => field ??= [.. ListPaths().Select(GetEnding)];

    /// <summary>Whether a path ends like that of a secret file. A copy's name can have a prefix.</summary>
    /// <param name="path">With slashes.</param>
    public bool CanBeCopy(string path) =>
        IsSecretsFile(path)
        || OwnNames.Any(name => path.EndsWith(name, StringComparison.Ordinal))
        || Endings.Contains(GetEnding(path));

    /// <summary>Whether a file for which <see cref="CanBeCopy"/> holds has a secret, and not its placeholder.</summary>
    public static bool HasSecret(string path, string text) =>
        (IsSecretsFile(path) ? SecretOfAgent() : Secret()).IsMatch(ExampleToken().Replace(text, ""));

    private static bool IsSecretsFile(string path) => path.EndsWith(SecretsTemplate.FileName, StringComparison.Ordinal);

    private static string GetEnding(string path) => string.Join('/', path.Split('/').TakeLast(2));

    private IEnumerable<string> ListPaths()
    {
        foreach (var host in topology.DeployedHosts)
            foreach (var copy in topology.RequiredSecrets.For(host))
                yield return InstallConf.PathOf(host, copy);
        // An app has the same files on all hosts that share its definition.
        var seen = new HashSet<SourceSpan>();
        foreach (var agent in topology.Managed.Agents.Where(agent => !agent.Apps.All(app => seen.Contains(app.Span))))
        {
            seen.UnionWith(agent.Apps.Select(app => app.Span));
            foreach (var app in AppFile.ListFor(agent, topology))
                if (app.File.Content.Text.Contains(App.TokenMark, StringComparison.Ordinal))
                    yield return app.File.Path;
        }
    }

    /// <summary>Other programs have a <c>secrets.json</c> too, so Consul's keys must be there.</summary>
    [GeneratedRegex(
        """
        "encrypt": \s* "[A-Za-z0-9+/]{22,43}==?"
        | "(?:agent|default|dns|replication|agent_recovery|config_file_service_registration|acl_\w*token)":
          \s* "[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}"
        """,
        RegexOptions.IgnorePatternWhitespace
    )]
    private static partial Regex SecretOfAgent();

    /// <summary>A token that repeats one digit, as in documentation.</summary>
    [GeneratedRegex(@"([0-9a-f])\1{7}-")]
    private static partial Regex ExampleToken();

    /// <summary>A private key, a token, or a file that is only a gossip key.</summary>
    [GeneratedRegex(@"PRIVATE KEY-----|[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}|\A[A-Za-z0-9+/]{22,43}==?\s*\z")]
    private static partial Regex Secret();
}
