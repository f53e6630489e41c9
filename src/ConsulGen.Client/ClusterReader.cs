using System.Net;

namespace ConsulGen.Client;

/// <summary>Reads a running cluster through the agent at the given address, and through its Raft peers.</summary>
public static class ClusterReader
{
    /// <summary>
    /// The number of extra requests that find out whether a load balancer is in front of several agents. If it picks
    /// one of two agents at random, 1 run in 64 sees only one.
    /// </summary>
    private const int Probes = 6;

    /// <param name="isForAudit">False skips what takes time, and makes an outage an exception.</param>
    /// <exception cref="ApiException">
    /// The agent can't be reached, rejects the token, or doesn't show its settings and all members.
    /// </exception>
    public static ObservedCluster Read(ConnectionSettings settings, ClientContext context, bool isForAudit = true)
    {
        context.Progress.Begin("Reading Consul's answer");
        using var client = ApiClient.ForAddress(settings, context);
        return Task.Run(() => Read(client, settings, context, isForAudit)).GetAwaiter().GetResult();
    }

    private static async Task<ObservedCluster> Read(
        ApiClient client,
        ConnectionSettings settings,
        ClientContext context,
        bool isForAudit
    )
    {
        var time = context.Clock.GetUtcNow();
        IReadOnlyList<AgentInfo> agents;
        try
        {
            agents = await ReadSelf(client, settings);
        }
        catch (OutageException e)
        {
            var unknown = ObservedDatacenter.CreateUnknown(client.Name, e.Leader, e.Message);
            return isForAudit
                ? new(ObservedCluster.CurrentFormat, time, [unknown]) { ConfigEntries = new(Problem: e.Message) }
                : throw new ApiException($"{e.Message} {e.Leader.Problem}".TrimEnd());
        }

        var entry = new Entry(client, agents, settings, context, isForAudit);
        var local = new DatacenterReader(entry, entry.Self.Datacenter);
        var reading = local.Read();
        // Add the primary datacenter, because Consul doesn't list it while it is unreachable.
        var names = (await ListDatacenters(client, reading)).Append(entry.Self.Settings["primary_datacenter"]);
        var others = names.OfType<string>().Except([entry.Self.Datacenter]).Order(StringComparer.Ordinal);
        var remote = Task.WhenAll(others.Select(name => new DatacenterReader(entry, name).Read()));
        ObservedDatacenter[] all = [await reading, .. await remote];
        // During an outage, missing members are no error for an audit, whose report names the outage itself.
        var hasOutage = Array.Exists(all, d => d.Leader.Value is null or "") && !local.LacksRights;
        if (all[0].Members.Problem is { } problem && !(hasOutage && isForAudit))
            throw new ApiException(
                $"Can't read the cluster's members. {problem}{(hasOutage ? "" : SuggestPolicy(settings))}"
            );
        return new ObservedCluster(ObservedCluster.CurrentFormat, time, all) { ConfigEntries = local.ConfigEntries };
    }

    /// <remarks>Any server knows them, also without a leader.</remarks>
    private static async Task<IReadOnlyList<string>> ListDatacenters(ApiClient client, Task<ObservedDatacenter> local)
    {
        try
        {
            return await client.Get<IReadOnlyList<string>>("catalog/datacenters");
        }
        catch (ApiException)
        {
            // If no server answers, the report says that.
            if ((await local).Leader.Problem is null)
                throw;
            return [];
        }
    }

