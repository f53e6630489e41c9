namespace ConsulGen.Tests.Support;

/// <summary>Long shell scripts of the integration tests are files, so that shellcheck reads them.</summary>
internal static class TestScript
{
    /// <summary>Returns the script's text, which ends with a line feed, after lines that set its variables.</summary>
    /// <param name="path">Below <c>tests/ConsulGen.IntegrationTests/Scripts</c>.</param>
    public static string Read(string path, params (string Name, string Value)[] variables)
    {
        var assignments = variables.Select(variable => $"{variable.Name}={Shell.Word(variable.Value)}\n");
        var text = File.ReadAllText(Repository.PathOf($"tests/ConsulGen.IntegrationTests/Scripts/{path}"));
        return string.Concat(assignments) + text;
    }
}
