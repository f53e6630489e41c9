namespace ConsulGen.Import;

/// <summary>
/// Reads agents from a Compose file: their commands, mounted files, and configuration in environment variables.
/// </summary>
internal static partial class ComposeReader
{
    /// <summary>The image's configuration directory (docker-entrypoint.sh of hashicorp/docker-consul).</summary>
    private const string ConfigDirectory = "/consul/config";

    public static IEnumerable<(Launch Launch, SourceText? Config)> Agents(SourceText source, FindingBag findings)
    {
        if (ReadServices(source, findings) is not { } services)
            yield break;
        foreach (var (key, value) in services.Entries)
        {
            if (value is not YamlMapping service)
                continue;
            var environment = Environment(service["environment"]);
            if (ReadCommand(service, environment, key.Span, findings) is not { } command)
            {
                if (MayRunConsul(service))
                    findings.Add(
                        ImportRules.Todo,
                        key.Span,
                        $"The container {TruncatedText.Truncate(key.Text)} may run Consul, but import doesn't know its "
                            + "command.",
                        "Import the configuration that its agent reads, or add the host to the inventory."
                    );
                continue;
            }

            ReportContainerSettings(service, environment.Keys, key.Span, findings);
            var address = service["networks"] is YamlMapping networks
                ? networks
                    .Entries.Select(n => n.Value is YamlMapping network ? Text(network, "ipv4_address") : null)
                    .FirstOrDefault(a => a is not null)
                : null;
            var mounted = Mounted(service["volumes"], [ConfigDirectory, .. command.Paths]);
            // Treat the value as a file in the container's configuration directory.
            var local = environment.TryGetValue("CONSUL_LOCAL_CONFIG", out var config)
                ? new SourceText($"{source.Path}/{key.Text}/local.json", config)
                : null;
            yield return (
                new Launch(key.Span, Text(service, "hostname") ?? Text(service, "container_name") ?? key.Text, command)
                {
                    IsNamed = true,
                    Container = service,
                    Address = address,
                    Consul = ReleaseOf(Text(service, "image") ?? "", key.Span, findings),
                    Mounted = local is null
                        ? [.. mounted]
                        : [.. mounted, local.Path[(ImportPath.ParentOf(source.Path).Length)..].TrimStart('/')],
                },
                local
            );
        }
    }

    private static YamlMapping? ReadServices(SourceText source, FindingBag findings)
    {
        if (!source.Text.Contains("consul", StringComparison.Ordinal))
            return null;
        if (new ComposeYaml(source).Read() is not { } root)
        {
            if (ComposeServices().IsMatch(source.Text))
                findings.Add(
                    ImportRules.Todo,
                    new SourceSpan(source, 1, 1, 1),
                    "Import can't read this Compose file. It has a syntax error, a YAML tag, or too many aliases.",
                    "Run `docker compose config`, and import its output."
                );
            return null;
        }

        // The first version of the format has services at the top.
        var isFirstVersion = root.Entries.Any(e => e.Value is YamlMapping m && (m["image"] ?? m["build"]) is not null);
        return (root["services"] ?? (isFirstVersion ? root : null)) as YamlMapping;
    }

    private static AgentCommand? ReadCommand(
        YamlMapping service,
        Dictionary<string, string> environment,
        SourceSpan span,
        FindingBag findings
    )
    {
        var words = Words(service["entrypoint"]).AddRange(Words(service["command"]));
        if (!IsOfficial(Text(service, "image")) || service["build"] is not null)
        {
            // The entrypoint of another image is unknown. Only the flags are certain.
            if (words is ["agent" or ['-', ..], ..])
                words = HasConsulImage(service) ? ["consul", "agent", .. words.SkipWhile(w => w == "agent")] : [];
            var command = AgentCommand.Find(words, span, findings);
            if (command is not null)
                findings.Add(
                    ImportRules.Todo,
                    span,
                    "This container doesn't use HashiCorp's image. Its image may add files and flags.",
                    "Add the image's settings to the inventory."
                );
            return command;
        }

        // The image's own command.
        if (words.IsEmpty)
            words = ["agent", "-dev", "-client", "0.0.0.0"];
        if (words[0] == "agent")
            words = words.InsertRange(1, InterfaceFlags(environment));
        return AgentCommand.Find(words, span, findings);
    }

    private static ImmutableArray<string> Words(YamlNode? command) =>
        command switch
        {
            // Compose treats a line break as a space.
            YamlScalar line => ShellWords.Split(LineBreak().Replace(line.Text, " ")),
            YamlSequence list => [.. list.Items.OfType<YamlScalar>().Select(w => w.Text)],
            _ => [],
        };

    private static void ReportContainerSettings(
        YamlMapping service,
        IEnumerable<string> variables,
        SourceSpan span,
        FindingBag findings
    )
    {
        var lost = service
            .Entries.Select(e => e.Key.Text)
            .Except(["command", "container_name", "entrypoint", "environment", "hostname", "image"])
            .Concat(variables.Except(["CONSUL_BIND_INTERFACE", "CONSUL_CLIENT_INTERFACE", "CONSUL_LOCAL_CONFIG"]))
            .Select(name => TruncatedText.Truncate(name))
            .Order(StringComparer.Ordinal)
            .ToList();
        if (lost.Count > 0)
            findings.Add(
                // These can add agents or configuration.
                lost.Exists(k => k is "configs" or "deploy" or "env_file" or "extends" or "scale")
                    ? ImportRules.Todo
                    : ImportRules.NotCarriedOver,
                span,
                $"The inventory runs this agent on a machine, without the container's {string.Join(", ", lost)}.",
                "Check the number of hosts, their ports and their paths."
            );
    }

