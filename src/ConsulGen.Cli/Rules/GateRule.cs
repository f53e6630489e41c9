namespace ConsulGen.Cli;

/// <summary>What <c>check</c> reports besides the rules of <c>lint</c> and the risks of <c>plan</c>.</summary>
internal sealed class GateRule(string name) : DocumentedRule(name)
{
    public static readonly GateRule BaseUnreadable = new("base-unreadable");
    public static readonly GateRule BundleFromNewerVersion = new("bundle-from-newer-version");
    public static readonly GateRule BundleOutdated = new("bundle-outdated");
    public static readonly GateRule ClusterSkipped = new("cluster-skipped");
    public static readonly GateRule ExportOutdated = new("export-outdated");
    public static readonly GateRule InventoryNotFound = new("inventory-not-found");
    public static readonly GateRule ReviewRequired = new("review-required");
    public static readonly GateRule SecretsInPlainText = new("secrets-in-plain-text");
    public static readonly GateRule SecretsOutdated = new("secrets-outdated");

    public static readonly ImmutableArray<GateRule> All =
    [
        BaseUnreadable,
        BundleFromNewerVersion,
        BundleOutdated,
        ClusterSkipped,
        ExportOutdated,
        InventoryNotFound,
        ReviewRequired,
        SecretsInPlainText,
        SecretsOutdated,
    ];

    public static DocumentedRule? Find(string name) => All.FirstOrDefault(rule => rule.Name == name);
}
