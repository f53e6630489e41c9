using YamlDotNet.RepresentationModel;
using Node = YamlDotNet.RepresentationModel.YamlNode;

namespace ConsulGen.Tests.Linting;

/// <summary>
/// Follows each help that says to set something. The finding must go away. No error may come, and no finding about
/// an open or unencrypted port. Most helps don't say on which level the setting belongs, so one level must work.
/// </summary>
public sealed partial class HelpSettingTests
{
    private const string Servers = "servers: { hosts: { \"s[1:3]\": { address: \"10.0.0.[1:3]\" } } }";

    public static TheoryData<string> Rules =>
        [
            .. from rule in RuleCatalog.All.Keys
            let page = RulePage.Of(rule)
            where !page.IsAboutAgentFiles && ListSettings(page.Reported.Split("  help: ").ElementAtOrDefault(1)).Any()
            select rule,
        ];

    [Fact]
    public void many_helps_name_a_setting() => Assert.InRange(Rules.Count, 20, int.MaxValue);

    [Theory]
    [MemberData(nameof(Rules))]
    public void the_setting_of_a_help_fixes_the_example(string rule) => Follow(rule, RulePage.Of(rule).Bad);

    [Theory]
    [InlineData("tls: true\nui: true\nacl: true", "Forward HTTPS: `listeners: { servers: [https] }`")]
    [InlineData("tls: { https: true }\nacl: true\nagent: { client_addr: 0.0.0.0 }", "Forward HTTPS")]
    public void a_load_balancer_is_told_to_forward_https(string settings, string help)
    {
        const string Balancer =
            "load_balancers: { listeners: { servers: [http] }, hosts: { lb: { address: 10.0.0.9 } } }";
        var yaml = $"{settings}\ndatacenters: {{ dc1: {{ {Servers}, {Balancer} }} }}";
        Assert.StartsWith(help, Follow("backend-on-loopback", yaml), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("tls: true\nacl: true\nagent: { client_addr: 127.0.0.1 }")]
    [InlineData("tls: { https: true }\nacl: true\nagent: { client_addr: 127.0.0.1 }")]
    public void prometheus_is_told_to_scrape_https(string settings) =>
        Follow("scrape-unreachable-agent", $"{settings}\nprometheus: true\ndatacenters: {{ dc1: {{ {Servers} }} }}");

    /// <returns>The help.</returns>
    private static string Follow(string rule, string yaml)
    {
        var before = Lint(yaml);
        var help = before.First(f => f.Rule == rule).Help!;
        var known = before.Select(f => f.Rule).Where(name => name != rule).ToHashSet();
        // Without TLS, a port can only be opened as it is. The help must say so.
        if (help.Contains("This opens", StringComparison.Ordinal) && !yaml.Contains("tls", StringComparison.Ordinal))
            known.Add("api-unencrypted");
        var results =
            from place in Enumerable.Range(0, Load(yaml).AllNodes.OfType<YamlMappingNode>().Count())
            from prefix in (string[])["", "agent."]
            let findings = Lint(Apply(yaml, place, prefix, help))
            select findings.FindAll(f => f.Rule == rule || (!known.Contains(f.Rule) && IsHarmful(f)));
        if (results.All(found => found.Count > 0))
        {
            var best = results.MinBy(found => found.Count + (found.Exists(f => f.Severity == Severity.Error) ? 10 : 0));
            Assert.Fail($"After \"{help}\":\n{RulePage.Render(best!)}");
        }

        return help;
    }

    private static bool IsHarmful(Finding finding) =>
        finding.Severity == Severity.Error
        || RulePage.Paths[finding.Rule].Split('/').Any(directory => directory is "Acl" or "Production");

    private static List<Finding> Lint(string yaml) =>
        [
            .. Inputs
                .CompileFiles([new SourceText("inventory.yml", yaml)], "inventory", Profile.Production)
                .Findings.Where(f => !Inputs.IsAboutAge(f)),
        ];

    /// <summary>The settings of the first sentence, if that consists only of them.</summary>
    private static IEnumerable<(string Key, string Value)> ListSettings(string? help) =>
        Advice().Match(help ?? "").Groups is var groups
            ? groups["key"].Captures.Zip(groups["value"].Captures, (key, value) => (key.Value, value.Value))
            : [];

    /// <param name="place">The number of a mapping in the document.</param>
    private static string Apply(string yaml, int place, string prefix, string help)
    {
        var document = Load(yaml);
        var level = document.AllNodes.OfType<YamlMappingNode>().ElementAt(place);
        var groups = Advice().Match(help).Groups;
        foreach (var old in groups["old"].Captures.Select(capture => capture.Value))
            level.Children.Remove(old);
        if (groups["kind"].Success)
        {
            level = new YamlMappingNode { { "kind", groups["kind"].Value } };
            ((YamlSequenceNode)document.RootNode["config_entries"]).Add(level);
        }

        foreach (var (key, value) in ListSettings(help))
        {
            var (names, parent) = ((prefix + key).Split('.'), level);
            foreach (var name in names[..^1])
            {
                if (!parent.Children.TryGetValue(name, out var child) || child is not YamlMappingNode)
                    parent.Children[name] = new YamlMappingNode();
                parent = (YamlMappingNode)parent.Children[name];
            }

            parent.Children[names[^1]] = Parse(value);
        }

        using var text = new StringWriter();
        new YamlStream(document).Save(text, assignAnchors: false);
        return text.ToString();
    }

    private static Node Parse(string value) => Load($"value: {value}").RootNode["value"];

    private static YamlDocument Load(string yaml)
    {
        var stream = new YamlStream();
        stream.Load(new StringReader(yaml));
        return stream.Documents[0];
    }

    [GeneratedRegex(
        @"\A(Set|Forward HTTPS:|On the \w+, set|Replace( (and )?`(?<old>[a-z_]+)`)+ with"
            + @"|Add an entry of the kind `(?<kind>[a-z-]+)` with)"
            + @"( (and )?`(?<key>[a-z_.]+)(: |` to `)(?<value>[^`]+)`)+(?! and)"
    )]
    private static partial Regex Advice();
}