    /// <summary>What the image's entrypoint makes of its own variables (docker-entrypoint.sh).</summary>
    private static IEnumerable<string> InterfaceFlags(Dictionary<string, string> environment)
    {
        if (environment.TryGetValue("CONSUL_BIND_INTERFACE", out var bind))
            yield return $$$"""-bind={{ GetInterfaceIP "{{{bind}}}" }}""";
        if (environment.TryGetValue("CONSUL_CLIENT_INTERFACE", out var client))
            yield return $$$"""-client={{ GetInterfaceIP "{{{client}}}" }}""";
    }

    /// <summary>Judges by the image, by the service that it extends, and by mounted files.</summary>
    private static bool MayRunConsul(YamlMapping service) =>
        HasConsulImage(service)
        || (service["extends"] is YamlMapping parent && AgentImage().IsMatch(Text(parent, "service") ?? ""))
        || Words(service["volumes"]).Any(AgentVolume().IsMatch)
        || new[] { service["volumes"], service["configs"] }
            .OfType<YamlSequence>()
            .SelectMany(mounts => mounts.Items.OfType<YamlMapping>())
            .Any(mount => AgentVolume().IsMatch(":" + Text(mount, "target")));

    private static bool HasConsulImage(YamlMapping service) =>
        new[] { Text(service, "image"), Text(service, "build") }
            .Concat(service["build"] is YamlMapping build ? [Text(build, "context"), Text(build, "dockerfile")] : [])
            .Any(name => name is not null && AgentImage().IsMatch(name));

    private static bool IsOfficial(string? image) => image is not null && OfficialImage().IsMatch(image);

    /// <summary>For a tag such as 1.21, the newest known patch.</summary>
    private static MapValue ReleaseOf(string image, SourceSpan span, FindingBag findings)
    {
        if (!IsOfficial(image))
            return MapValue.Empty;
        var tag = Default().Replace(image, "$1").Split('@')[0].Split(':')[^1];
        var release = ConsulVersion.Parse(tag.Replace("-ent", "+ent", StringComparison.Ordinal))
            ?? (ConsulVersion.Parse(tag + ".0") is { } line ? ReleaseLine.NearestTo(line) : null);
        if (release is not { } known)
            return MapValue.Empty;
        if (tag.Count(c => c == '.') < 2 || image.Contains('$', StringComparison.Ordinal))
            findings.Add(
                ImportRules.Assumed,
                span,
                $"The image's tag doesn't name an exact release. The inventory assumes Consul {known}.",
                "Run `consul version` in the container, and set `consul.version`."
            );
        return MapValue.Derived(("version", ScalarValue.From(known.ToString())));
    }

    private static bool IsConfig(string path) =>
        path.EndsWith(".hcl", StringComparison.Ordinal) || path.EndsWith(".json", StringComparison.Ordinal);

    /// <summary>Also from a mirror.</summary>
    [GeneratedRegex(@"(?:^|hashicorp/|library/|^[\w-]+\.[\w.:-]+/)consul(?:-enterprise(?:-fips)?)?(?:[:@]|$)")]
    private static partial Regex OfficialImage();

    /// <summary>Such as <c>acme/consul-server:2</c>, but not <c>consul-template</c>.</summary>
    [GeneratedRegex(@"consul(?:[-_.]?(?:server|agent|client|base|node|enterprise)[\w-]*|\d*)(?:[:@/]|$)")]
    private static partial Regex AgentImage();

    [GeneratedRegex(@":(?:/etc)?/consul(?:\.d)?(?:[/:]|$)")]
    private static partial Regex AgentVolume();

    [GeneratedRegex(@"\\?\n")]
    private static partial Regex LineBreak();

    [GeneratedRegex(@"^\$\{?PWD\}?")]
    private static partial Regex CurrentDirectory();

    [GeneratedRegex(@"^services:", RegexOptions.Multiline)]
    private static partial Regex ComposeServices();

    /// <summary><c>${NAME:-1.20}</c>, where nobody sets the variable.</summary>
    [GeneratedRegex(@"\$\{\w+:?-([^}]*)\}")]
    private static partial Regex Default();

    private static string? Text(YamlMapping map, string key) =>
        (map[key] as YamlScalar)?.Text is { Length: > 0 } text ? text : null;

    private static Dictionary<string, string> Environment(YamlNode? node)
    {
        var pairs = node switch
        {
            YamlMapping map => map.Entries.Select(e => (e.Key.Text, (e.Value as YamlScalar)?.Text ?? "")),
            YamlSequence list => list
                .Items.OfType<YamlScalar>()
                .Select(i => i.Text.Split('=', 2))
                .Where(p => p.Length == 2)
                .Select(p => (p[0], p[1])),
            _ => [],
        };
        var environment = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, value) in pairs)
            environment[name] = value;
        return environment;
    }

    /// <summary>The files and directories that are mounted into the container's configuration directory.</summary>
    private static IEnumerable<string> Mounted(YamlNode? node, ImmutableArray<string> directories)
    {
        if (node is not YamlSequence volumes)
            yield break;
        foreach (var volume in volumes.Items)
        {
            var (from, to) = volume switch
            {
                YamlScalar text when text.Text.Split(':') is [var source, var target, ..] => (source, target),
                YamlMapping map => (Text(map, "source"), Text(map, "target")),
                _ => (null, null),
            };
            if (from is null || to is null)
                continue;
            (from, to) = (CurrentDirectory().Replace(from, ".").TrimEnd('/'), to.TrimEnd('/'));
            foreach (var directory in directories)
                // Consul doesn't read the directories in a configuration directory, such as that of certificates.
                if (to == directory || (ImportPath.ParentOf(to) == directory && IsConfig(to)))
                    yield return from;
                else if (directory.StartsWith(to + "/", StringComparison.Ordinal))
                    yield return from + directory[to.Length..];
        }
    }
}
