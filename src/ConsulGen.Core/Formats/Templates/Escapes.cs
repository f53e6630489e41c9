using System.Text.Encodings.Web;
using System.Text.Unicode;

namespace ConsulGen.Core.Formats;

/// <summary>
/// How templates print a value in each syntax. These functions throw a <see cref="FormatException"/> if the syntax
/// can't hold the value.
/// </summary>
internal static partial class Escapes
{
    private static readonly HtmlEncoder Html = HtmlEncoder.Create(UnicodeRanges.All);

    /// <summary>Filters for places where a template's default escaping doesn't fit.</summary>
    public static readonly ImmutableArray<(string Name, Func<string, string> Escape)> Filters =
    [
        ("cell", Formats.Markdown.TableCell),
        ("code", Formats.Markdown.Code),
        ("comment", PlainWord.OneLine),
        ("shell", Shell.Word),
        ("supervisor_word", Supervisor.CommandWord),
        ("systemd_line", Systemd.Line),
        ("systemd_list_path", Systemd.PathWord),
        ("systemd_path", Systemd.WholePath),
        ("systemd_program", Systemd.Executable),
    ];

    /// <summary>
    /// One word, in double quotes if necessary. haproxy, keepalived and nftables read quotes as nginx does.
    /// </summary>
    public static string Word(string value) => Nginx.Word(value);

    /// <summary>A part of a string in double quotes.</summary>
    public static string Yaml(string value) => YamlWriter.Quote(value)[1..^1];

    public static string Xml(string value) => XmlMarkup().Replace(value, m => Html.Encode(m.Value));

    /// <summary>Text on one line that starts no markup.</summary>
    public static string Markdown(string value) =>
        MarkdownMarkup().Replace(value, m => char.IsControl(m.Value[0]) ? " " : "\\" + m.Value);

    /// <summary>
    /// For a custom file: a part of a string in double quotes, in the format that the file's extension names. In other
    /// formats, values stay as they are.
    /// </summary>
    public static Func<string, string> ForPath(string path) =>
        path[(path.LastIndexOf('.') + 1)..] switch
        {
            "json" or "yml" or "yaml" or "toml" => value => Literal.Quote(value, Literal.Escape)[1..^1],
            "hcl" or "nomad" or "tf" => value => HclWriter.Quote(value)[1..^1],
            "sh" or "bash" or "env" => value => ShellExpansion().Replace(value, "\\$0"),
            "html" or "htm" or "xml" or "svg" => Html.Encode,
            _ => value => value,
        };

    [GeneratedRegex("[&<>\"]")]
    private static partial Regex XmlMarkup();

    /// <summary>An underscore within a word isn't markup.</summary>
    [GeneratedRegex(@"[\\`*\[\]<>|&~\p{Cc}]|(?<![\p{L}\d])_|_(?![\p{L}\d])")]
    private static partial Regex MarkdownMarkup();

    [GeneratedRegex("[\"\\\\$`]")]
    private static partial Regex ShellExpansion();
}
