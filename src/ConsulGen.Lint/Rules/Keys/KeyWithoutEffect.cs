namespace ConsulGen.Lint;

internal sealed class KeyWithoutEffect() : LintRule("key-without-effect", Severity.Warning, "A key has no effect")
{
    public override void Check(Topology topology, Report report)
    {
        AgentKeyWalk.WalkDeclared(topology.Agents, visit => CheckKey(visit, report));
        foreach (var agent in topology.Agents)
            CheckStreaming(agent, report);
        foreach (var agent in topology.DistinctAgents)
        {
            CheckIntroToken(agent, report);
            CheckAnswerLimit(agent, report);
            CheckDnsCaching(agent, report);
            CheckRequestLimits(agent, report);
            CheckAgentTlsForChecks(agent, report);
        }

        foreach (var defined in topology.Definitions)
        {
            CheckDeregistration(defined, report);
            CheckShell(defined, report);
            foreach (var check in defined.Checks)
                CheckKeysOfOtherTypes(defined.Agent, check, report);
        }

        IgnoredAgentKeys.Check(topology, report);
        var entries = WrittenEntry.In(topology).ToList();
        var written = new EntrySet([.. entries.Select(e => e.Fields)], isWhole: false, saysProtocols: false);
        IgnoredEntryKeys.Check(topology, entries, written, report);
        IgnoredProxyConfigKeys.Check(topology, entries, written, report);
        IgnoredProxyKeys.Check(topology, report);
        foreach (var datacenter in topology.Datacenters)
            CheckManagementToken(topology, datacenter, report);
    }

    /// <remarks>agent/consul/leader.go, <c>initializeACLs</c>; github.com/hashicorp/consul issue 6431.</remarks>
    private static void CheckManagementToken(Topology topology, Datacenter datacenter, Report report)
    {
        if (
            datacenter.Servers.FirstOrDefault(s => s.Acl is { IsOn: true, IsInPrimary: false, FirstToken: not null })
                is { Acl: { FirstToken: { } token } acl } server
            && topology.Datacenters.Any(d => PrimaryDatacenter.IsPrimary(d.Name, acl.Primary) && !d.Servers.IsEmpty)
            && !TokensToCreate.IsSame(token, AclDomain.FirstToken(acl.Primary, topology))
        )
            report(
                server.PlaceOf(token),
                $"This management token has no effect, because only the primary datacenter {acl.Primary} creates one. "
                    + $"Requests with it fail with \"ACL not found\".",
                $"Remove it, and use the management token of {acl.Primary} in {datacenter.Name} too."
            );
    }

    /// <remarks>agent/agent.go, <c>addCheck</c>.</remarks>
    private static void CheckKeysOfOtherTypes(Agent agent, MapValue check, Report report)
    {
        if (check["grpc"] is not null && check.Flag("tls_skip_verify") is true && check["grpc_use_tls"] is null)
            report(
                agent.PlaceOf(check["tls_skip_verify"]),
                "`tls_skip_verify` has no effect, because this check connects without TLS.",
                "If the service uses TLS, set `grpc_use_tls: true`. Otherwise, remove `tls_skip_verify`."
            );
        if (DefinitionKeys.FindCheckType(check) is { } used && DefinitionKeys.FindCheckType(check, used) is { } ignored)
            report(
                agent.PlaceOf(check[ignored]),
                $"`{ignored}` has no effect, because this check also has `{used}`, and Consul runs only that.",
                "Write a separate check for each of them, in the list `checks`."
            );
        if (check["tcp"] is not null && check["http"] is null && (check["header"] ?? check["method"]) is { } http)
            report(
                agent.PlaceOf(http),
                "This setting has no effect, because a `tcp` check sends no HTTP request.",
                "Use an `http` check, or remove the setting."
            );
        // agent/checks/check.go sets no deadline; github.com/hashicorp/consul issue 22068. Tried with 1.21.4.
        if (check["udp"] is not null && check["timeout"] is { } timeout)
            report(
                agent.PlaceOf(timeout),
                "`timeout` has no effect, because a `udp` check waits forever for an answer. After one unanswered "
                    + "datagram, the check stops and keeps its status.",
                "Use a `tcp`, `http` or script check."
            );
        if (check["ttl"] is null)
            return;
        foreach (var key in (ReadOnlySpan<string>)["failures_before_critical", "success_before_passing"])
            if (check.Number(key) > 1)
                report(
                    agent.PlaceOf(check[key]),
                    $"`{key}` has no effect, because a TTL check changes its status at once.",
                    "Remove it. To tolerate late updates, increase `ttl`."
                );
    }

