using ConsulGen.Core.Text;

namespace ConsulGen.Lint;

/// <summary>The purpose of a cluster, which changes the severity of some rules.</summary>
public enum Profile
{
    /// <summary>The severities on the rules' pages.</summary>
    Default,

    /// <summary>For laptops and tests, where nothing important can be lost.</summary>
    Dev,

    /// <summary>For clusters that others depend on.</summary>
    Production,
}

/// <summary>Rules with a different severity in a profile. The inventory's <c>lint.severity</c> has priority.</summary>
public static class ProfileCatalog
{
    /// <summary>A rule whose severity depends on the profile.</summary>
    /// <param name="Dev">Null for the severity on the rule's page.</param>
    /// <param name="Production">Null for the severity on the rule's page.</param>
    public sealed record Row(string Rule, Severity? Dev, Severity? Production);

    /// <summary>The rules that a profile changes, in ordinal order of names.</summary>
    public static readonly ImmutableArray<Row> Rows =
    [
        new("agent-settings-differ", null, Severity.Error),
        new("bootstrap-expect-count", null, Severity.Error),
        new("client-newer-than-servers", null, Severity.Error),
        new("data-in-temporary-directory", Severity.Info, Severity.Error),
        new("even-server-count", Severity.Info, null),
        new("gossip-behind-proxy", null, Severity.Error),
        new("implicit-primary-datacenter", Severity.Info, Severity.Error),
        new("known-bad-release", null, Severity.Error),
        new("leave-on-terminate-server", Severity.Info, Severity.Error),
        new("machine-holds-quorum", null, Severity.Error),
        new("newer-consul-version", null, Severity.Warning),
        new("no-zone-spread", Severity.Info, Severity.Error),
        new("old-raft-protocol", null, Severity.Error),
        new("plaintext-secret", Severity.Warning, null),
        new("plaintext-secret-in-key", Severity.Warning, null),
        new("remote-script-checks", Severity.Info, null),
        new("secret-in-bundle", Severity.Warning, null),
        new("server-without-zone", null, Severity.Warning),
        new("single-join-address", Severity.Info, null),
        new("single-server", Severity.Info, Severity.Error),
        new("unmaintained-release", null, Severity.Warning),
        new("versions-too-far-apart", null, Severity.Error),
        new("zone-holds-quorum", Severity.Info, Severity.Error),
    ];

    private static readonly ImmutableDictionary<string, Row> ByRule = Rows.ToImmutableDictionary(r => r.Rule);

    /// <summary>The rule's severity in a profile, or null if the rule is off.</summary>
    public static Severity? SeverityOf(RuleDescriptor rule, Profile profile)
    {
        if (rule.IsForProduction && profile != Profile.Production)
            return null;
        var row = ByRule.GetValueOrDefault(rule.Name);
        return profile switch
        {
            Profile.Dev => row?.Dev,
            Profile.Production => row?.Production,
            _ => null,
        } ?? rule.Severity;
    }
}
