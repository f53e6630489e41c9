using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Deploy;

/// <summary>What the playbook of an export knows about its bundle, and the commands that its messages name.</summary>
/// <param name="Places">The bundle's directory, from the export's. The playbook takes the first that exists.</param>
/// <param name="FileHashes">The SHA-256 of each file of the bundle, with its manifest, in any order.</param>
/// <param name="ApplyCommand">Null if the bundle has no <c>cluster/</c>.</param>
public sealed record ExportOrigin(
    string[] Places,
    IEnumerable<string> FileHashes,
    string ExportCommand,
    string? ApplyCommand
)
{
    internal string ToJson()
    {
        // The playbook computes the same from the files on disk.
        var hash = new Content(string.Concat(FileHashes.Order(StringComparer.Ordinal))).Hash;
        var fields = MapValue.InOrder(
            ("bundle", ListValue.From(Places)),
            ("bundle_sha256", ScalarValue.From(hash)),
            ("export_command", ScalarValue.From(ExportCommand))
        );
        return JsonWriter.Write(
            ApplyCommand is null ? fields : fields.With("apply_command", ScalarValue.From(ApplyCommand))
        );
    }
}
