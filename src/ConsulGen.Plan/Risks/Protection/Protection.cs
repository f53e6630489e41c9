using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>A safeguard that an agent can have.</summary>
/// <param name="Keys">The keys at which to report it.</param>
/// <param name="IsLost">Gets the old and the new agent.</param>
/// <param name="Consequence">Continues "3 agents in dc1 will".</param>
internal sealed record Protection(string[] Keys, Func<Agent, Agent, bool> IsLost, string Consequence)
{
    /// <summary>Replaces the consequence if only clients lose it, because the servers protect the data.</summary>
    public string? ForClients { get; init; }

    /// <summary>The severity if a server loses it.</summary>
    public Severity ForServers { get; init; } = Severity.Warning;

    /// <summary>The names that decide about it in the mappings of <see cref="Keys"/>, at any depth.</summary>
    public string[] InnerKeys { get; init; } = [];

    /// <summary>An agent's values of <see cref="Keys"/>.</summary>
    public IEnumerable<Value> ListSettings(Agent agent) => Keys.Select(key => FindSetting(agent, key)).OfType<Value>();

    /// <summary>The positions of the variables that decide whether an agent has it.</summary>
    public IEnumerable<SourceSpan> ListVariables(Agent agent) =>
        from setting in ListSettings(agent).Concat(Keys.Select(key => FindBlock(agent, key)).OfType<Value>())
        from value in setting is MapValue ? ListInner(setting) : [setting]
        from part in value.Leaves().Prepend(value)
        where part.Span.Via is not null
        select part.Span.Via!.Span.Exists ? part.Span.Via.Span : part.Span;

    private static Value? FindSetting(Agent agent, string key) =>
        new KeyPath(key).Names switch
        {
            ["consul", .. var path] => agent.Install.Source.At(path),
            ["services"] => agent.DeclaredServices,
            var path => agent.Config.At(path) ?? agent.Settings.At(path),
        };

    /// <summary>The keys that derive from such a block don't know the variables in it.</summary>
    private static MapValue? FindBlock(Agent agent, string key) =>
        key switch
        {
            "acl" => agent.Security.Acl,
            "backup" => agent.Backup?.Source,
            "tls" => agent.Security.Tls,
            _ => null,
        };

    private IEnumerable<Value> ListInner(Value block) =>
        block switch
        {
            _ when InnerKeys.Length == 0 => [],
            MapValue map => map.Entries.SelectMany(e => InnerKeys.Contains(e.Key) ? [e.Value] : ListInner(e.Value)),
            ListValue list => list.Items.SelectMany(ListInner),
            _ => [],
        };
}
