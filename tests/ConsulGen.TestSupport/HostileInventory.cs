namespace ConsulGen.Tests.Support;

/// <summary>Random inventories in which some strings contain special characters or code.</summary>
internal static class HostileInventory
{
    public const string Harmless = "zqabcqz";

    private static readonly string[] Hostile =
    [
        "\"",
        "'",
        "`",
        "\\",
        "\\\"",
        "\\n",
        "\n",
        "\r",
        "\r\n",
        "\t",
        "\0",
        "%",
        "%n",
        "%%",
        "$",
        "$$",
        "$HOME",
        "$(id)",
        "`id`",
        "${",
        ";",
        " ; ",
        "#",
        " #",
        "{{",
        "}}",
        "{{ 1 }}",
        "{%",
        "{",
        "}",
        "[",
        "]",
        "]]>",
        "<script>",
        "&amp;",
        "--",
        "-->",
        "|",
        "||",
        "&&",
        ">",
        "<",
        "*",
        "?",
        "!",
        "~",
        "^",
        ":",
        ": ",
        "=",
        ",",
        "::error ::x",
        "##[error]",
        "\u001b[31m",
        "\u009b31m",
        "\u202e",
        "\u2066",
        "\u200b",
        "\ufeff",
        "\u0085",
        "\u2028",
        "\u2029",
        "\u3000",
        "\u00a0",
        "\ud83d\ude00",
        "\nExecStartPost=/bin/id\n",
        "\";}server{listen 1;",
        "\nuser = \"root\"\n",
        "'; id; '",
        "\"\n}\n",
        "\\x41",
        "\\",
        "x\\",
    ];

    public static IEnumerable<string> AllValues => Enumerable.Range(0, Hostile.Length).Select(ValueOf);

    /// <summary>One of the hostile texts, between letters by which a test finds it.</summary>
    public static string ValueOf(int seed) => "zq" + Hostile[seed % Hostile.Length] + "qz";

    /// <param name="version">Consul's version. Empty for any.</param>
    /// <param name="key">A top-level key that the inventory must have.</param>
    public static string Text(int seed, string text, string version = "", string key = "")
    {
        var random = new Random(seed);
        return new RandomInventory(seed, 2)
        {
            String = other => random.Next(3) == 0 ? text : other,
            Version = version,
            Key = key,
        }.Text();
    }
}
