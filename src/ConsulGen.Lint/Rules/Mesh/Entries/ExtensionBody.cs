using ConsulGen.Core.Consul;
using ConsulGen.Core.Text;

namespace ConsulGen.Lint;

/// <summary>An Envoy extension: agent/envoyextensions. Tested with 1.22.7.</summary>
internal static class ExtensionBody
{
    /// <summary>The extensions of the community edition, each with an argument that it requires.</summary>
    private static readonly Dictionary<string, string> BuiltIn = new(StringComparer.Ordinal)
    {
        ["builtin/aws/lambda"] = "ARN",
        ["builtin/ext-authz"] = "Config",
        ["builtin/lua"] = "Script",
        ["builtin/otel-access-logging"] = "Config",
        ["builtin/property-override"] = "Patches",
        ["builtin/wasm"] = "PluginConfig",
    };

    public static void Check(EntryFields extension, ConsulVersion version, EntryBody.ReportProblem reportProblem)
    {
        var name = extension.Text("name");
        var arguments = extension.In("arguments");
        var mayHaveOthers = version.IsEnterprise || version > EntryKeys.Instance.ReadUpTo;
        var isMisspelled =
            !name.StartsWith("builtin/", StringComparison.Ordinal)
            || Suggestion.For(name["builtin/".Length..], BuiltIn.Keys.Select(key => key["builtin/".Length..])) != null;
        if (name == "")
            reportProblem(
                extension.Map,
                "has an Envoy extension without a name",
                "Set its `name`, such as builtin/lua."
            );
        else if (BuiltIn.TryGetValue(name, out var required))
            Require(arguments, required);
        else if (isMisspelled || !mayHaveOthers)
            reportProblem(
                extension["name"],
                $"has the unknown Envoy extension `{name.Truncate()}`",
                $"Use one of {string.Join(", ", BuiltIn.Keys)}."
            );
        foreach (var patch in arguments.Items("Patches"))
            Require(patch, "Op", "Path", "ResourceFilter");
        var remote = arguments.In("PluginConfig").In("VmConfig").In("Code").In("Remote");
        if (remote.Has("HttpURI"))
        {
            Require(remote, "SHA256");
            Require(remote.In("HttpURI"), "Service", "URI");
        }

        void Require(EntryFields fields, params string[] keys)
        {
            foreach (var key in keys.Where(key => !fields.Has(key)))
                reportProblem(fields.Map, $"has the extension {name.Truncate()} without `{key}`", $"Set `{key}`.");
        }
    }
}
