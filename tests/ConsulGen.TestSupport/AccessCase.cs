namespace ConsulGen.Tests.Support;

/// <summary>A row of <c>anonymous-access.tsv</c>, whose head explains the columns.</summary>
internal sealed record AccessCase(string Servers, string Client, bool ControlsAgent, bool ChangesKeys, bool Registers)
{
    public static IReadOnlyList<AccessCase> All { get; } =
    [
        .. from row in CaseTable.ReadRows("anonymous-access")
        let cells = row.Split('\t')
        select new AccessCase(cells[0], cells[1], cells[2] == "open", cells[3] == "open", cells[4] == "registered"),
    ];

    /// <summary>The <c>acl</c> block of an agent, for the cell <see cref="Servers"/> or <see cref="Client"/>.</summary>
    /// <param name="token">The value of the agent token, if the cell has one.</param>
    public static JsonObject CreateAcl(string cell, JsonNode token)
    {
        var words = cell.Split(' ');
        var acl = new JsonObject();
        if (words[0] != "-")
            acl["enabled"] = true;
        if (words[1] != "-")
            acl["default_policy"] = words[1];
        if (words is [_, _, "token"])
            acl["tokens"] = new JsonObject { ["agent"] = token };
        return acl;
    }
}
