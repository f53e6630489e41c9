using System.Diagnostics;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>
/// The <c>group_vars</c> and <c>host_vars</c> beside the team's playbooks. Ansible reads them only for the playbooks of
/// that directory, so the inventory must say whether they count.
/// </summary>
internal static partial class AnsiblePlaybookVariables
{
    /// <summary>Enough for <c>infra/ansible/playbooks/consul</c>.</summary>
    private const int MaxDepth = 4;

    /// <summary>Directories with the playbooks of other people, or of tests.</summary>
    private static readonly ImmutableArray<string> Foreign =
        ["ansible_collections", "collections", "molecule", "node_modules", "roles"];

    /// <summary>The directories with such variables, from the current directory, in ordinal order.</summary>
    /// <param name="home">The directory of our inventory.</param>
    public static List<string> FindDirectories(AnsibleInput input, string home)
    {
        var source = Path.GetFullPath(UserPath.ExpandHome(input.Sources[0]));
        var current = Path.GetFullPath(".");
        var top = LinkPolicy.WorkTreeOf(Path.GetDirectoryName(source) ?? source)
            ?? (LinkPolicy.IsBelow(source, current) ? current : Path.GetFullPath(home));
        var homes = AnsibleSources.ListHomes(input).Select(LinkPolicy.NameOf).ToList();
        var found = ListDirectories(top, MaxDepth).Where(HasVariables).ExceptBy(homes, LinkPolicy.NameOf);
        var configured = new Lazy<string?>(FindConfigured);
        var withPlaybooks = found.Where(one => HasPlaybook(one) || LinkPolicy.NameOf(one) == configured.Value);
        // ansible-inventory reads the current directory, also without a playbook.
        string[] usual = LinkPolicy.IsBelow(current, top) ? [current, top] : [top];
        return
        [
            .. withPlaybooks
                .Concat(usual.Where(HasVariables))
                .ExceptBy(homes, LinkPolicy.NameOf)
                .Select(directory => LocalPath.GetRelativePath(".", directory))
                .Order(StringComparer.Ordinal),
        ];
    }

    /// <summary>Stops if such variables would change what the inventory reads, unless it has decided that.</summary>
    /// <param name="export">The export without them.</param>
    /// <exception cref="DeployException">They would, or Ansible can't read them.</exception>
    public static void RequireDecision(
        InventoryFiles inventory,
        AnsibleInput input,
        string export,
        string? vaultPasswordFile,
        CliContext context
    )
    {
        var home = InventoryInput.DirectoryOf(input.Span.Source!.Location);
        foreach (var directory in IsDecided(input) ? [] : FindDirectories(input, home))
        {
            var subject = directory == "." ? "in the current directory" : $"in {directory}";
            var path = YamlWriter.Word(LocalPath.GetRelativePath(home, directory));
            var help = $"If your playbooks use them, set `{AnsibleInput.PlaybookKey}: {path}` in `deploy` of "
                + $"{input.Span.Path}. Otherwise, set `{AnsibleInput.PlaybookKey}: false`.";
            var other = AnsibleExport.List(input with { PlaybookDirectory = directory }, vaultPasswordFile, context);
            if (other.ExitCode != 0)
                throw new DeployException(
                    $"Ansible can't read the group_vars and host_vars {subject}. Nothing was changed.",
                    $"{other.Error}\n{help}"
                );
            if (ListChanges(ReadUsed(inventory, export), ReadUsed(inventory, other.Output)) is [_, ..] changes)
                throw new DeployException(
                    $"The group_vars and host_vars {subject} would change values that the inventory reads. Nothing "
                        + "was changed.",
                    string.Join('\n', changes.Append(help))
                );
        }
    }

    /// <summary>A directory with neither a playbook nor variables can be the wrong one, and decides nothing.</summary>
    private static bool IsDecided(AnsibleInput input) =>
        AnsibleSources.FindPlaybookDirectory(input) is { } directory
            ? HasVariables(directory) || HasPlaybook(directory)
            : input.IsDecided;

    /// <summary>Each variable of each host that the inventory reads from an export, as JSON.</summary>
    private static HashSet<(string Name, string Host, string? Json)> ReadUsed(InventoryFiles inventory, string export)
    {
        var document = new InventoryDocument(new(inventory.Reader) { Export = _ => export }, new FindingBag());
        document.Read(inventory.Sources);
        return
        [
            .. from file in document.HostExports
            from host in JsonNode.Parse(file.Text)!["_meta"]?["hostvars"] as JsonObject ?? []
            from variable in host.Value as JsonObject ?? []
            select (variable.Key, host.Key, variable.Value?.ToJsonString()),
        ];
    }

    /// <summary>A line for each variable that differs. It has no value, which can be a secret.</summary>
    private static List<string> ListChanges(
        HashSet<(string Name, string Host, string? Json)> without,
        HashSet<(string Name, string Host, string? Json)> with
    )
    {
        with.SymmetricExceptWith(without);
        return
        [
            .. with.GroupBy(change => change.Name, change => change.Host)
                .OrderBy(hosts => hosts.Key, StringComparer.Ordinal)
                .Select(hosts => $"  {hosts.Key} of {HostNames.Short(hosts.Distinct().Order(NaturalOrder.Instance))}"),
        ];
    }

    private static IEnumerable<string> ListDirectories(string directory, int depth)
    {
        var options = new EnumerationOptions { AttributesToSkip = FileAttributes.Hidden | FileAttributes.ReparsePoint };
        var children = depth == 0 ? [] : Directory.EnumerateDirectories(directory, "*", options);
        return children
            .Where(child => !Foreign.Contains(Path.GetFileName(child)))
            .SelectMany(child => ListDirectories(child, depth - 1))
            .Prepend(directory);
    }

    /// <summary>The <c>playbook_dir</c> of Ansible's configuration. Null if it has none.</summary>
    private static string? FindConfigured()
    {
        var start = new ProcessStartInfo("ansible-config", ["dump", "--only-changed"]);
        start.Environment["ANSIBLE_NOCOLOR"] = "true";
        start.Environment["ANSIBLE_FORCE_COLOR"] = "false";
        var setting = ConfiguredDirectory().Match(ExternalProgram.Run(start, input: "").Output);
        return setting.Success ? LinkPolicy.NameOf(setting.Groups[1].Value) : null;
    }

    private static bool HasVariables(string directory) =>
        AnsibleSources.VariableDirectories.Any(name => Directory.Exists(Path.Join(directory, name)));

    private static bool HasPlaybook(string directory) =>
        Directory
            .EnumerateFiles(directory, "*.y*ml", new EnumerationOptions())
            .Where(file => DiskEntry.Read(LinkPolicy.NameOf(file)) is { Kind: EntryKind.File, Length: <= Limits.Bytes })
            .Select(File.ReadAllText)
            .Any(text => StartOfList().IsMatch(text) && PlayKey().IsMatch(text));

    [GeneratedRegex(@"^PLAYBOOK_DIR\(.*?\) = (.+)$", RegexOptions.Multiline)]
    private static partial Regex ConfiguredDirectory();

    /// <summary>A playbook is a list, and an inventory in YAML is a mapping.</summary>
    [GeneratedRegex(@"\A(?>\s+|#.*|---|%.*)*[-\[]")]
    private static partial Regex StartOfList();

    [GeneratedRegex(@"\b(hosts|import_playbook)[""']? *:")]
    private static partial Regex PlayKey();
}
