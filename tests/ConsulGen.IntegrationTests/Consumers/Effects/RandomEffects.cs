namespace ConsulGen.Tests.Consumers;

/// <summary>Writes inventories with random services, look-ups, watches, rights and intentions.</summary>
internal sealed class RandomEffects(int seed)
{
    /// <summary>Some are prefixes of others, so that ACL rules overlap.</summary>
    public static readonly string[] Services = ["api", "api-v2", "db"];

    public static readonly string[] Keys = ["shop/limit", "shop/hosts/a", "shopping", "vault/key"];

    private static readonly string[] Tags = ["primary", "Primary", "replica", "v1.2"];
    private static readonly string[] Policies = ["p1", "p2", "p3", "discover"];
    private static readonly string[] Queries = ["q1", "Q2", "q3", "any-db", "any-api", "tag-replica-db", "tag--api"];

    private readonly Random _random = new(seed);

    /// <summary>Agents have no tokens, so that DNS has the random rights of the anonymous token.</summary>
    public string Write() =>
        $$$"""
        consul: { version: 1.22.7 }
        acl:
          tokens: null
          enable_token_persistence: false
          policies:
            discover: { node_prefix: { "": read }, service_prefix: { "": read } }
            p1: {{{WritePolicy()}}}
            p2: {{{WritePolicy()}}}
            p3: {{{WritePolicy()}}}
          roles: { r1: { policies: [{{{Pick(Policies)}}}, {{{Pick("p1", "p2", "global-management")}}}] } }
          api_tokens: { t1: { policies: [p1, p2, p3] }, t2: { roles: [r1], policies: [{{{Pick(Policies)}}}] } }
          anonymous: { policies: [{{{Pick("discover", "discover, p1", "p2")}}}] }
        kv: { {{{string.Join(", ", Keys.Select(key => key + ": x"))}}} }
        prepared_queries:
          q1: {{{WriteQuery()}}}
          q2: {{{WriteQuery()}}}
          q3: {{{WriteQuery()}}}
          any-: { template: {}, service: "$${name.suffix}" }
          tag-:
            template: { regexp: "^tag-([a-z]*)-(.+)$", remove_empty_tags: {{{Pick("true", "false")}}} }
            service: "$${match(2)}"
            tags: ["$${match(1)}"]
        config_entries: [{{{string.Join(", ", ListEntries())}}}]
        datacenters:
          dc1:
            servers:
              uses: { {{{WriteUses()}}} }
              apps:
                reader:
                  user: reader
                  policies: [{{{Pick(Policies)}}}, {{{Pick("discover", "p3")}}}]
                  uses: { {{{WriteUses()}}}, keys: [{{{string.Join(", ", Keys)}}}] }
                vault: {}
                writer:
                  user: writer
                  policies: [{{{Pick(Policies)}}}, {{{Pick(Policies)}}}]
                  registers: { {{{Some([.. Services, "data"], name => $"{name}: {{ tags: [{Some(Tags)}] }}")}}} }
              agent: { watches: [{{{WriteServiceWatch()}}}, {{{WriteServiceWatch()}}}, {{{WriteKeyWatch()}}}] }
              hosts: { s1: { address: 10.1.0.100 } }
            clients: { hosts: { {{{WriteHosts("a", 1)}}} } }
          dc2:
            servers: { hosts: { s2: { address: 10.2.0.100 } } }
            clients: { hosts: { {{{WriteHosts("b", 2)}}} } }
        """;

    private string WriteHosts(string prefix, int network) =>
        string.Join(
            ", ",
            Enumerable.Range(1, _random.Next(1, 5)).Select(i => WriteHost(prefix + i, $"10.{network}.0.{i}"))
        );

    private string WriteHost(string name, string address) =>
        $"{name}: {{ address: {address}, agent: {{ node_meta: {{ {WriteMeta("rack")} }} }}, "
        + $"services: {{ {Some(Services, WriteService)} }} }}";

    private string WriteService(string name)
    {
        var place = Pick("", "", ", datacenter: dc2");
        var target = Pick(Pick(Services), "api", "q1, destination_type: prepared_query");
        var proxy = $"proxy: {{ upstreams: [{{ destination_name: {target}, local_bind_port: 9000{place} }}] }}";
        var sidecar = $"sidecar_service: {{ {Pick("", "", "tags: [replica], ", "meta: { other: x }, ")}{proxy} }}";
        return $"{name}: {{ port: 80, tags: [{Some(Tags)}], meta: {{ {WriteMeta("version")} }}, "
            + $"connect: {{ {Pick("", "native: true", sidecar, sidecar)} }} }}";
    }

    private string WriteMeta(string key) => Pick("", $"{key}: '1'", $"{key}: '2'");

    private string WriteQuery()
    {
        var tags = Pick("", Pick(Tags), $"'!{Pick(Tags)}'", $"{Pick(Tags)}, '!replica'");
        var nodeMeta = $"node_meta: {{ {WriteMeta("rack")} }},";
        var meta = Pick("", "", nodeMeta, $"service_meta: {{ {WriteMeta("version")} }},");
        var failover = Pick("", "nearest_n: 1", "datacenters: [dc2]", "datacenters: [dc1, dc2]");
        return $"{{ service: {Pick([.. Services, "DB"])}, tags: [{tags}], {meta} failover: {{ {failover} }}, "
            + $"connect: {Pick("false", "false", "true")} }}";
    }

