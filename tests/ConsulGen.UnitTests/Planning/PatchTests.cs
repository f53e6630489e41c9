namespace ConsulGen.Tests.Planning;

/// <summary>A patch can close security holes, so the plan never discourages one because of its version.</summary>
public sealed class PatchTests
{
    /// <summary>All these releases have a known bug of native services.</summary>
    private const string Rest = """
        acl: true
        services: { web: { port: 80, connect: { native: true } } }
        datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }
        lint: { severity: { newer-consul-version: warning } }
        """;

    public static TheoryData<string, string> UnknownPatches
    {
        get
        {
            var enterprise = ReleaseLine.All[^2].LastRelease("ent");
            return new()
            {
                { $"{ConsulVersion.Newest}", $"{FutureRelease.Patch}" },
                { $"{enterprise}", $"{enterprise with { Patch = enterprise.Patch + 1 }}" },
                { $"{FutureRelease.Minor}", $"{FutureRelease.Minor with { Patch = 1 }}" },
            };
        }
    }

    [Theory]
    [MemberData(nameof(UnknownPatches))]
    public void an_unknown_patch_is_not_checked_and_the_plan_links_its_notes(string old, string next)
    {
        var text = Print(old, next);
        Assert.StartsWith("Not checked", text, StringComparison.Ordinal);
        Assert.Contains(ConsulVersion.ReleaseNotes, text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("2.1.0", "2.1.1")]
    [InlineData("2.0.3", "2.0.4")]
    [InlineData("1.21.19+ent", "1.21.20+ent")]
    public void a_known_patch_is_safe_although_it_keeps_a_bug(string old, string next) =>
        Assert.StartsWith("Safe", Print(old, next), StringComparison.Ordinal);

    /// <summary>The row of an incomplete fix begins where the hole does, or <c>plan</c> warns about that fix.</summary>
    [Theory]
    [InlineData("1.22.3", "1.22.5")]
    [InlineData("2.0.3", "2.0.4")]
    public void a_patch_with_an_incomplete_fix_has_no_new_security_hole(string old, string next)
    {
        var before = KnownIssue.In(ConsulVersion.Parse(old)!.Value);
        var added = KnownIssue.In(ConsulVersion.Parse(next)!.Value).Except(before);
        Assert.DoesNotContain(added, issue => issue.NeedsAttacker);
    }

    private static string Print(string old, string next)
    {
        var plan = RiskPage.Plan($"consul: {{ version: {old} }}\n{Rest}", $"consul: {{ version: {next} }}\n{Rest}");
        using var output = new StringWriter { NewLine = "\n" };
        new PlanTextFormat(color: false, output).Write(plan);
        return output.ToString();
    }
}
