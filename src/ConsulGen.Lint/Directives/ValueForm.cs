namespace ConsulGen.Lint;

/// <summary>A kind of value that several directives have, such as a size or a signal.</summary>
/// <param name="Expected">Describes one value, such as "an absolute path".</param>
internal sealed record ValueForm(Func<string, bool> Accepts, string Expected)
{
    /// <summary>The usual words among its values.</summary>
    public ImmutableArray<string> Words { get; init; } = [];

    /// <summary>Returns what a wrong value can mean, with the likeliest first. Not all of them are valid.</summary>
    public Func<string, IEnumerable<string?>> Repair { get; init; } = _ => [];

    /// <summary>What stands for it after a prefix, as in <c>file:PATH</c>.</summary>
    public string Placeholder { get; init; } = "NAME";

    /// <summary>Whether one value has several words, as a command has.</summary>
    public bool HasParts { get; init; }

    public static ValueForm Find(string name) =>
        SystemdForms.Find(name)
        ?? SupervisorForms.Find(name)
        ?? throw new InvalidOperationException($"no form of values has the name {name}");

    /// <param name="max">Empty for no limit.</param>
    public static ValueForm CreateRange(string min, string max)
    {
        var least = double.Parse(min, CultureInfo.InvariantCulture);
        var most = max == "" ? double.MaxValue : double.Parse(max, CultureInfo.InvariantCulture);
        return new(
            text => SystemdForms.ParseInteger(text) is { } number && number >= least && number <= most,
            max == "" ? $"a whole number of at least {min}" : $"a whole number from {min} to {max}"
        );
    }
}