    private string WriteUses()
    {
        var services = Enumerable
            .Range(0, 4)
            .Select(_ => Pick("", Pick(Tags) + ".") + Pick([.. Services, "DB", "db-sidecar-proxy"]) + Pick("", "@dc2"));
        return $"services: [{string.Join(", ", services)}], queries: [{Some(Queries, one => one + Pick("", "@dc2"))}]";
    }

    private string WriteServiceWatch() =>
        $"{{ type: service, service: {Pick([.. Services, "DB", "data"])}, tag: [{Some(Tags)}], "
        + $"datacenter: {Pick("dc1", "dc2")}, args: [/bin/true] }}";

    private string WriteKeyWatch()
    {
        var prefix = $"keyprefix, prefix: {Pick("shop", "shop/", "/shop/h", "shopp", "other")}";
        return $"{{ type: {Pick(prefix, prefix, $"key, key: {Pick([.. Keys, "shop/"])}")}, args: [/bin/true] }}";
    }

    private string WritePolicy()
    {
        string[] rules =
        [
            $"service: {{ {Some(Services, name => $"{name}: {WriteServiceAccess()}")} }}",
            $"service_prefix: {{ {Some(["''", "api", "d"], name => $"{name}: {WriteServiceAccess()}")} }}",
            $"node: {{ {Some(["a1", "b1"], WriteRule)} }}",
            $"node_prefix: {{ {Some(["''", "a"], WriteRule)} }}",
            $"key: {{ {Some(Keys, WriteRule)} }}",
            $"key_prefix: {{ {Some(["''", "shop", "shop/hosts/"], key => Pick(WriteRule(key), key + ": list"))} }}",
            $"session_prefix: {{ {Some(["''", "s"], WriteRule)} }}",
            WriteRule("acl"),
        ];
        var chosen = rules.Where(rule => !rule.EndsWith("{  }", StringComparison.Ordinal) && _random.Next(3) > 0);
        return $"{{ {string.Join(", ", chosen.Append(WriteRule("operator")))} }}";
    }

    private string WriteRule(string name) => $"{name}: {PickAccess()}";

    private string WriteServiceAccess() =>
        Pick(PickAccess(), $"{{ policy: {PickAccess()}, intentions: {PickAccess()} }}");

    private string PickAccess() => Pick("read", "read", "write", "deny");

    /// <summary>In the order in which Consul accepts them.</summary>
    private IEnumerable<string> ListEntries()
    {
        yield return "{ kind: proxy-defaults, name: global, config: { protocol: http } }";
        var failover = Pick("", "'*': { datacenters: [dc2] }", "one: { service_subset: two }", "'*': { service: db }");
        yield return $"{{ kind: service-resolver, name: api, default_subset: '{Pick("", "one")}', "
            + $"subsets: {{ one: {{ filter: '{WriteFilter(2)}' }}, two: {{ filter: '{WriteFilter(1)}' }} }}, "
            + $"failover: {{ {failover} }} }}";
        var redirect = Pick("service: api", "service: api, service_subset: two", "datacenter: dc2");
        if (_random.Next(2) == 0)
            yield return $"{{ kind: service-resolver, name: api-v2, redirect: {{ {redirect} }} }}";
        var weight = _random.Next(3) * 50;
        if (_random.Next(2) == 0)
            yield return $"{{ kind: service-splitter, name: api, splits: [{{ weight: {weight}, service_subset: two }}, "
                + $"{{ weight: {100 - weight}, service: {Pick("api", "db")} }}] }}";
        if (_random.Next(3) == 0)
            yield return "{ kind: service-router, name: db, routes: [{ match: { http: { path_prefix: /v2 } }, "
                + $"destination: {{ service: api, service_subset: '{Pick("", "one")}' }} }}] }}";

        string[] names = [.. Services, "'*'"];
        foreach (var name in names)
            if (Some(names, source => $"{{ name: {source}, action: {Pick("allow", "deny")} }}") is [_, ..] sources)
                yield return $"{{ kind: service-intentions, name: {name}, sources: [{sources}] }}";
    }

    private string WriteFilter(int depth)
    {
        var comparison = Pick(
            $"{Pick("Service.Meta.version", "Service.Meta[\"version\"]", "Node.Meta.rack")} {Pick("==", "!=")} "
                + Pick("1", "\"2\"", "`1`", "\"\""),
            $"{Pick("replica", $"\"{Pick(Tags)}\"")} {Pick("in", "not in")} Service.Tags",
            $"Service.Tags {Pick("contains", "not contains")} \"{Pick(Tags)}\""
        );
        if (depth == 0)
            return comparison;
        var inner = WriteFilter(depth - 1);
        return Pick(comparison, $"not ({inner})", $"{comparison} and {inner}", $"not {comparison} or {inner}");
    }

    private string Pick(params string[] choices) => choices[_random.Next(choices.Length)];

    private string Some(string[] names, Func<string, string>? write = null) =>
        string.Join(", ", names.Where(_ => _random.Next(2) == 0).Select(write ?? (name => name)));
}
