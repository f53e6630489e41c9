using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks>agent/connect/ca/provider_vault_auth_approle.go, _jwt.go and _k8s.go of 1.22.7.</remarks>
internal sealed class VaultCredentialUnreadable : LintRule
{
    /// <summary>For each auth method: its keys with files, the keys that replace these, and the directory.</summary>
    private static readonly Dictionary<string, (string[] Files, string[] Values, string Directory)> Methods = new()
    {
        ["approle"] = (["role_id_file_path", "secret_id_file_path"], ["role_id", "secret_id"], "/run/secrets/"),
        ["jwt"] = (["path"], ["jwt"], "/run/secrets/"),
        ["kubernetes"] = (["token_path"], ["jwt"], "/run/secrets/kubernetes.io/serviceaccount/"),
    };

    public override void Check(Topology topology, Report report)
    {
        foreach (var server in topology.DistinctAgents.Where(UsesFixedDirectories))
        {
            var login = new EntryFields(server.Config.Map("connect").Map("ca_config")).In("auth_method");
            var parameters = login.In("params").Map;
            if (!Methods.TryGetValue(login.Text("type"), out var method) || method.Values.Any(HasValue))
                continue;
            foreach (var file in method.Files.Select(key => parameters[key].AsLiteral()).OfType<ScalarValue>())
                if (!IsBelow(PortablePath.Normalize(file.Text), method.Directory))
                    report(
                        server.SpanOf(file),
                        $"The mesh gets no certificates, because Consul {Feature.VaultCredentialDirectories.Since} and "
                            + $"later don't read `{file.Text.Truncate()}` to log in to Vault.",
                        $"Put the file below `{method.Directory}`, and write it again after each boot."
                    );

            bool HasValue(string key) => parameters[key] is not null;
        }
    }

    private static bool UsesFixedDirectories(Agent agent) =>
        agent is { IsServer: true, Mesh.IsOn: true }
        && agent.Version.Has(Feature.VaultCredentialDirectories)
        && agent.Config.Map("connect").Text("ca_provider") == "vault"
        && agent.Config["token_dirs"] is null;

    private static bool IsBelow(string path, string directory) =>
        path.StartsWith(directory, StringComparison.Ordinal)
        || path.StartsWith("/var" + directory, StringComparison.Ordinal);
}
