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
        foreach (var server in topology.DistinctAgents.Where(RestrictsDirectories))
        {
            var login = new EntryFields(server.Config.Map("connect").Map("ca_config")).In("auth_method");
            var parameters = login.In("params").Map;
            if (!Methods.TryGetValue(login.Text("type"), out var method) || method.Values.Any(HasValue))
                continue;
            var own = ListTokenDirs(server);
            // What a relative path means depends on the host.
            if (own is null || own.Exists(directory => directory[0] != '/'))
                continue;
            var directories = own.Count > 0 ? own : [method.Directory];
            foreach (var file in method.Files.Select(key => parameters[key].AsLiteral()).OfType<ScalarValue>())
                if (!directories.Exists(directory => IsBelow(file.Text, directory)))
                    report(
                        server.SpanOf(file),
                        $"The mesh gets no certificates, because Consul {Feature.VaultCredentialDirectories.Since} and "
                            + $"later don't read `{file.Text.Truncate()}` to log in to Vault.",
                        own.Count > 0
                            ? "Add the file's directory to `token_dirs`, which replaces the default directories."
                            : $"Put the file below `{method.Directory}`, and write it again after each boot."
                    );

            bool HasValue(string key) => parameters[key] is not null;
        }
    }

    private static bool RestrictsDirectories(Agent agent) =>
        agent is { IsServer: true, Mesh.IsOn: true }
        && agent.Version.Has(Feature.VaultCredentialDirectories)
        && agent.Config.Map("connect").Text("ca_provider") == "vault";

    /// <summary>Null if the inventory doesn't show them.</summary>
    /// <remarks>The same three files at 6c576af2.</remarks>
    private static List<string>? ListTokenDirs(Agent agent) =>
        (agent.Config["token_dirs"] is { } value ? value.AsLiteral()?.Text : "")
            ?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            .ToList();

    private static bool IsBelow(string path, string directory) =>
        Normalize(path).StartsWith(Normalize(directory), StringComparison.Ordinal);

    /// <summary>Ends the path with a slash, and follows the link <c>/var/run</c>.</summary>
    private static string Normalize(string path)
    {
        var normal = PortablePath.Normalize(path).TrimEnd('/') + "/";
        return normal.StartsWith("/var/run/", StringComparison.Ordinal) ? normal["/var".Length..] : normal;
    }
}
