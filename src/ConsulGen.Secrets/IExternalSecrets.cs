using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Secrets;

/// <summary>The values that the user supplies from outside the directory of secrets.</summary>
public interface IExternalSecrets
{
    /// <summary>The value of an environment variable. Null if it isn't set.</summary>
    string? ReadVariable(string name);

    /// <summary>The output of the secret's <c>command</c>.</summary>
    /// <exception cref="SecretsException">The command fails.</exception>
    string RunCommand(SecretDefinition secret);

    /// <summary>The token that Consul's own CLI would use. Null if there is none.</summary>
    string? ReadOperatorToken();

    /// <summary>The values that the agents' configuration files in a directory have for their secrets.</summary>
    IEnumerable<(Agent Agent, SecretValue Secret, string Value)> ReadAgentFiles(IReadOnlyDirectory directory);
}
