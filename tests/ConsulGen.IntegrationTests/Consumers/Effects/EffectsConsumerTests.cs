using Xunit.Abstractions;

namespace ConsulGen.Tests.Consumers;

/// <summary>Real agents agree with <see cref="Effects"/>, on a tenth of <c>CONSULGEN_FUZZ</c> inventories.</summary>
public sealed class EffectsConsumerTests(ITestOutputHelper output)
{
    private readonly List<(string Kind, string Question, string Model, string Consul)> _answers = [];

    [ConditionalTheory(Needs.Consul, "dig")]
    [ConsulSince("1.7.0")]
    public void consul_gives_the_answers_of_the_model(string version)
    {
        using var cluster = new LoadedCluster(version);
        foreach (var seed in Fuzz.Seeds.Take(Fuzz.Count / 10))
        {
            var yaml = new RandomEffects(seed).Write();
            var compilation = InventoryCompiler.Compile(InventoryFiles.FromText("x.yml", yaml), new() { Lint = false });
            Assert.False(compilation.HasErrors, string.Join('\n', compilation.Findings.Select(Inputs.Show)) + yaml);
            var topology = compilation.Topology;
            cluster.Load(topology);
            CompareRegistrations(topology, cluster);
            CompareLookups(topology, cluster);
            CompareWatches(topology, cluster, ConsulBinaries.Path(version));
            CompareRoutes(topology, cluster.Agents);
            CompareRights(topology, cluster);
            CompareIntentions(topology, cluster.Agents);
            var wrong = _answers.FindAll(answer => answer.Model != answer.Consul);
            Assert.True(wrong.Count == 0, $"Seed {seed}:\n{string.Join('\n', wrong)}\n{yaml}");
        }

        var kinds = _answers.ToLookup(answer => answer.Kind, answer => answer.Consul);
        foreach (var kind in (string[])["API", "DNS", "intention", "key", "registration", "right", "route", "watch"])
        {
            var negative = kinds[kind].Count(answer => answer is "" or "False");
            output.WriteLine($"{kind}: {kinds[kind].Count()} answers, of which {negative} are empty or denied");
            Assert.True(kinds[kind].Distinct().Count() > 1, $"All answers of the kind {kind} are the same.");
        }
    }

    /// <summary>The instances that Consul accepts are in the answers to all later look-ups.</summary>
    private void CompareRegistrations(Topology topology, LoadedCluster cluster)
    {
        foreach (var instance in topology.Effects.Catalog.ListInstances("dc1").Where(one => one.App is not null))
        {
            var model = !topology.Effects.Rights.DeniesRegistration(instance);
            var consul = cluster.TryRegister(instance, cluster.Secrets["dc1.s1.app-" + instance.App!.Name]);
            _answers.Add(("registration", instance.Name, $"{model}", $"{consul}"));
        }
    }

    /// <summary><c>consul watch</c> runs the code of an agent's watches, and prints the first answer.</summary>
    private void CompareWatches(Topology topology, LoadedCluster cluster, string consul)
    {
        var agents = cluster.Agents;
        string[] command = ["watch", $"-http-addr={agents.AddressOf("dc1")}:8500", $"-token={cluster.WatchToken}"];
        var lookups = topology.Effects.Lookups.Where(lookup => lookup.Kind == LookupKind.Watch);
        foreach (var (watch, lookup) in topology.Agents[0].Watches.Zip(lookups))
        {
            var fields = watch.Definition.Without("args").Entries;
            var flags = fields.SelectMany(field => field.Value.Texts(), (field, text) => $"-{field.Key}={text}");
            var question = string.Join(' ', flags);
            // A watch of a key repeats a denied request forever.
            var key = watch.Definition.Text("key");
            if (key is not null && agents.Send("dc1", "GET", $"/v1/kv/{key}", null, null).Status == 403)
            {
                _answers.Add(("watch", question, $"{lookup.Answer.Outcome}", nameof(Outcome.Denied)));
                continue;
            }

            var result = Run.Program(consul, [.. command, .. flags]);
            Assert.True(result.ExitCode == 0, result.Error);
            var answer = JsonNode.Parse(result.Out);
            var hasKeys = answer is JsonObject or JsonArray { Count: > 0 };
            if (watch.Type == "service")
                _answers.Add(("watch", question, Describe(lookup.Answer), ListAddresses(answer)));
            else
                _answers.Add(("watch", question, $"{lookup.Answer.Outcome == Outcome.Found}", $"{hasKeys}"));
        }
    }

