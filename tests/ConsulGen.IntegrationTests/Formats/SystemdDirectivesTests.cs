namespace ConsulGen.Tests.Formats;

/// <summary>Compares the table of directives with a real systemd.</summary>
public class SystemdDirectivesTests
{
    private static readonly string[] Values =
    [
        "yes",
        "no",
        "true",
        "0",
        "ON",
        "maybe",
        "10s",
        "5min 20s",
        "1.5h",
        "infinity",
        "soon",
        "10 apples",
        "65536",
        "1G",
        "1024:4096",
        "many",
        "always",
        "on-failure",
        "sometimes",
        "notify",
        "oneshot",
        "full",
        "strict",
        "read-only",
        "mixed",
        "none",
    ];

    private static readonly string[] Directives =
    [
        "NoNewPrivileges",
        "RemainAfterExit",
        "MemoryDenyWriteExecute",
        "Restart",
        "Type",
        "KillMode",
        "ProtectSystem",
        "ProtectHome",
        "RestartSec",
        "TimeoutStopSec",
        "WatchdogSec",
        "LimitNOFILE",
        "LimitCORE",
    ];

    [ConsumerFact("systemd")]
    public void the_table_has_every_systemd_directive()
    {
        var (section, tried) = ("", 0);
        foreach (var line in Run.Program(Programs.Path("systemd"), ["--dump-configuration-items"]).Out.Split('\n'))
        {
            if (line is ['[', .. var name, ']'])
                section = name;
            else if (SystemdDirectives.In(section) is { } known && line.Split('=') is [var directive, _, ..])
            {
                Assert.Contains(directive, known);
                tried++;
            }
        }

        Assert.True(tried > 300, $"{tried} only");
    }

    [ConsumerFact("systemd-analyze")]
    public void reads_the_values_that_systemd_reads()
    {
        using var scratch = new ScratchDirectory();
        var pairs = Directives.SelectMany(d => Values.Select(v => (Directive: d, Value: v))).ToList();
        var unit = scratch.Write(
            "x.service",
            "[Service]\nExecStart=/bin/true\n" + string.Concat(pairs.Select(p => $"{p.Directive}={p.Value}\n"))
        );
        var said = Run.Program(
            Programs.Path("systemd-analyze"),
            ["--man=no", "--recursive-errors=no", "verify", unit]
        ).Error;
        var refused = Regex
            .Matches(said, "x[.]service:([0-9]+): .*ignoring", RegexOptions.IgnoreCase)
            .Select(m => pairs[int.Parse(m.Groups[1].Value, CultureInfo.InvariantCulture) - 3])
            .ToHashSet();
        Assert.NotEmpty(refused);
        Assert.Equal(
            refused.Order(),
            pairs.Where(p => SystemdDirectives.Expected(p.Directive, p.Value) is not null).Order()
        );
    }
}
