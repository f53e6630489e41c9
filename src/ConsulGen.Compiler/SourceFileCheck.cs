using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Compiler;

/// <summary>Reports the secrets that the files of an inventory would bring into Git.</summary>
internal sealed class SourceFileCheck(Topology topology, ISecretOrigins origins, FindingBag findings)
{
    /// <summary>Searches the whole of a list of hosts, including what the inventory doesn't use.</summary>
    public void CheckHostList(SourceText list, SourceSpan name)
    {
        var secrets = SecretSearch.Find(list.Text).ToList();
        if (secrets.Count == 0 || origins.FindProtection(list.Location) is not null)
            return;
        var names = secrets.Select(secret => secret.Name).Where(word => PlainWord.IsMadeOf(word, "_")).Distinct();
        var examples = names.Any() ? $" ({HostNames.Short(names.Select(word => word.Truncate()))})" : "";
        Report(
            name,
            $"A secret is in plain text in {SecretInBundle.DescribeLines(secrets)} of {list.Path}{examples}, which you "
                + "commit to Git.",
            $"Remove it from that file and from `hosts_from.vars`. {SecretInBundle.FalseAlarm}"
        );
    }

    /// <summary>Reports the cluster's own keys and tokens in a file.</summary>
    /// <param name="name">The value that names the file. Null for a file of the inventory.</param>
    public void CheckClusterSecrets(SourceText file, SourceSpan? name, SecretFinder hidden)
    {
        foreach (var (index, length, secret) in origins.FindClusterSecrets(topology, file.Text))
        {
            var (line, column) = file.PositionOf(index);
            var span = new SourceSpan(file, line, column, Math.Min(length, file.Line(line).Length - column + 1));
            hidden.Add(span);
            Report(
                name ?? span,
                $"Line {line} of {file.Path} has the cluster's secret `{secret.Truncate()}` in plain text, so it "
                    + "would be in Git.",
                "Remove it. If you have already pushed it, replace it with `consulgen secrets --rotate`."
            );
        }
    }

    private void Report(SourceSpan span, string message, string help) =>
        findings.Add(SecretInBundle.Rule, span, message, help);
}
