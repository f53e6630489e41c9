using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>Turns the lines of a systemd unit or a supervisor program into settings of the inventory.</summary>
internal static partial class LaunchSettings
{
    /// <summary>How an agent starts and stops. The playbook relies on these, so no old value is kept.</summary>
    private static readonly ImmutableHashSet<string> Replaced =
    [
        .. "ExecReload GuessMainPID KillMode KillSignal NotifyAccess PIDFile RemainAfterExit Type".Split(' '),
        "PermissionsStartOnly",
        .. "autostart numprocs process_name stopsignal".Split(' '),
    ];

    /// <summary>What the inventory has in its own keys, such as <c>consul.user</c>.</summary>
    private static readonly ImmutableArray<string> CommandAndOwner = ["ExecStart", "Group", "User", "command", "user"];

    /// <summary>Whether every takeover changes this directive or option in this way.</summary>
    public static bool IsSetByConsulGen(string key, bool wasSet) =>
        Replaced.Contains(key)
        || (!wasSet && GeneratedUnit.Systemd.Keys.Concat(GeneratedUnit.Supervisor.Keys).Contains(key));

    /// <summary>The directives or options that the inventory gets. The others are reported.</summary>
    /// <param name="name">The name of the unit or program.</param>
    public static MapValue Keep(
        List<IniLine> lines,
        SourceText source,
        string name,
        GeneratedUnit generated,
        FindingBag findings
    )
    {
        var settings = new List<(string Key, Value Value)>();
        var isOurs = IsOfBundle(source);
        foreach (var group in lines.GroupBy(l => l.Setting!.Value.Key, StringComparer.Ordinal))
        {
            var key = group.Key;
            var span = group.First().Span;
            var values = group.Select(l => l.Setting!.Value.Value.Replace('\n', ' ').Trim()).ToList();
            values.RemoveAll(value => value.Length == 0);
            // In a bundle, any other directive comes from the inventory.
            var isReplaced = isOurs ? generated.IsDerived(key) : Replaced.Contains(key);
            var isDefault = values is [var written] && generated.IsDefault(key, written, name);
            if (isReplaced || isDefault || CommandAndOwner.Contains(key))
                continue;
            // Commands and credentials are dropped, because they can name the old files and contain passwords. So are
            // values with `%i`, because the new unit isn't a template and has no instance.
            var isCommand = key.StartsWith("Exec", StringComparison.Ordinal);
            if (isCommand || key == "SetCredential" || values.Exists(Instance().IsMatch))
            {
                ReportLeftOut(group.First(), findings);
                continue;
            }

            if (values.RemoveAll(SecretSearch.MayContain) > 0)
                findings.Add(
                    ImportRules.Todo,
                    span,
                    "The environment of this unit contains a secret, which the new unit lacks.",
                    "Put it into an `EnvironmentFile` on the host."
                );
            if (values.Count > 0)
                settings.Add((key, values is [var only] ? ToValue(only) : ListValue.From(values)));
        }

        var remaining = generated.Keys.Except(CommandAndOwner).Except(settings.Select(s => s.Key));
        if (!isOurs)
            findings.Add(
                ImportRules.SetHere,
                new SourceSpan(source, 1, 1, 1),
                $"ConsulGen sets {string.Join(", ", remaining)} itself.",
                "To see the old and new values, add --verify."
            );
        return MapValue.Derived(settings);
    }

    /// <summary>What stands for the instance's name in the template of a unit.</summary>
    [GeneratedRegex("%[iI]")]
    public static partial Regex Instance();

    /// <summary>The name and the owner of a unit or program, as keys of <c>consul</c>.</summary>
    public static MapValue ReadInstall(Launch launch, IniLine? user, IniLine? group, FindingBag findings)
    {
        var owner = ReadOwner(user?.Setting?.Value, group?.Setting?.Value, (user ?? group)?.Span ?? default, findings);
        if (NamePatterns.IsUnit(launch.Name!))
            return launch.Name == "consul" ? owner : owner.With("unit", launch.Name!);
        ReportUnusable("unit", launch.Name!, launch.Span, NamePatterns.UnitHelp, findings);
        return owner;
    }

    /// <summary>Keys of <c>consul</c>. Without a user, systemd and supervisor run a program as root.</summary>
    public static MapValue ReadOwner(string? user, string? group, SourceSpan span, FindingBag findings)
    {
        user = user is [_, ..] ? user : "root";
        var owner = MapValue.Empty;
        if (user != "consul")
            Set("user", user);
        if (group is [_, ..] && group != user)
            Set("group", group);
        return owner;

        void Set(string key, string name)
        {
            if (NamePatterns.IsUser(name))
                owner = owner.With(key, name);
            else
                ReportUnusable(key, name, span, NamePatterns.UserHelp, findings);
        }
    }

    public static bool IsOfBundle(SourceText source) =>
        source.Text.StartsWith("# Generated by consulgen", StringComparison.Ordinal);

    public static ScalarValue ToValue(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && $"{number}" == text
            ? ScalarValue.From(number)
            : ScalarValue.From(text);

    public static void ReportLeftOut(IniLine line, FindingBag findings) =>
        findings.Add(
            ImportRules.LeftOut,
            line.Span,
            $"The new unit doesn't have this {line.Setting!.Value.Key.Truncate()}.",
            "To keep it, set it below `systemd` or `supervisor`."
        );

    private static void ReportUnusable(string key, string name, SourceSpan span, string rule, FindingBag findings) =>
        findings.Add(
            ImportRules.LeftOut,
            span,
            $"The inventory can't have the {key} `{name.Truncate()}` of this agent.",
            $"Set `consul.{key}`, or the agent gets the default. {rule}"
        );
}