    private void CompareLookups(Topology topology, LoadedCluster cluster)
    {
        var agents = cluster.Agents;
        var lookups = topology.Effects.Lookups.Where(lookup => lookup.Kind != LookupKind.Watch);
        foreach (var lookup in lookups.Where(lookup => lookup.Target.Kind != TargetKind.Mesh))
        {
            var target = lookup.Target;
            var token = lookup.User.Kind == UserKind.App ? cluster.Secrets["dc1.s1.app-reader"] : LoopbackAgents.Root;
            if (target.Kind == TargetKind.Key)
            {
                var isFound = agents.Send("dc1", "GET", "/v1/kv/" + target.Name, null, token).Status == 200;
                _answers.Add(("key", target.Name, $"{lookup.Answer.Outcome == Outcome.Found}", $"{isFound}"));
            }
            else if (lookup.User.Kind == UserKind.Hosts)
                _answers.Add(("DNS", $"{target}", Describe(lookup.Answer), AskDns(target, agents)));
            else
                _answers.Add(("API", $"{target}", Describe(lookup.Answer), AskApi(target, token, agents)));
        }
    }

    private static string AskDns(LookupTarget target, LoopbackAgents agents)
    {
        var name = $"{target.FullName}.{target.Kind}.{target.Datacenter}.consul";
        var result = Run.Program("dig", ["+short", "+tcp", "-p", "8600", "@" + agents.AddressOf("dc1"), name]);
        Assert.Equal(0, result.ExitCode);
        return Sort(result.Lines);
    }

    private static string AskApi(LookupTarget target, string token, LoopbackAgents agents)
    {
        var path = target.Kind == TargetKind.Query
            ? $"query/{target.Name}/execute?connect={target.IsForProxy}"
            : $"health/service/{target.Name}?{string.Join('&', target.Tags.Items.Select(tag => "tag=" + tag))}";
        var (status, body) = agents.Send("dc1", "GET", $"/v1/{path}&dc={target.Datacenter}", null, token);
        Assert.True(status == 200, $"{path}: {status} {body}");
        var answer = JsonNode.Parse(body);
        return ListAddresses(answer as JsonArray ?? answer!["Nodes"]);
    }

    /// <summary>Consul compiles the entries, and evaluates the filters. Envoy would take the first answer.</summary>
    private void CompareRoutes(Topology topology, LoopbackAgents agents)
    {
        var upstreams = topology.Effects.Calls.Where(call => call.Datacenter == "dc1").GroupBy(call => call.Span);
        foreach (var calls in upstreams)
        {
            var call = calls.First();
            var service = ((Agent)call.Hosts[0]).Services.Single(one => one.Name == call.User.Name);
            var datacenter = DefinitionKeys.UpstreamsOf(service.Definition).Single().Text("datacenter") ?? "dc1";
            var chain = agents.Call("dc1", $"discovery-chain/{call.Destination}?compile-dc={datacenter}")!["Chain"]!;
            var model = calls.Select(one => $"{one.Target.Subset}.{one.Target.Name}: {Describe(one.Answer)};");
            _answers.Add(("route", $"{call.Destination}@{datacenter}", Sort(model), Sort(Follow(chain["StartNode"]))));

            IEnumerable<string> Follow(JsonNode? name)
            {
                var node = chain["Nodes"]![$"{name}"]!;
                if ((node["Routes"] ?? node["Splits"]) is JsonArray next)
                    return next.Where(n => node["Routes"] is not null || (double?)n!["Weight"] > 0)
                        .SelectMany(n => Follow(n!["NextNode"]));
                var resolver = node["Resolver"]!;
                JsonNode?[] ids = [resolver["Target"], .. resolver["Failover"]?["Targets"]?.AsArray() ?? []];
                var targets = ids.Select(id => chain["Targets"]![$"{id}"]!).ToList();
                var addresses = targets.Select(target => AskSubset(target, agents)).FirstOrDefault(a => a != "");
                return [$"{targets[0]["ServiceSubset"]}.{targets[0]["Service"]}: {addresses};"];
            }
        }
    }

