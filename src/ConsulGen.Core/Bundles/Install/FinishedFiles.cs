using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// Fills an agent's secrets into the files that need them, for the <c>rootfs</c> of an export. The bytes are those that
/// <c>host/files.sh</c> writes.
/// </summary>
/// <param name="values">The secrets of the export, each with a line feed, by its path in the host's directory.</param>
internal sealed class FinishedFiles(Agent agent, Topology topology, Dictionary<string, Content> values)
{
    /// <summary>Whether the agent uses a secret that only its host has. Only install.sh can read that.</summary>
    public static bool NeedsSecretOfHost(Agent agent, Topology topology) =>
        agent.Secrets.Values.Any(secret => secret.Source == SecretSource.File)
        && SecretSplit
            .ListNames(agent)
            .Where(name => agent.Secrets[name].Source != SecretSource.Literal)
            .Except(topology.RequiredSecrets.For(agent).Select(copy => copy.Name))
            .Any();

    /// <param name="files">The host's files of the bundle, by their paths in its directory.</param>
    public IEnumerable<BundleFile> List(IReadOnlyDictionary<string, BundleFile> files)
    {
        if (files.TryGetValue(SecretsTemplate.FileName, out var template) && !NeedsSecretOfHost(agent, topology))
        {
            // After a split at each @, every second part is the name of a secret.
            var parts = template.Text.Split('@').Select((part, i) => i % 2 == 0 ? part : EscapeJson(ReadSecret(part)));
            yield return Create(AgentPaths.SecretsFile(agent), string.Concat(parts));
        }

        if (values.TryGetValue(SecretFiles.ManagementToken, out var token))
        {
            var setting = $"\"{InstallConf.GetInitialTokenKey(agent)}\": \"{token.Text[..^1]}\"";
            yield return Create(AgentPaths.ManagementTokenFile(agent), "{\"acl\": {\"tokens\": {" + setting + "}}}\n");
        }

        foreach (var (app, file, _) in AppFile.ListFor(agent, topology))
        {
            if (!file.HasPlaceholder)
                continue;
            var parts = files[file.PathInBundle].Text.Split(App.TokenMark);
            yield return Create(file.Path, string.Join(ReadSecret(app.SecretName), parts));
        }
    }

    private BundleFile Create(string path, string text) => new("rootfs" + agent.ResolveLinks(path), text);

    private string ReadSecret(string name)
    {
        var copy = topology.RequiredSecrets.For(agent).First(copy => copy.Name == name);
        return values[InstallConf.PathOf(agent, copy)].Text[..^1];
    }

    private static string EscapeJson(string text) =>
        text.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal);
}
