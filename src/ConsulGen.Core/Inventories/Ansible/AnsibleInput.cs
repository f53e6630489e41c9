using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>What the team's Ansible reads. Paths start at the current directory, or with <c>~/</c>.</summary>
/// <param name="Sources">One for each <c>-i</c>. A later one overrides the variables of an earlier one.</param>
public sealed record AnsibleInput(ImmutableArray<string> Sources)
{
    /// <summary>The key of <c>deploy</c> that says whether the variables beside a playbook count.</summary>
    public const string PlaybookKey = "ansible_playbook_dir";

    /// <summary>The directory whose <c>group_vars</c> and <c>host_vars</c> count too. Null for none.</summary>
    public string? PlaybookDirectory { get; init; }

    /// <summary>Whether the inventory names that directory, or says that none counts.</summary>
    public bool IsDecided { get; init; }

    /// <summary>The position of <c>deploy.ansible_inventory</c>.</summary>
    public SourceSpan Span { get; private init; }

    /// <summary>The sources as the inventory spells them, which doesn't depend on the current directory.</summary>
    public ImmutableArray<string> WrittenSources { get; private init; } = [];

    /// <summary>The same for <see cref="PlaybookDirectory"/>.</summary>
    public string? WrittenPlaybookDirectory { get; private init; }

    /// <param name="deploy">The inventory's <c>deploy</c>.</param>
    /// <returns>Null if it names no Ansible inventory.</returns>
    public static AnsibleInput? Read(MapValue deploy)
    {
        var setting = deploy["ansible_inventory"];
        var sources = setting?.Leaves().OfType<ScalarValue>().Where(IsPath).ToList() ?? [];
        if (sources.Count == 0)
            return null;
        var directory = deploy[PlaybookKey] is ScalarValue path && IsPath(path) ? path : null;
        return new([.. sources.Select(Resolve)])
        {
            PlaybookDirectory = directory is null ? null : Resolve(directory),
            IsDecided = directory is not null || deploy.Flag(PlaybookKey) is false,
            Span = setting!.Span,
            WrittenSources = [.. sources.Select(source => source.Text)],
            WrittenPlaybookDirectory = directory?.Text,
        };

        static bool IsPath(ScalarValue value) =>
            value is { Kind: not (ScalarKind.Null or ScalarKind.Boolean), Text.Length: > 0 };

        static string Resolve(ScalarValue path) =>
            DeploySettings.Resolve(path.Text, path.Span) is [_, ..] resolved ? resolved : ".";
    }

    public override string ToString() => string.Join(", ", Sources);
}
