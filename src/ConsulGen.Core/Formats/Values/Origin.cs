using System.Diagnostics;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Formats;

/// <summary>Where a value comes from.</summary>
/// <param name="Level">Null if it is derived, or isn't from a level of an inventory.</param>
public readonly record struct Origin(SourceSpan Span, LevelName? Level = null)
{
    public static Origin Derived => default;
}

public enum LevelKind
{
    Inventory,
    Datacenter,
    Role,
    Group,

    /// <summary>Hosts of unrelated groups can share it.</summary>
    Trait,

    /// <summary>A host, or a range of hosts.</summary>
    Host,
    ExternalMachine,
    App,
    Secrets,
}

/// <summary>Names a level of an inventory. Its text, such as "clients of dc1", is only for people.</summary>
/// <param name="Parent">The datacenter of a role, or the role or group that has a group. Null for other kinds.</param>
public sealed record LevelName(LevelKind Kind, string Name = "", LevelName? Parent = null)
{
    public static LevelName Root { get; } = new(LevelKind.Inventory);

    /// <summary>The security preset of the level that sets the value, such as <c>tls</c>. Null for none.</summary>
    public string? Preset { get; init; }

    /// <summary>Null on other levels than a host.</summary>
    public string? Host => Kind == LevelKind.Host ? Name : null;

    public override string ToString()
    {
        var level = Kind switch
        {
            LevelKind.Inventory => "inventory",
            LevelKind.Datacenter => $"datacenter {Name}",
            LevelKind.Role => $"{Name} of {Parent?.Name}",
            LevelKind.Group => $"group {Name} of {Parent}",
            LevelKind.Trait => $"trait {Name}",
            LevelKind.Host => $"host {Name}",
            LevelKind.ExternalMachine => $"external machine {Name}",
            LevelKind.App => $"app {Name}",
            LevelKind.Secrets => "secrets",
            _ => throw new UnreachableException(),
        };
        return Preset is null ? level : $"{Preset} of {level}";
    }
}
