using System.Collections.Concurrent;

namespace ConsulGen.Tests.Support;

/// <summary>Compiles inventories for tests.</summary>
internal static class Inputs
{
    private static readonly ConcurrentDictionary<string, ImmutableArray<Finding>> Linted = new(StringComparer.Ordinal);

    /// <summary>Lints each text only once, because several tests read the same examples.</summary>
    public static ImmutableArray<Finding> Findings(string yaml) => Linted.GetOrAdd(yaml, y => Compile(y).Findings);

    public static Compilation Compile(string yaml, string name = "inventory") =>
        Compilation.Run([new SourceText("inventory.yml", yaml)], name);

    public static Compilation CompileFile(string path) =>
        Compilation.Run(
            [new SourceText(Path.GetFileName(path), File.ReadAllText(path))],
            Path.GetFileNameWithoutExtension(path)
        );

    /// <summary>The bundle of an inventory without errors.</summary>
    public static Bundle Build(string yaml) => Built(Compile(yaml));

    public static Bundle Built(Compilation compilation) =>
        compilation.Build()
        ?? throw new InvalidOperationException(string.Join("\n", compilation.Findings.Select(Show)));

    public static string Text(this Bundle bundle, string path) =>
        bundle.Files.FirstOrDefault(f => f.Path == path)?.Text
        ?? throw new InvalidOperationException(
            $"no {path} among {string.Join(", ", bundle.Files.Select(f => f.Path))}"
        );

    /// <summary>Such as <c>3:5: error rule: message</c>.</summary>
    public static string Show(Finding finding)
    {
        var severity = finding.Severity switch
        {
            Severity.Error => "error",
            Severity.Warning => "warning",
            _ => "info",
        };
        return FormattableString.Invariant(
            $"{finding.Span.Line}:{finding.Span.Column}: {severity} {finding.Rule}: {finding.Message}"
        );
    }
}