    private static string AskSubset(JsonNode target, LoopbackAgents agents)
    {
        var filter = Uri.EscapeDataString($"{target["Subset"]?["Filter"]}");
        var path = $"health/connect/{target["Service"]}?filter={filter}";
        return ListAddresses(agents.Call($"{target["Datacenter"]}", path));
    }

    private void CompareRights(Topology topology, LoadedCluster cluster)
    {
        AclResource[] resources =
        [
            .. RandomEffects.Services.Append("vault").Select(name => new AclResource("service", name)),
            .. RandomEffects.Services.Select(name => new AclResource("intention", name)),
            .. RandomEffects.Keys.Select(name => new AclResource("key", name)),
            .. "a1 a2 b1 b2".Split(' ').Select(name => new AclResource("node", name)),
            new("session", "s1"),
            new("session", "a1"),
            new("acl"),
            new("keyring"),
            new("operator"),
        ];
        var requests = (
            from resource in resources
            from access in (Access[])[Access.Read, Access.List, Access.Write]
            where access != Access.List || resource.Kind == "key"
            select (resource, access)
        ).ToList();
        var body = JsonSerializer.Serialize(
            from request in requests
            let access = PlanText.Describe(request.access)
            select new { Resource = request.resource.Kind, Segment = request.resource.Label, Access = access }
        );
        foreach (var holder in topology.Effects.Rights.Holders)
        {
            var name = holder.App is null ? holder.User.Name : "dc1.s1.app-" + holder.App.Name;
            var token = holder.User == ConsulUser.Anonymous ? null : cluster.Secrets[name];
            var response = cluster.Agents.Send("dc1", "POST", "/v1/internal/acl/authorize", body, token);
            var answers = JsonNode.Parse(response.Body)!;
            foreach (var (index, (resource, access)) in requests.Index())
            {
                var model = holder.Rights.GetAccess(resource) >= access;
                var consul = (bool)answers[index]!["Allow"]!;
                _answers.Add(("right", $"{name} {access} {resource}", $"{model}", $"{consul}"));
            }
        }
    }

    private void CompareIntentions(Topology topology, LoopbackAgents agents)
    {
        var intentions = topology.Effects.IntentionsIn(topology.Datacenters[0]);
        foreach (var source in RandomEffects.Services.Append("other"))
            foreach (var destination in RandomEffects.Services.Append("other"))
            {
                var question = $"source={source}&destination={destination}";
                var isAllowed = (bool)agents.Call("dc1", "connect/intentions/check?" + question)!["Allowed"]!;
                _answers.Add(("intention", question, $"{intentions.For(source, destination).Allows}", $"{isAllowed}"));
            }
    }

    /// <summary>Nothing registers undeclared services here, so an unknown answer must be empty too.</summary>
    private static string Describe(LookupResult answer) =>
        answer.Outcome == Outcome.Found ? Sort(answer.Instances.Select(instance => instance.Agent.Address)) : "";

    private static string ListAddresses(JsonNode? instances) =>
        Sort((instances?.AsArray() ?? []).Select(instance => $"{instance!["Node"]!["Address"]}"));

    private static string Sort(IEnumerable<string> texts) => string.Join(' ', texts.Distinct().Order());
}
