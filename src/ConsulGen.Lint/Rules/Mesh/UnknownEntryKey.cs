using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

/// <remarks><see cref="ConfigEntryKey"/> reports the keys that Consul certainly rejects.</remarks>
internal sealed class UnknownEntryKey : LintRule
{
    public override void Check(Topology topology, Report report)
    {
        foreach (var field in EntryField.ListAll(topology).Where(field => field.IsUnknown && field.MayExist))
            report(
                field.Entry.KeySpan.SpanOr(field.Written.Agent),
                $"ConsulGen doesn't know the key `{field.Path.Truncate(80)}` of {field.Kind} entries. Unless Consul "
                    + $"{field.Written.Agent.Version} has added it, Consul rejects the entry.",
                $"Check it in your Consul's documentation. The known keys are {string.Join(", ", field.ValidKeys)}.",
                cause: field.Path
            );
    }
}