    /// <remarks>agent/dns.go, <c>GetDNSConfig</c> and <c>lookupServiceNodes</c>.</remarks>
    private static void CheckDnsCaching(Agent agent, Report report)
    {
        var dns = agent.Config.Map("dns_config");
        if (GoDuration.Seconds(dns.Text("cache_max_age")) > 0 && dns["use_cache"] is null)
            report(
                agent.PlaceOf(dns["cache_max_age"]),
                "`cache_max_age` has no effect, because DNS doesn't use the agent's cache.",
                "Set `dns_config.use_cache: true`, or remove `cache_max_age`."
            );
        foreach (var ttl in dns.Map("service_ttl").Entries)
            if (ttl.Key.TrimEnd('*').Contains('*', StringComparison.Ordinal))
                report(
                    ttl.KeySpan.PlaceOr(agent),
                    $"`{TruncatedText.Truncate(ttl.Key)}` matches no service, because `*` works only at the end.",
                    "Write the name of each service, or a prefix such as `web*`."
                );
    }

    /// <remarks>agent/config/default.go: the default mode is <c>disabled</c>.</remarks>
    private static void CheckRequestLimits(Agent agent, Report report)
    {
        var limits = agent.Config.Map("limits").Map("request_limits");
        var rate = limits["read_rate"] ?? limits["write_rate"];
        if (limits["mode"] is null && rate is ScalarValue { Text: not "-1" })
            report(
                agent.PlaceOf(rate),
                "This rate has no effect, because `request_limits.mode` is `disabled` by default.",
                "Set `mode: enforcing`. To only log requests above the rate, set `mode: permissive`."
            );
    }

    /// <remarks>tlsutil/config.go, <c>OutgoingTLSConfigForCheck</c>; github.com/hashicorp/consul issue 18698.</remarks>
    private static void CheckAgentTlsForChecks(Agent agent, Report report)
    {
        const string Key = "enable_agent_tls_for_checks";
        if (agent.Config.Flag(Key) is not true || agent.Tls is var tls && tls.GetsCertificate)
            return;
        var (https, rpc) = (TlsSettings.Https, TlsSettings.Rpc);
        if ((tls.HasCa(https) && !tls.HasCa(rpc)) || (tls.HasCertificate(https) && !tls.HasCertificate(rpc)))
            report(
                agent.PlaceOf(agent.Config[Key]),
                $"Health checks don't use the files in `tls.https`. `{Key}` gives them only the files in "
                    + $"`tls.internal_rpc` or `tls.defaults`.",
                "Move `ca_file`, `cert_file` and `key_file` from `tls.https` to `tls.defaults`."
            );
    }

    /// <remarks>agent/checks/check.go; github.com/hashicorp/consul issue 4943.</remarks>
    private static void CheckShell(AgentDefinitions defined, Report report)
    {
        foreach (var check in defined.Checks)
            if (DefinitionKeys.IsSet(check, "shell") && !DefinitionKeys.IsSet(check, "docker_container_id"))
                report(
                    defined.Agent.PlaceOf(check["shell"]),
                    "`shell` has no effect, because Consul runs this check without a shell.",
                    "Remove it. If the command needs a shell, write `args: [sh, -c, \"COMMAND\"]`."
                );
    }

    /// <summary>Only services are deregistered: github.com/hashicorp/consul issue 2338.</summary>
    private static void CheckDeregistration(AgentDefinitions defined, Report report)
    {
        foreach (var check in defined.OwnChecks.Where(c => !DefinitionKeys.IsSet(c, "service_id")))
            if (check.Find("deregister_critical_service_after") is { } entry)
                report(
                    entry.KeySpan.PlaceOr(defined.Agent),
                    "`deregister_critical_service_after` has no effect, because this check belongs to no service.",
                    "Remove it, or set `service_id`."
                );
    }

