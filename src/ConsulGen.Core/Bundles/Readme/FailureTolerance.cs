using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>The README's sentence about the failures that a datacenter survives.</summary>
internal static class FailureTolerance
{
    /// <summary>Says how many servers or zones a datacenter can lose. Null if it has no servers.</summary>
    public static string? Describe(Datacenter datacenter)
    {
        var quorum = Voters.QuorumOf(datacenter);
        if (quorum.Voters == 0)
            return null;
        var name = datacenter.Name;
        if (quorum.Tolerance == 0)
            return $"{name} stops accepting writes if {(quorum.Voters == 1 ? "its server" : "any server")} fails.";

        var machines = ListSinglePointsOfFailure(datacenter, voter => voter.Address);
        if (datacenter.ServerPool is null && machines.Count > 0)
            return $"{name} stops accepting writes if the machine {string.Join(" or ", machines)} fails.";

        var servers = quorum.Tolerance == 1 ? "one server fails" : $"{quorum.Tolerance} servers fail";
        if (Voters.Select(datacenter).Any(voter => voter.Zone is null))
            return $"{name} keeps working if {servers}.";

        var zones = ListSinglePointsOfFailure(datacenter, voter => voter.Zone!);
        if (zones.Count > 0)
            return $"{name} keeps working if {servers}, but not without zone {string.Join(" or ", zones)}.";
        return $"{name} keeps working if {servers}, or if one zone fails.";
    }

    /// <summary>Returns the machines or zones that have so many voters that their failure ends the quorum.</summary>
    private static List<string> ListSinglePointsOfFailure(Datacenter datacenter, Func<Agent, string> getLocation)
    {
        var failuresToStop = Voters.QuorumOf(datacenter).FailuresToStop;
        var locations = Voters.Select(datacenter).GroupBy(getLocation);
        var critical = locations.Where(voters => voters.Sum(voter => voter.Size) >= failuresToStop);
        return [.. critical.Select(voters => voters.Key).Order(StringComparer.Ordinal)];
    }
}
