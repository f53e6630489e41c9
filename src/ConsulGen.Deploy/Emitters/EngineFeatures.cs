using ConsulGen.Core.Consul;

namespace ConsulGen.Deploy;

/// <summary>
/// The differences between Consul's releases that the engine needs: <c>FirstVersions</c> in <c>model/contract.py</c>.
/// </summary>
internal static class EngineFeatures
{
    /// <summary>For each feature, the version from which on all release lines have it.</summary>
    public static IEnumerable<(string Name, JsonNode? Version)> ListFirstVersions() =>
        [
            ("authorize_endpoint", Describe(Feature.AuthorizeEndpoint.Since)),
            ("force_leave_wan", Describe(Feature.ForceLeaveWan.Since)),
            ("initial_management_key", DescribeKey("acl.tokens.initial_management")),
            ("peering_key", DescribeKey("peering")),
            ("plain_without_verify_outgoing", Describe(Feature.CallsPlainWithoutVerifyOutgoing.Since)),
            ("promotion", Describe(Feature.SecondaryCanBePromoted.Since)),
        ];

    private static string DescribeKey(string path) => Describe(AgentKeys.Instance.Find(path)!.Since);

    private static string Describe(FirstReleases releases) => releases.General.ToString();
}
