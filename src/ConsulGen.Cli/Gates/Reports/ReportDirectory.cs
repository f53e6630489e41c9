namespace ConsulGen.Cli;

/// <summary>The files of <c>check --reports</c>.</summary>
internal sealed class ReportDirectory
{
    private static readonly Dictionary<string, string> FormatsByFile = new()
    {
        ["comment.md"] = "markdown",
        ["check.json"] = "json",
        ["check.sarif"] = "sarif",
        ["gitlab.json"] = "gitlab",
        ["junit.xml"] = "junit",
    };

    private readonly string _path;

    private ReportDirectory(string path) => _path = path;

    /// <summary>
    /// Creates the directory, and deletes its reports. So a run that fails leaves neither an earlier verdict, nor a
    /// link that a pull request has put in the place of a report.
    /// </summary>
    /// <exception cref="InputException">The path is a link to another place.</exception>
    public static ReportDirectory Prepare(string path)
    {
        LinkPolicy.Check(path);
        Directory.CreateDirectory(path);
        foreach (var file in FormatsByFile.Keys)
            File.Delete(Path.Join(path, file));
        return new ReportDirectory(path);
    }

    /// <exception cref="IOException">A file can't be written.</exception>
    public void Write(GateResult result)
    {
        foreach (var (file, format) in FormatsByFile)
        {
            using var writer = new StreamWriter(new FileStream(Path.Join(_path, file), FileMode.CreateNew));
            GateFormats.Write(format, result, color: false, new SanitizingWriter(writer));
        }
    }
}
