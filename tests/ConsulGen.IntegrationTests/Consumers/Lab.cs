namespace ConsulGen.Tests.Consumers;

/// <summary>Runs a scenario on real machines for an inventory: <c>tests/lab/lab.sh</c> explains its commands.</summary>
internal static class Lab
{
    /// <summary>The release of Consul that the inventories in <see cref="Scenarios"/> name.</summary>
    public const string WrittenVersion = "1.21.4";

    private const string ReportFailure = """trap 'echo "line $LINENO failed: $BASH_COMMAND" >&2' ERR; """;

    public static readonly string Scenarios = Repository.PathOf("tests/lab/scenarios");

    private static readonly string Script = Repository.PathOf("tests/lab/lab.sh");

    /// <summary>Runs a bash script that stops at the first failing command.</summary>
    /// <param name="name">The bundle's name.</param>
    /// <param name="inventory">One that <see cref="LabInventoryTests"/> builds.</param>
    /// <param name="environment">Variables for lab.sh.</param>
    /// <returns>The script's output.</returns>
    public static string Run(string name, string inventory, string script, params (string, string)[] environment)
    {
        using var directory = new ScratchDirectory();
        var ran = Support.Run.Program(
            "bash",
            [
                Script,
                directory.WriteExactly(name + ".yml", inventory),
                "-e",
                directory.Write("script", ReportFailure + script),
            ],
            minutes: 90,
            environment: environment
        );
        // The end comes first, because summaries show only the start of a message.
        var end = string.Join('\n', ran.Out.TrimEnd().Split('\n').TakeLast(12));
        Assert.True(ran.ExitCode == 0, $"{end}\n{ran.Error}\nThe whole output:\n{ran.Out}");
        return ran.Out;
    }

    /// <summary>Runs a script of <c>tests/lab/scenarios</c>.</summary>
    /// <param name="variables">Such as <c>NEXT=1.21.4</c>.</param>
    public static string RunScenario(
        string scenario,
        string version,
        string variables = "",
        string name = "prod",
        params (string, string)[] environment
    )
    {
        var script = $"{variables} bash {Shell.Word($"{Scenarios}/{scenario}.sh")}";
        return Run("prod", Inventory(name, version), script, environment);
    }

    /// <summary>An inventory of <c>tests/lab/scenarios</c>, for this release of Consul.</summary>
    public static string Inventory(string name, string version)
    {
        var inventory = File.ReadAllText($"{Scenarios}/{name}.yml")
            .Replace(WrittenVersion, version, StringComparison.Ordinal);
        // The scenarios call the API and DNS from other hosts, also in versions that have one token for both.
        var hasAcls = Regex.IsMatch(inventory, "(?m)^acl:(?! false)");
        return hasAcls && ConsulVersion.Parse(version) < ConsulVersion.Parse("1.17.0")
            ? IgnoreRule(inventory, "default-token-exposed")
            : inventory;
    }

    private static string IgnoreRule(string inventory, string rule)
    {
        if (inventory.Contains(rule + ":", StringComparison.Ordinal))
            return inventory;
        const string Start = "lint: { ignore: { ";
        return inventory.Contains(Start, StringComparison.Ordinal)
            ? inventory.Replace(Start, $"{Start}{rule}: a lab, ", StringComparison.Ordinal)
            : Regex.Replace(inventory, "(?m)^datacenters:", $"{Start}{rule}: a lab }} }}\n$0");
    }

    /// <summary>An example for another release of Consul.</summary>
    public static string Example(string name, string version)
    {
        var inventory = File.ReadAllText(Repository.PathOf($"inventories/{name}.yml"));
        var pinned = Regex.Match(inventory, "version: [0-9.]+").Value;
        inventory = inventory.Replace(pinned, "version: " + version, StringComparison.Ordinal);
        // Since 1.14, servers open one more port, and those on one machine can't share it.
        if (ConsulVersion.Parse(version) >= ConsulVersion.Parse("1.14.0"))
            inventory = Regex.Replace(inventory, "grpc: ([0-9]?)8400", "$0, grpc_tls: ${1}8503");
        // Releases before 1.9 have only the old key.
        return ConsulVersion.Parse(version) < ConsulVersion.Parse("1.9.0")
            ? inventory.Replace("ui_config: { enabled: true }", "ui: true", StringComparison.Ordinal)
            : inventory;
    }
}
