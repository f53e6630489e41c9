using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Cli;

/// <summary>The report of <c>audit</c> as JSON and Markdown, and the sentences that all formats share.</summary>
internal static class AuditFormats
{
    public const string SettingsNote =
        "Settings are as configured. After a reload, they can differ from those in effect.";

    public const string NoObstacle = "Nothing is known to break.";

    /// <summary>
    /// Such as "dc1: 3 servers and 212 clients, Consul 1.15.4 to 1.16.1. Settings are those of server2."
    /// </summary>
    public static string Describe(ObservedDatacenter datacenter)
    {
        var alive = datacenter.Members.Value?.Where(m => m.IsAlive).ToList();
        var size = "agents unknown";
        if (alive is not null)
        {
            var servers = alive.Count(member => member.IsServer);
            size = $"{Quantity.Format(servers, "server")} and {Quantity.Format(alive.Count - servers, "client")}";
        }
        else if (datacenter.RaftPeers.Value is { } peers)
        {
            size = $"{Quantity.Format(peers.Count, "server")}, clients unknown";
        }

        var versions = (alive ?? []).Select(m => m.Version).OfType<ConsulVersion>().Distinct().Order().ToList() switch
        {
            [] => "",
            [var only] => $", Consul {only}",
            [var oldest, .., var newest] => $", Consul {oldest} to {newest}",
        };
        var asked = datacenter.Agents.Where(a => a.Settings.Value is not null).Select(a => a.Name).ToList();
        var settings =
            asked.Count == 0
                ? "No settings were read."
                : $"Settings are those of {HostNames.Short(asked.Order(NaturalOrder.Instance))}.";
        var releases = datacenter.Agents.Select(a => ConsulVersion.Parse(a.Settings.Value?.Version ?? ""));
        var isEnterprise = releases.Any(release => release?.IsEnterprise is true);
        var scope = isEnterprise ? " Only one namespace and partition were read." : "";
        return $"{datacenter.Name}: {size}{versions}. {settings}{scope}";
    }

    public static string Summarize(AuditReport report)
    {
        var skipped = report.NotChecked.SelectMany(n => n.Checks).Distinct().Count();
        string?[] counts =
        [
            .. report
                .Findings.CountBy(f => f.Severity)
                .Select(c => Quantity.Format(c.Value, FindingText.Describe(c.Key))),
            report.Findings.IsEmpty ? "No findings" : null,
            $"{Quantity.Format(report.Passed.Length, "check")} passed",
            report.IgnoredChecks.IsEmpty ? null : $"{report.IgnoredChecks.Length} ignored",
            skipped == 0 ? null : $"{skipped} not checked",
        ];
        return string.Join(", ", counts.OfType<string>());
    }

    /// <summary>The shortened list. Null if it would only repeat the name of the one datacenter.</summary>
    public static string? ListObjects(AuditFinding finding, AuditReport report) =>
        finding.Kind == AuditFinding.Datacenters && report.Cluster.Datacenters.Count == 1
            ? null
            : ListNames(finding.Objects);

    public static string ListNames(IEnumerable<string> names) =>
        HostNames.Short(names.Select(name => name.Truncate()).Order(NaturalOrder.Instance));

    public static string DescribeStep(AuditReport report, int index) =>
        $"Upgrade step {index + 1} of {report.Steps.Length}: to Consul {report.Steps[index]}";

    public static void WriteJson(AuditReport report, TextWriter output)
    {
        var notChecked = report.NotChecked.Select(n => new JsonObject
        {
            ["checks"] = JsonText.List(n.Checks),
            ["places"] = JsonText.List(n.Places),
            ["reason"] = n.Reason,
        });
        JsonText.Write(
            output,
            new JsonObject
            {
                ["time"] = DescribeTime(report),
                ["datacenters"] = JsonText.List(report.Cluster.Datacenters.Select(d => d.Name)),
                ["findings"] = JsonText.List(report.Findings.Select(ToJson)),
                ["ignored"] = JsonText.List(report.Ignored.Select(ToJson)),
                ["not_checked"] = JsonText.List(notChecked),
                ["passed"] = JsonText.List(report.Passed),
                ["upgrade_steps"] = JsonText.List(report.Steps.Select(step => step.ToString())),
            }
        );

        static JsonNode ToJson(AuditFinding finding) =>
            new JsonObject
            {
                ["check"] = finding.Check,
                ["severity"] = FindingText.Describe(finding.Severity),
                ["message"] = finding.Message,
                ["help"] = finding.Help,
                ["objects"] = JsonText.List(finding.Objects),
                ["upgrade_step"] = finding.Step?.ToString(),
            };
    }

    public static void WriteMarkdown(AuditReport report, TextWriter output)
    {
        output.WriteLine("# Audit of a Consul cluster");
        output.WriteLine();
        output.WriteLine($"**{Summarize(report)}.** Read at {DescribeTime(report)}. {SettingsNote}");
        WriteSection("Datacenters", report.Cluster.Datacenters.Select(d => "- " + Markdown.Sentence(Describe(d))));
        WriteSection("Findings", report.Findings.Where(f => f.Step is null).SelectMany(ListLines));
        foreach (var (index, step) in report.Steps.Index())
            WriteSection(
                DescribeStep(report, index),
                report.Findings.Where(f => f.Step == step).SelectMany(ListLines).DefaultIfEmpty(NoObstacle)
            );
        WriteSection(
            "Not checked",
            report.NotChecked.Select(n =>
                $"- {ListChecks(n.Checks)}{(n.Places.IsEmpty ? "" : " on " + Markdown.Code(ListNames(n.Places)))}: "
                + Markdown.Sentence(n.Reason)
            )
        );
        WriteSection("Ignored", report.IgnoredChecks.IsEmpty ? [] : [ListChecks(report.IgnoredChecks)]);
        WriteSection("Passed", report.Passed.IsEmpty ? [] : [ListChecks(report.Passed)]);

        static string ListChecks(IEnumerable<string> checks) => string.Join(", ", checks.Select(Markdown.Code));

        IEnumerable<string> ListLines(AuditFinding finding)
        {
            yield return $"- **{FindingText.Describe(finding.Severity)}** `{finding.Check}`: "
                + Markdown.Sentence(finding.Message);
            if (ListObjects(finding, report) is { } objects)
                yield return $"  - {finding.Kind}: {Markdown.Code(objects)}";
            yield return $"  - help: {Markdown.Sentence(finding.Help)}";
        }

        void WriteSection(string heading, IEnumerable<string> lines)
        {
            if (lines.ToList() is not [_, ..] content)
                return;
            foreach (var line in (string[])["", "## " + heading, "", .. content])
                output.WriteLine(line);
        }
    }

    private static string DescribeTime(AuditReport report) =>
        report.Cluster.Time.UtcDateTime.ToString("s", CultureInfo.InvariantCulture) + "Z";
}
