namespace ConsulGen.Tests.Install;

public sealed class HostIdentityTests
{
    public static TheoryData<string> Rows => [.. CaseTable.ReadRows("same-host")];

    [Theory]
    [MemberData(nameof(Rows))]
    public void two_identities_are_one_host_as_the_shared_table_says(string row)
    {
        var cells = row.Split('\t');
        var (one, other) = (Parse(cells[0]), Parse(cells[1]));

        Assert.Equal(cells[0], one.ToString());
        Assert.Equal(cells[2] == "same", one.IsSameHost(other));
        Assert.Equal(cells[2] == "same", other.IsSameHost(one));
    }

    private static HostIdentity Parse(string text)
    {
        var words = text.Split(' ');
        var addresses = words[^1].Split('=');
        var advertised = addresses[^1] == "?" ? null : addresses[^1];
        var identity = new HostIdentity(words[0], null, null, addresses[0], advertised);
        return words[0] switch
        {
            "server" => identity with
            {
                Node = words[1],
                Ports = (CaseTable.ParseNumber(words[2]), CaseTable.ParseNumber(words[3])),
            },
            "client" => identity with { Node = string.Join(' ', words[1..^1]) },
            _ => identity,
        };
    }
}
