namespace ConsulGen.Core.Inventories;

/// <summary>Recognizes the secrets among the words of a command.</summary>
public static class SecretArguments
{
    /// <summary>
    /// The options with which programs take a password, by the start of the program's name. One that ends with <c>*</c>
    /// takes it only in the same argument.
    /// </summary>
    private static readonly ImmutableArray<(string Program, string Options)> PasswordOptions =
    [
        ("redis-cli", "-a"),
        ("valkey-cli", "-a"),
        ("keydb-cli", "-a"),
        ("mysql", "-p*"),
        ("mariadb", "-p*"),
        ("curl", "-u -U --user --proxy-user --oauth2-bearer"),
        ("check_http", "-a -b"),
        ("check_mysql", "-p"),
        ("check_pgsql", "-p"),
        ("mongo", "-p"),
        ("cqlsh", "-p"),
        ("rabbitmqadmin", "-p"),
        ("sshpass", "-p"),
        ("etcdctl", "--user"),
        ("ldap", "-w"),
        ("nodetool", "-pw"),
        ("sqlcmd", "-P"),
        ("mosquitto_", "-P"),
        ("ipmitool", "-P"),
        ("snmp", "-c -A -X"),
    ];

    /// <summary>Tells for each word of a command whether it is a secret, as after <c>--token</c>.</summary>
    /// <param name="words">Null stands for an item that isn't text.</param>
    public static List<bool> Find(IEnumerable<string?> words, Doubt doubt = Doubt.Passes)
    {
        List<string> texts = [.. words.Select(word => word ?? "")];
        if (!texts.Exists(word => word.StartsWith('-')))
            return texts.ConvertAll(_ => false);
        var found = new List<bool>();
        var before = "";
        string[] options = [];
        foreach (var word in texts)
        {
            var isJoined = word is ['-', not '-', _, ..] && options.Contains(word[..2] + "*");
            found.Add(isJoined ? SecretValues.CanBeSecret(word[2..]) : before.StartsWith('-') && IsSecret(word));
            var name = word[(word.LastIndexOf('/') + 1)..];
            if (word is ";" or "|" or "||" or "&&")
                options = [];
            foreach (var (program, own) in PasswordOptions)
                if (options is [] && name.StartsWith(program, StringComparison.Ordinal))
                    options = own.Split(' ');
            before = word.AsSpan().ContainsAny(' ', '=') ? "" : word;
        }

        return found;

        bool IsSecret(string word)
        {
            if (!options.Contains(before))
                return SecretSettings.IsSecret(before, word, doubt);
            return before is "-u" or "-U" or "--user" or "--proxy-user"
                ? word.Split(':', 2) is [_, var password] && SecretValues.CanBeSecret(password)
                : SecretValues.CanBeSecret(word);
        }
    }
}
