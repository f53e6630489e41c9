using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>
/// A password or private key anywhere in an inventory or in the files that it names. Unlike
/// <see cref="SecretFinder"/>, which only hides texts, it leaves out what is doubtful.
/// </summary>
/// <param name="Span">Its value in the inventory, or the value that names its file.</param>
/// <param name="Text">The secret, or its start. Messages must never show it.</param>
public sealed partial record WrittenSecret(SourceSpan Span, string Text)
{
    /// <summary>These have names of rules, secrets and keys, which can look like the name of a password.</summary>
    private static readonly string[] SkippedKeys = ["kv", "lint", "policies", "risks", "secrets", "templates"];

    /// <summary>The longest part of the secret that no file format escapes.</summary>
    public string PlainPart => PlainRun().Matches(Text).MaxBy(run => run.Length)?.Value ?? Text;

    public static List<WrittenSecret> Find(YamlMapping root, ReferencedFiles files)
    {
        var found = new List<WrittenSecret>();
        var isSecretName = new Dictionary<string, bool>();
        Walk(root, "");
        foreach (var (name, _, file) in files.ContentReads)
            found.AddRange(DocumentSecret.Find(file.Text).Select(secret => new WrittenSecret(name.Span, secret.Text)));
        return found;

        void Walk(YamlNode node, string key)
        {
            switch (node)
            {
                case YamlMapping map:
                    foreach (var entry in map.Entries.Where(entry => !SkippedKeys.Contains(entry.Key.Text)))
                        Walk(entry.Value, entry.Key.Text);
                    break;
                case YamlSequence list:
                    var texts = list.Items.Select(item => (item as YamlScalar)?.Text);
                    foreach (var (item, isArgument) in list.Items.Zip(SecretNames.FindArguments(texts)))
                        Walk(item, isArgument ? "password" : "");
                    break;
                case YamlScalar scalar:
                    var hasSecretName = isSecretName.GetOrAdd(key, SecretNames.IsName);
                    foreach (var secret in FindIn(scalar.Text, hasSecretName ? key : null))
                        found.Add(new WrittenSecret(scalar.Span, secret.Text));
                    break;
            }
        }
    }

    /// <param name="secretName">The value's key, if that is the name of a secret.</param>
    private static IEnumerable<DocumentSecret> FindIn(string text, string? secretName)
    {
        // Lower-case words after a name such as `cookie` or `proxy_pass` are settings.
        var isPassword = secretName?.EndsWith("password", StringComparison.OrdinalIgnoreCase) is true;
        if (secretName is not null && (isPassword || !Setting().IsMatch(text)))
            return DocumentSecret.Find($"password: \"{text}\"");
        // One line can be a description, in which "token: used by" has no secret.
        var isDocument = text.Contains('\n', StringComparison.Ordinal)
            || text.Contains("PRIVATE KEY", StringComparison.Ordinal)
            || SecretNames.ContainsSecret(text);
        return isDocument ? DocumentSecret.Find(text) : [];
    }

    [GeneratedRegex(@"[A-Za-z0-9_.-]+")]
    private static partial Regex PlainRun();

    [GeneratedRegex(@"^([a-z_ -]*|[A-Z_]*|\w+://[^@]*)\z")]
    private static partial Regex Setting();
}
