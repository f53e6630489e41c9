using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>How a team keeps a file from the readers of its repository.</summary>
public enum ProtectionKind
{
    Ignored,

    /// <summary>A filter of Git encrypts it, such as git-crypt.</summary>
    Filtered,

    Vault,
}

/// <param name="Cause">The pattern with its position, or the name of the filter. Empty if it is unknown.</param>
public sealed record Protection(ProtectionKind Kind, string Cause = "")
{
    /// <summary>Whether a file with this protection may have a value from a file with the other one.</summary>
    public bool Covers(Protection origin) => Kind == ProtectionKind.Ignored || this == origin;

    /// <summary>A clause such as "Git ignores login".</summary>
    public string Describe(string file) =>
        Kind switch
        {
            ProtectionKind.Ignored => $"Git ignores {file}{(Cause == "" ? "" : $" because of {Cause}")}",
            ProtectionKind.Filtered => $"The filter `{Cause.Truncate()}` encrypts {file}",
            _ => $"Ansible Vault has encrypted {file}",
        };
}

/// <summary>A variable or a file's content, which may only reach files that are protected like its origin.</summary>
/// <param name="Span">The value of the inventory that names it.</param>
/// <param name="Subject">The start of a sentence that goes on with "would be in".</param>
public sealed partial record ProtectedValue(
    Protection Protection,
    string Rule,
    SourceSpan Span,
    string Subject,
    string Help
)
{
    /// <summary>Texts that show which files of the bundle have it. If none has one, each file can have it.</summary>
    public ImmutableArray<string> Traces { get; init; } = [];

    /// <summary>The name of the variable. Null for a file.</summary>
    public string? Variable { get; init; }

    /// <summary>The texts that reports must hide: a variable's or inventory's values, or a file's content.</summary>
    public ImmutableArray<string> Texts { get; init; } = [];

    /// <summary>The list of hosts that has it, as a path from the current directory. Null for a file.</summary>
    public string? HostList { get; init; }

    /// <summary>The <see cref="SourceText.Location"/> of the file whose content it is. Null for a variable.</summary>
    public string? Location { get; init; }

    /// <summary>Whether a template names the variable. Its filters can then hide the traces.</summary>
    public bool IsReadBy(string template) =>
        Variable is not null && VariableInTemplate().Matches(template).Any(one => one.Groups[1].Value == Variable);

    /// <summary>The longest part of a text that no file format escapes. Empty if it has none.</summary>
    public static string FindTrace(string text) => PlainRun().Matches(text).MaxBy(run => run.Length)?.Value ?? "";

    [GeneratedRegex("""\bvars(?:\.|\[\s*["'])([\w-]+)""")]
    private static partial Regex VariableInTemplate();

    [GeneratedRegex("[A-Za-z0-9_.-]+")]
    private static partial Regex PlainRun();
}
