namespace ConsulGen.Plan;

/// <summary>
/// Agents keep their node IDs when the inventory starts or stops setting them. An agent without the setting reads its
/// ID from a file (<c>setupNodeID</c> of agent/agent.go, all versions).
/// </summary>
internal static class NodeIdSteps
{
    public static IEnumerable<Stage> Create(TopologyChange change)
    {
        var pinned = change.Agents.Where(a =>
            a is { Old: { NodeId: null, DataDirectory: not null }, New.NodeId: not null }
        );
        var unpinned = change.Agents.Where(a => a.Key("node_id") is { Class: ChangeClass.NoEffect, New: null });
        ImmutableArray<Step> steps =
        [
            .. HostGroups.Create(unpinned, c => [Keep(c)], _ => []).Select(g => g.Step("Save the node ID")),
            .. HostGroups
                .Create(pinned, c => [Show(c)], _ => [])
                .Select(g =>
                    g.Step("Compare the node ID with the inventory") with
                    {
                        Notes = ["If an ID differs, stop. Put the host's ID into the inventory, and plan again."],
                        Actions = [],
                        WaitFor =
                        [
                            .. g.Agents.Select(a => new WaitCondition($"on {a.Name}: {a.NodeId}")
                            {
                                Host = a.Name,
                                Command = g.Actions[0],
                                Lines = [new ExpectedLine($"^{a.NodeId}$")],
                            }),
                        ],
                    }
                ),
        ];
        return steps.IsEmpty ? [] : [new Stage("", "Node IDs", steps) { IsOrdered = true }];
    }

    private static RunCommand Keep(AgentChange change)
    {
        var (owner, group) = (change.Old?.Install.User, change.Old?.Install.Group);
        return new(
            Shell.Line([
                "install",
                "-m",
                "600",
                "-o",
                owner ?? "",
                "-g",
                group ?? "",
                "--",
                "/dev/stdin",
                $"{change.Old?.DataDirectory}/node-id",
            ]) + $" <<< {Shell.Word(change.Old?.NodeId ?? "")}"
        );
    }

    private static RunCommand Show(AgentChange change) =>
        new(Shell.Line(["cat", $"{change.Old?.DataDirectory}/node-id"]));
}
