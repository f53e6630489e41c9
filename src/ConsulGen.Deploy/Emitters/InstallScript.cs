using ConsulGen.Core.Bundles;
using ConsulGen.Core.Text;

namespace ConsulGen.Deploy;

/// <summary>
/// <c>install.sh</c>, which is the same for all hosts. Each host's settings are in its <c>install.conf</c>.
/// </summary>
public static partial class InstallScript
{
    private static readonly Lazy<Content> Script = new(JoinParts);

    public static BundleFile File => new("install.sh", Script.Value, Executable: true);

    /// <summary>Replaces each <c>source</c> line by that part.</summary>
    private static Content JoinParts() => new(SourceLine().Replace(Read("install.sh"), m => Read(m.Groups[1].Value)));

    private static string Read(string part) => Resources.Text("host/" + part, typeof(InstallScript).Assembly);

    [GeneratedRegex(@"^source .*/(\w+\.sh)""$", RegexOptions.Multiline)]
    private static partial Regex SourceLine();
}
