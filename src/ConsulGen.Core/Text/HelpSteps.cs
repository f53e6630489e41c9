namespace ConsulGen.Core.Text;

/// <summary>A help with several steps or choices: a sentence, and a list as in Markdown.</summary>
public static class HelpSteps
{
    private const string Bullet = "\n- ";

    public static string Join(string lead, params IEnumerable<string> steps) => string.Join(Bullet, [lead, .. steps]);

    /// <summary>Any other help is a lead without steps.</summary>
    public static (string Lead, string[] Steps) Split(string help)
    {
        var parts = help.Split(Bullet);
        return (parts[0], parts[1..]);
    }

    /// <summary>For a format that has no lists.</summary>
    public static string OnOneLine(string help) => help.Replace(Bullet, " ", StringComparison.Ordinal);
}
