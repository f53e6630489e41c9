namespace ConsulGen.Core.Text;

/// <summary>
/// The largest inventory, so that a mistake can't use up memory. A small file can describe a very large bundle, so most
/// limits count the result.
/// </summary>
public static class Limits
{
    public const string Rule = "inventory-too-large";

    /// <summary>The size of an inventory's YAML, with its bases. 20,000 hosts without ranges need 2 MB.</summary>
    public const int Bytes = 16 * 1024 * 1024;

    /// <summary>The size of one template or policy, or of another file whose text reaches the bundle.</summary>
    public const int TemplateBytes = 1024 * 1024;

    /// <summary>The size of all those files and of the lists of hosts together.</summary>
    public const int ReferencedBytes = 32 * 1024 * 1024;

    /// <summary>Keys and values, of all files.</summary>
    public const int Nodes = 500_000;

    /// <summary>The largest known Consul datacenters are smaller.</summary>
    public const int Hosts = 50_000;

    public const int Datacenters = 200;

    /// <summary>
    /// The largest number of servers, in all datacenters. Each server's files contain the addresses of the others.
    /// </summary>
    public const int Servers = 1_000;

    /// <summary>Each host that inherits a service has a file for it.</summary>
    public const int ServiceFiles = 1_000_000;

    /// <summary>Each scrape job has every server as a target.</summary>
    public const int ScrapeTargets = 50_000;

    /// <summary>Characters that placeholders expand to, on all hosts.</summary>
    public const int ExpandedText = 32 * 1024 * 1024;

    /// <summary>Values in a list or mapping that one placeholder expands to.</summary>
    public const int ExpandedValues = 10_000;

    /// <summary>Characters in the settings and join lists of all hosts.</summary>
    public const int SettingsText = 256 * 1024 * 1024;

    /// <summary>Characters in the custom files of all hosts.</summary>
    public const int OwnFilesText = 64 * 1024 * 1024;

    /// <summary>Hosts, counted once for each custom file whose template uses the list of all hosts.</summary>
    public const int ListedHosts = 4_000_000;

    /// <summary>Values in a list of hosts. An export has each variable of each host, although few are used.</summary>
    public const int HostListValues = 1_000_000;

    /// <summary>Traits in the inventory.</summary>
    public const int Traits = 1_000;

    /// <summary>Uses of traits, by levels and by other traits.</summary>
    public const int TraitLevels = 100_000;

    /// <summary>Inherited values that are copied because a level changes their mapping.</summary>
    public const int InheritedValues = 10_000_000;

    /// <summary>Hosts in the inventory's <c>risks</c>.</summary>
    public const int RiskHosts = 100_000;

    /// <summary>Findings in one report.</summary>
    public const int Findings = 5_000;

    /// <param name="what">What the inventory has too many of, such as "1,000 servers".</param>
    public static void Report(FindingBag findings, SourceSpan span, string what, string help) =>
        findings.Add(Rule, span, $"The inventory has more than {what}.", help);

    public static bool AreExceeded(FindingBag findings) => findings.Findings.Any(f => f.Rule == Rule);

    /// <summary>Writes a number for a message, such as <c>10,000</c>.</summary>
    public static string Count(int limit) => limit.ToString("N0", CultureInfo.InvariantCulture);
}
