using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>Reads a file that an inventory names.</summary>
/// <param name="path">Relative to the same directory as <see cref="SourceText.Location"/>.</param>
/// <param name="directory">Links must not lead out of it. Null for the inventory's repository.</param>
public delegate FileResult FileReader(string path, string? directory);

/// <summary>The text of a file that an inventory names, or the reason why it can't be read.</summary>
/// <param name="Text">Null if the file can't be read.</param>
/// <param name="Problem">The reason, as a sentence.</param>
/// <param name="Help">Null for the usual advice.</param>
public sealed record FileResult(SourceText? Text, string Problem = "", string? Help = null);

/// <summary>Returns the output of <c>ansible-inventory --list</c>.</summary>
public delegate string AnsibleExporter(AnsibleInput input);

/// <summary>A template or policy, with the value that names it.</summary>
/// <param name="Directory">That of the file with this value.</param>
internal sealed record ContentRead(ScalarValue Name, string Directory, SourceText Text);

/// <summary>
/// The files that an inventory names: bases, lists of hosts, templates and policies. Each path is relative to the file
/// that contains it.
/// </summary>
/// <param name="read">Null if the inventory is only a text in memory.</param>
public sealed class ReferencedFiles(FileReader? read)
{
    private const string PartHelp = "Use the path of a file in the repository, relative to this file.";
    private const string ContentHelp = "Use a file in the directory of the inventory, or below it.";

    private readonly Dictionary<(string Path, string? Directory), FileResult> _results = [];

    /// <summary>Exports hosts from Ansible. Null if the files of <c>hosts_from</c> are read as they are.</summary>
    public AnsibleExporter? Export { get; init; }

    /// <summary>In the order in which they were read.</summary>
    internal List<ContentRead> ContentReads { get; } = [];

    /// <summary>Each file that was read, with the first value that names it.</summary>
    public Dictionary<SourceText, SourceSpan> Names { get; } = [];

    /// <summary>The templates and policies that were read.</summary>
    public IEnumerable<SourceText> Content =>
        _results.Where(r => r.Key.Directory is not null).Select(r => r.Value.Text).OfType<SourceText>();

    /// <summary>Reads a part of the inventory, which can be anywhere in the repository. Null after a finding.</summary>
    /// <param name="help">What to do if it can't be read. Null for the usual advice.</param>
    internal SourceText? ReadPart(YamlScalar name, string rule, FindingBag findings, string? help = null) =>
        Read(name.Text, name.Span, null, rule, findings, help ?? PartHelp);

    /// <summary>
    /// Reads a file whose text reaches the bundle, and which must therefore be next to the file that names it, or
    /// below. Null after a finding, and without one if there is no reader.
    /// </summary>
    /// <param name="verbatim">Keeps CRLF, which otherwise becomes LF, because Git can have converted the file.</param>
    internal SourceText? ReadContent(ScalarValue name, string rule, FindingBag findings, bool verbatim = false)
    {
        var directory = Normalize(DirectoryOf(name.Span));
        if (read is null || Read(name.Text, name.Span, directory, rule, findings, ContentHelp) is not { } text)
            return null;
        if (!verbatim && text.Text.Contains("\r\n", StringComparison.Ordinal))
            text = text.WithText(text.Text.Replace("\r\n", "\n", StringComparison.Ordinal));
        ContentReads.Add(new ContentRead(name, directory, text));
        return text;
    }

    /// <summary>A path that is relative to the file that contains it, as a path from the current directory.</summary>
    public static string Resolve(string path, SourceSpan span) => Normalize(Path.Combine(DirectoryOf(span), path));

    /// <summary>Normalizes a path of this machine, where two slashes at the start can have a meaning.</summary>
    private static string Normalize(string path) =>
        (PortablePath.IsOnShare(path) ? "/" : "") + PortablePath.Normalize(path.Replace('\\', '/'));

    private static string DirectoryOf(SourceSpan span) => Path.GetDirectoryName(span.Source?.Location) ?? "";

    private SourceText? Read(
        string name,
        SourceSpan span,
        string? directory,
        string rule,
        FindingBag findings,
        string help
    )
    {
        var problem = FindProblemOfName(name, mustStayInside: directory is not null);
        var key = (Path: Normalize(Path.Join(DirectoryOf(span), name)), directory);
        var result = problem is not null || read is null
            ? new FileResult(null, problem ?? "Only the command line reads files.")
            : _results.GetOrAdd(key, _ => read(key.Path, directory));
        help = result.Help ?? help;
        if (result.Text is null)
            findings.Add(rule, span, $"The file `{name.Truncate()}` can't be read. {result.Problem}", help);
        else
            Names.TryAdd(result.Text, span);
        return result.Text;
    }

    private static string? FindProblemOfName(string name, bool mustStayInside)
    {
        if (name.Length == 0 || name.Any(char.IsControl))
            return "The file name is empty or invalid.";
        var isAbsolute = Path.IsPathRooted(name);
        if (mustStayInside && (isAbsolute || name.Split('/', '\\').Contains("..")))
            return "It is not in the inventory's directory.";
        return isAbsolute ? "Its path is absolute." : null;
    }
}
