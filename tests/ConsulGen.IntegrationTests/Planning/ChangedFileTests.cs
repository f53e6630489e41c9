namespace ConsulGen.Tests.Planning;

/// <summary>A plan lists all files that differ between the two bundles, and what to do with them.</summary>
public class ChangedFileTests
{
    [Fact]
    public void every_file_that_differs_is_in_the_plan()
    {
        var differing = 0;
        foreach (var seed in Fuzz.Seeds)
        {
            var plan = new RandomChange(seed).Plan();
            // An inventory with errors has no bundle.
            if (!plan.Errors.IsEmpty || !plan.OldErrors.IsEmpty)
                continue;
            foreach (var agent in plan.Change.Agents)
            {
                if (agent is not { Old: { } old, New: { } next } || !Differ(plan, old, next))
                    continue;
                differing++;
                Assert.Contains(plan.Groups, g => g.Hosts.Contains(agent.Name) && !g.Files.IsEmpty);
                Assert.NotEqual(Verdict.NoChange, plan.Verdict);
            }
        }

        Assert.True(differing > Fuzz.Count, "too few changes to tell");
    }

    private static bool Differ(ChangePlan plan, Host old, Host next) =>
        !Files(old, plan.Change.Old).SequenceEqual(Files(next, plan.Change.New));

    private static IEnumerable<(string Path, string Text)> Files(Host host, Topology topology) =>
        BundleBuilder
            .FilesOf(host, topology)
            .Select(f => (Path: f.Path[host.BundlePath.Length..], f.Text))
            .OrderBy(f => f.Path, StringComparer.Ordinal);
}
