namespace ConsulGen.Core.Consul;

// How an agent reads its files.
public sealed partial class Feature
{
    /// <summary>A list with one item can replace any value. An empty list no longer counts as a missing key.</summary>
    /// <remarks>lib/decode of 1.8.0, and lib/patch_hcl.go of 1.7.3; run with 1.7.3 and 1.22.7.</remarks>
    public static readonly Feature ListOfOneIsItsItem = new("1.8.0");

    /// <summary>Old names of keys are translated in each file, and not after the files are merged.</summary>
    /// <remarks>agent/config/deprecated.go; run with 1.7.3 and 1.22.7.</remarks>
    public static readonly Feature OldNamesTranslatedPerFile = new("1.11.0");
}
