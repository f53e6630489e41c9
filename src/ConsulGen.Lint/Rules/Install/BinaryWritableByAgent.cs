using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class BinaryWritableByAgent : ConfigRule
{
    protected override void Check(Agent agent, Report report)
    {
        if (
            agent.Install is { User: not "root" } install
            && WritableDirectory
                .UsedBy(agent)
                .Select(w => w.Path)
                .FirstOrDefault(p => p.Length > 0 && StandardDirectories.IsBelow(install.Binary, p))
                is { } data
            && StandardDirectories.OwnerOf(data) == DirectoryOwner.Program
        )
            report(
                (install.Source["binary"]?.Span ?? SourceSpan.None).SpanOr(agent),
                $"The user `{install.User}` can replace {install.Binary}, which root also runs. Anyone who takes "
                    + $"over the agent can become root.",
                "Move the program to a directory that only root can change, and set its new path, such as "
                    + "`consul.binary: /usr/local/bin/consul`."
            );
    }
}
