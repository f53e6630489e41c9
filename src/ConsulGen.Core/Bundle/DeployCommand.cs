namespace ConsulGen.Core;

/// <summary>The one command that deploys a bundle.</summary>
public static class DeployCommand
{
    /// <summary>Its words. <c>HOSTS</c> stands for the team's Ansible inventory.</summary>
    /// <param name="secrets">The directory of secrets. Null if the bundle needs none.</param>
    public static IEnumerable<string> Create(string bundleName, string? secrets, string hosts = "HOSTS") =>
        [
            "ansible-playbook",
            "-i",
            hosts,
            $"output/{bundleName}/deploy/site.yml",
            .. secrets is null ? Array.Empty<string>() : ["-e", Variable("consulgen_secrets", secrets)],
        ];

    /// <summary>Ansible splits <c>name=value</c> at spaces, and takes JSON as it is.</summary>
    public static string Variable(string name, string value) =>
        value.Any(c => char.IsWhiteSpace(c) || c is '\'' or '"' or '\\')
            ? new JsonObject { [name] = value }.ToJsonString()
            : $"{name}={value}";
}
