using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>
/// Comments such as <c># consulgen:todo Set the address of web1.</c> They stop a build, so that a value that
/// <c>import</c> had to make up never reaches a host.
/// </summary>
public static class TodoComments
{
    public const string Rule = "open-todo";

    public const string Mark = "consulgen:todo";

    public static void Report(IEnumerable<SourceText> sources, FindingBag findings)
    {
        foreach (var comment in sources.SelectMany(s => YamlComments.With(s, Mark)))
            if (comment.Text[1..].TrimStart().StartsWith(Mark, StringComparison.Ordinal))
                findings.Add(
                    Rule,
                    comment,
                    comment.Text.Split(Mark, 2)[1].Trim() is { Length: > 0 } task
                        ? $"This todo comment blocks the build. It says: {task}"
                        : "This todo comment blocks the build.",
                    "Do what the comment says, then delete it."
                );
    }
}