    /// <remarks>Consul 1.8.0 and later warn if both are set.</remarks>
    private static void CheckIntroToken(Agent agent, Report report)
    {
        if (
            agent.Automatic.RequestsConfiguration
            && agent.Config.Map("auto_config") is var auto
            && DefinitionKeys.IsSet(auto, "intro_token")
            && DefinitionKeys.IsSet(auto, "intro_token_file")
        )
            report(
                agent.PlaceOf(auto["intro_token_file"]),
                "`auto_config.intro_token_file` has no effect, because `auto_config.intro_token` is also set.",
                "Remove one of them."
            );
    }

    /// <remarks>agent/dns.go, <c>trimUDPResponse</c>; github.com/hashicorp/consul issue 3937.</remarks>
    private static void CheckAnswerLimit(Agent agent, Report report)
    {
        var dns = agent.Config.Map("dns_config");
        if (dns["udp_answer_limit"] is not ScalarValue limit || !int.TryParse(limit.Text, out var records))
            return;
        if (records > DnsService.MaxUdpAnswers)
            report(
                agent.PlaceOf(limit),
                $"`udp_answer_limit` is {records}, but Consul lowers it to the maximum of {DnsService.MaxUdpAnswers}.",
                $"Set it to {DnsService.MaxUdpAnswers}. If you need more records, set "
                    + $"`dns_config.enable_truncate: true`, so that resolvers ask again over TCP."
            );
        else if (records is > 0 and < DnsService.DefaultUdpAnswers && dns["a_record_limit"] is null)
            report(
                agent.PlaceOf(limit),
                "`udp_answer_limit` has no effect for most resolvers, because they ask for large UDP answers (EDNS).",
                $"To limit the addresses in all answers, set `dns_config.a_record_limit: {records}`."
            );
    }

    /// <summary>Skips the keys below a key without effect.</summary>
    private static bool CheckKey(AgentKeyWalk.Visit visit, Report report)
    {
        if (visit.Key is not { } key || !key.IsKnownTo(visit.Version) || key.IsRefusedByCommunity)
            return false;
        if (key.IsInternal)
            report(
                visit.Entry.KeySpan,
                $"The key `{visit.Name}` has no effect, because it is internal and Consul overwrites it.",
                "Remove it."
            );
        else if (key.WithoutEffectSince is { } since && visit.Version >= since)
            report(visit.Entry.KeySpan, $"`{visit.Name}` has no effect since Consul {since}.", "Remove it.");
        else if (
            key.IsEnterprise
            && !visit.Version.IsEnterprise
            && visit.Entry.Value is ScalarValue { Text: "" or "false" }
        )
            // This is the default, and HashiCorp's templates contain it.
            return false;
        else if (key.IsEnterprise && !visit.Version.IsEnterprise)
            report(
                visit.Entry.KeySpan,
                $"`{visit.Name}` needs Consul Enterprise. {CommunityEffect(visit.Path)}",
                $"Remove it. If you run Enterprise, set `consul.version: \"{visit.Version}+ent\"`."
            );
        else
            return true;
        return false;
    }

    /// <summary>See <see cref="BootstrapExpect"/>.</summary>
    private static string CommunityEffect(string path) =>
        path is "read_replica" or "non_voting_server"
            ? "In the community edition, the server votes, but the first election doesn't wait for it."
            : "In the community edition, it has no effect.";

    /// <remarks>Consul 1.9.2 and later warn about both.</remarks>
    private static void CheckStreaming(Agent agent, Report report)
    {
        if (!agent.Version.Has(Feature.StreamingWarned))
            return;
        var streaming = agent.Streaming;
        if (!agent.IsServer && streaming.ServesValue is { Text: "true" } serves)
            report(
                agent.PlaceOf(serves),
                "`rpc.enable_streaming` has no effect on clients.",
                "Set it only on servers."
            );
        if (agent.IsServer && streaming is { UsesStreaming: true, Serves: false })
            report(
                agent.PlaceOf(streaming.ServesValue ?? agent.Config["use_streaming_backend"]),
                "Service lookups on this server can fail. They use streaming (`use_streaming_backend`), but "
                    + "`rpc.enable_streaming` is off.",
                "Set `rpc.enable_streaming: true` on the servers, or `use_streaming_backend: false` on all agents."
            );
    }
}
