using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// The template of a host's <c>secrets.json</c>. <c>@name@</c> stands for the value of a secret. Any other <c>@</c> is
/// written as <c>\u0040</c>, so <c>install.sh</c> never mistakes it for a secret.
/// </summary>
internal sealed class SecretsTemplate
{
    public const string FileName = "secrets.json";

    private SecretsTemplate(Agent agent)
    {
        var secrets = SecretSplit.SecretsOf(agent);
        Names = [.. SecretValue.NamesIn(secrets)];
        RestartNames = [.. SecretValue.NamesIn(RestartSettings.Select(agent, secrets.Without("encrypt")))];
        if (secrets.IsEmpty)
            return;
        var json = JsonWriter.Write((MapValue)ReplaceSecretsWithNames(secrets));
        Content = new(json.Replace("@", "\\u0040", StringComparison.Ordinal).Replace(ForbiddenCharacters.Mark, '@'));
    }

    /// <summary>Null if the agent has no secrets.</summary>
    public Content? Content { get; }

    /// <summary>The secrets in it, in ordinal order.</summary>
    public List<string> Names { get; }

    /// <summary>The secrets whose new value needs a restart.</summary>
    public List<string> RestartNames { get; }

    /// <remarks>A service with a secret is in the file as a whole, also with the agent's own values.</remarks>
    public static SecretsTemplate For(Agent agent, Topology topology) =>
        SecretSplit.HasSecretService(agent) ? new(agent) : topology.Alike.Share(agent, a => new SecretsTemplate(a));

    /// <summary>Replaces secrets by their names, between two characters that no other value can have.</summary>
    public static Value ReplaceSecretsWithNames(Value value) =>
        value switch
        {
            { HoldsSecret: false } => value,
            SecretValue secret => ScalarValue.From(
                $"{ForbiddenCharacters.Mark}{secret.Name}{ForbiddenCharacters.Mark}"
            ),
            ListValue list => new ListValue([.. list.Items.Select(i => ReplaceSecretsWithNames(i))]),
            MapValue map => map.Select(e => ReplaceSecretsWithNames(e.Value)),
            ScalarValue or PendingMerge => value,
        };
}
