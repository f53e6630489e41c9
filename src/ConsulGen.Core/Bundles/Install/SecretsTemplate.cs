using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// The template of a host's <c>secrets.json</c>. <c>@name@</c> stands for the value of a secret. Any other <c>@</c> is
/// written as <c>\u0040</c>, so <c>install.sh</c> never mistakes it for a secret.
/// </summary>
internal static class SecretsTemplate
{
    public const string FileName = "secrets.json";

    /// <summary>Null if the agent has no secrets.</summary>
    public static Content? Render(Agent agent)
    {
        if (SecretSplit.SecretsOf(agent) is not { IsEmpty: false } secrets)
            return null;
        var json = JsonWriter.Write((MapValue)ReplaceSecretsWithNames(secrets));
        return new(json.Replace("@", "\\u0040", StringComparison.Ordinal).Replace(ForbiddenCharacters.Mark, '@'));
    }

    /// <summary>The secrets whose new value needs a restart, in ordinal order.</summary>
    public static IEnumerable<string> ListRestartNames(Agent agent) =>
        SecretValue.NamesIn(RestartSettings.Select(agent, SecretSplit.SecretsOf(agent).Without("encrypt")));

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