    /// <summary>Returns the agents that answer at the given address, in the order of their names.</summary>
    /// <exception cref="OutageException">The agent can't look up the token.</exception>
    private static async Task<IReadOnlyList<AgentInfo>> ReadSelf(ApiClient client, ConnectionSettings settings)
    {
        try
        {
            var first = await AgentInfo.Read(client, closes: true);
            var probes = Enumerable.Range(0, Probes).Select(_ => AgentInfo.Read(client, closes: true));
            var more = await Task.WhenAll(probes);
            return Array.TrueForAll(more, agent => agent.Datacenter == first.Datacenter)
                ? [.. more.Prepend(first).DistinctBy(a => a.Name).OrderBy(a => a.Name, StringComparer.Ordinal)]
                : throw new ApiException("CONSUL_HTTP_ADDR leads to several datacenters. Set it to one agent.");
        }
        catch (ApiException e) when (TokenRights.IsUnknownToken(e))
        {
            await RequireServers(client, settings);
            throw new ApiException("Consul rejects the token. Check CONSUL_HTTP_TOKEN_FILE or CONSUL_HTTP_TOKEN.");
        }
        catch (ApiException e) when (e.Says("Permission denied"))
        {
            await RequireServers(client, settings);
            var problem = settings.Token is null
                ? "There is no token."
                : TokenRights.DescribeMissing(RuleKind.Agent);
            throw new ApiException($"Can't read the agent's settings. {problem}{SuggestPolicy(settings)}");
        }
        catch (ApiException e) when (e.Status is not (HttpStatusCode.InternalServerError or HttpStatusCode.Forbidden))
        {
            if (e.Status == HttpStatusCode.Unauthorized)
                throw new ApiException($"{e.Message} If a proxy requires a password, set CONSUL_HTTP_AUTH.");
            if (e.IsTlsFailure || e.Status == HttpStatusCode.TooManyRequests)
                throw new ApiException(e.Message);
            throw new ApiException($"{e.Message} Set CONSUL_HTTP_ADDR to the HTTP API of a Consul agent.");
        }
    }

    /// <summary>
    /// Tells an outage from a wrong token. An agent that can't reach servers to look up a token answers as if the token
    /// were unknown, or lacked a right.
    /// </summary>
    /// <exception cref="OutageException">The servers are unavailable.</exception>
    private static async Task RequireServers(ApiClient client, ConnectionSettings settings)
    {
        var leader = new Observation<string>();
        try
        {
            leader = new(await client.Get<string>("status/leader?stale", sendsToken: false));
            if (leader.Value is not "" && settings.Token is not null)
                await client.Get<AclLinks>("acl/token/self");
        }
        catch (ApiException e) when (e.Status == HttpStatusCode.InternalServerError)
        {
            var cause = leader.Value is null ? "" : "The primary datacenter has the token. ";
            throw new OutageException(new(Problem: cause + e.Message));
        }
        catch (ApiException e) when (e.Status is not null)
        {
            return;
        }

        if (leader.Value is "" && settings.Token is not null)
            throw new OutageException(leader);
    }

    private static string SuggestPolicy(ConnectionSettings settings) =>
        settings.Token is null
            ? " Set CONSUL_HTTP_TOKEN_FILE. For the token's policy, run: consulgen audit --policy"
            : " For the required policy, run: consulgen audit --policy";

    /// <summary>The agent at the given address.</summary>
    /// <param name="Agents">More than one if the address is that of a load balancer.</param>
    internal sealed record Entry(
        ApiClient Client,
        IReadOnlyList<AgentInfo> Agents,
        ConnectionSettings Settings,
        ClientContext Context,
        bool IsForAudit
    )
    {
        public AgentInfo Self => Agents[0];
    }

    private sealed class OutageException(Observation<string> leader)
        : Exception("The agent can't look up the token while the servers are unavailable.")
    {
        public Observation<string> Leader { get; } = leader;
    }
}

/// <summary>What an agent says about itself.</summary>
/// <param name="MemberCount">The size of its gossip pool, which no ACL rule changes.</param>
internal sealed record AgentInfo(string Name, string Datacenter, bool IsServer, int MemberCount, AgentSettings Settings)
{
    /// <exception cref="ApiException">The answer is missing, or has an unknown form.</exception>
    public static Task<AgentInfo> Read(ApiClient client, bool closes = false) =>
        client.Get<JsonElement, AgentInfo>("agent/self", Parse, closes);

    private static AgentInfo Parse(JsonElement json)
    {
        var name = AgentSettings.TextAt(json, "Config.NodeName");
        var datacenter = AgentSettings.TextAt(json, "Config.Datacenter");
        var hasMembers = int.TryParse(AgentSettings.TextAt(json, "Stats.serf_lan.members"), out var members);
        if (name is null || datacenter is null || !hasMembers || AgentSettings.FromSelf(json) is not { } settings)
            throw new ApiException(
                "The answer to /v1/agent/self is not that of a Consul version that ConsulGen knows."
            );
        var isServer = AgentSettings.TextAt(json, "Config.Server") == "true";
        return new AgentInfo(name, datacenter, isServer, members, settings);
    }
}
