namespace ConsulGen.Regenerate;

/// <summary>The values that the engine shares with the C#. It needs most of them before it reads a bundle.</summary>
internal static class EngineConstants
{
    public const string Path = "src/engine/consulgen_deploy/model/constants.py";

    public static string Text =>
        $""""
        """Values of ConsulGen's C# code. This file is generated: change them in the class that each comment names."""

        DESKTOP_FILES = ({string.Join(", ", DesktopFile.Names.Select(name => $"\"{name}\""))})  # DesktopFile
        FINGERPRINT_LENGTH = {IndexEntry.FingerprintLength}  # IndexEntry
        INDEX_FORMAT = {SecretIndex.OwnFormat}  # SecretIndex
        NEWEST_ANSIBLE = ({AnsibleVersion.NewestTested.Major}, {AnsibleVersion.NewestTested.Minor})  # AnsibleVersion
        RESTART_PERCENT = {RestartBatches.Share}  # RestartBatches

        # The first version with each kind of config entry, from AllowedValues. With +ent, only Enterprise has the kind.
        ENTRY_KINDS = {"{\n" + string.Concat(AllowedValues.ConfigEntryKinds.All.Select(FormatKind)) + "}"}

        """";

    private static string FormatKind(string kind) =>
        $"    \"{kind}\": \"{AllowedValues.ConfigEntryKinds.NextWith(kind, ConsulVersion.Oldest)}\",\n";
}
