namespace ConsulGen.Core.Text;

/// <summary>What a finding or a risk is about. Code compares this, and never the words of a message.</summary>
public sealed record Subject
{
    public static Subject None { get; } = new();

    /// <summary>The keys that lead to its position, such as <c>agent</c> and <c>recursors</c>.</summary>
    public ImmutableArray<string> Keys { get; init; } = [];

    /// <summary>The names of its hosts. Empty if it is about a datacenter or the whole inventory.</summary>
    public ImmutableArray<string> Hosts { get; init; } = [];

    public ImmutableArray<NamedObject> Objects { get; init; } = [];

    public bool Equals(Subject? other) =>
        other is not null
        && Keys.SequenceEqual(other.Keys)
        && Hosts.SequenceEqual(other.Hosts)
        && Objects.SequenceEqual(other.Objects);

    public override int GetHashCode() => HashCode.Combine(Hosts.FirstOrDefault(), Objects.FirstOrDefault());
}

/// <summary>Something other than a host that a finding names, such as the service <c>db</c>.</summary>
public readonly record struct NamedObject(ObjectKind Kind, string Name);

public enum ObjectKind
{
    /// <summary>The name or the prefix that an ACL rule is for.</summary>
    AclResource,
    App,

    /// <summary>A service that calls another one.</summary>
    Caller,
    Datacenter,
    Service,
    Tag,
}
