using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>An item of an agent's <c>watches</c>. Source: api/watch/watch.go.</summary>
public readonly record struct Watch(MapValue Definition)
{
    /// <summary>What it watches, such as <c>key</c> or <c>event</c>. Null if it isn't set.</summary>
    public string? Type => Definition.Text("type");

    /// <summary>The handler's program and arguments: a list, or only the program.</summary>
    public Value? Args => Definition["args"];

    /// <summary>The first word of <see cref="Args"/>. Null for other handlers, and for a secret.</summary>
    public string? Program => ((Args is ListValue list ? list.Items.FirstOrDefault() : Args) as ScalarValue)?.Text;

    /// <summary>Whether it has its own token. False if the watch uses the agent's default token.</summary>
    public bool HasToken => DefinitionKeys.IsSet(Definition, "token") || DefinitionKeys.IsSet(Definition, "token_file");
}
