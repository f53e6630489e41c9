using static ConsulGen.Tests.Support.Documents;

namespace ConsulGen.Tests.Formats;

public class UnitFileTests
{
    [Fact]
    public void an_override_replaces_all_lines_of_its_key_and_keeps_comments() =>
        Assert.Equal(
            "# top\n\n[Service]\nA=4\n# why\nB=2\n",
            Override(
                "# top\n\n[Service]\nA=1 \\\n  more\n# why\nB=2\nA = 3\n",
                Map(("Service", Map(("A", Number(4)))))
            )
        );

    [Fact]
    public void a_unit_without_overrides_keeps_its_text()
    {
        const string Unit = "# top\n[Unit]\n\n\n; why\n[Service]\n  A = 1 \\\n  more\nnot a directive\n";
        Assert.Equal(Unit, Override(Unit, Map()));
    }

    [Fact]
    public void an_override_applies_to_each_part_of_its_section_and_to_no_other() =>
        Assert.Equal(
            "[Service]\nA=4\n[X-Own]\nA=2\n[Service]\nB=1\nC=5\n\n# about Install\n[Install]\n",
            Override(
                "[Service]\nA=1\n[X-Own]\nA=2\n[Service]\nA=3\nB=1\n\n# about Install\n[Install]\n",
                Map(("Service", Map(("A", Number(4)), ("C", Number(5)))))
            )
        );

    [Fact]
    public void applies_overrides()
    {
        var unit = Override(
            """
            [Unit]
            Description=Consul

            [Service]
            Environment=A=1
            PrivateTmp=true
            LimitNOFILE=65536
            User=consul

            """,
            Map(
                ("Zeta", Map(("X", Text("1")))),
                ("Unit", Null),
                (
                    "Service",
                    Map(
                        ("Nice", Number(-5)),
                        ("LimitNOFILE", Number(131072)),
                        ("Environment", Texts("B=%i", "C=\"$x y\"")),
                        ("PrivateTmp", Null),
                        ("User", Text("")),
                        ("CPUAccounting", Flag(true)),
                        ("ExecStartPre", Text("/bin/true a\\")),
                        ("RestartSec", Float("0.5"))
                    )
                ),
                ("Alpha", Map(("Y", Text("2"))))
            )
        );

        Assert.Equal(
            """
            [Service]
            Environment=A=1
            Environment=B=%i
            Environment=C="$x y"
            LimitNOFILE=131072
            User=
            CPUAccounting=true
            ExecStartPre=/bin/true a\ 
            Nice=-5
            RestartSec=0.5

            [Alpha]
            Y=2

            [Zeta]
            X=1

            """,
            unit
        );
    }

    public static TheoryData<MapValue> Escapes =>
        [
            Map(("Service", Map(("Nice", Text("1\nExecStartPre=/bin/evil"))))),
            Map(("Service", Map(("Nice", Text("1\rExecStartPre=/bin/evil"))))),
            Map(("Service", Map(("Nice", Texts("1", "\0"))))),
            Map(("Service", Map(("Nice=1\nUser", Text("root"))))),
            Map(("Service", Map(("", Text("root"))))),
            Map(("Service]\n[Unit", Map(("A", Text("b"))))),
            Map(("Service", Text("x"))),
            Map(("Service", Map(("Nice", Map())))),
            Map(("Service", Map(("Nice", List(List()))))),
            Map(("Service", Map(("Nice", new SecretValue("key"))))),
        ];

    [Theory]
    [MemberData(nameof(Escapes), DisableDiscoveryEnumeration = true)]
    public void refuses_an_override_that_is_more_than_a_value(MapValue overrides) =>
        Assert.Throws<FormatException>(() => Override("", overrides));

    private static string Override(string text, MapValue overrides)
    {
        var unit = IniFile.Parse(text);
        Systemd.Override(unit, overrides);
        return unit.ToString();
    }
}
