using System.Diagnostics;

namespace ConsulGen.Cli;

/// <summary>
/// The check whether a failed Ansible is newer than the tested versions. For errors that the engine reports,
/// <c>ansible_version.py</c> does the same.
/// </summary>
internal static partial class AnsibleVersion
{
    public static readonly Version NewestTested = new(2, 22);

    /// <summary>Adds a line on how to install a tested version, if the program reports a newer one.</summary>
    /// <param name="program">The program that has failed, such as <c>ansible-playbook</c>.</param>
    /// <param name="error">What it has printed.</param>
    public static string ExplainFailure(string program, string error)
    {
        var output = ExternalProgram.Run(new ProcessStartInfo(program, ["--version"]), input: "").Output;
        var match = CoreVersion().Match(output);
        if (!Version.TryParse(match.Groups["minor"].Value, out var installed) || installed <= NewestTested)
            return error;
        var firstUntested = new Version(NewestTested.Major, NewestTested.Minor + 1);
        return $"{error}\nYou have ansible-core {match.Groups["full"]}, but ConsulGen was tested only up to "
            + $"{NewestTested}. To install a tested version, run: pipx install --force 'ansible-core<{firstUntested}'";
    }

    [GeneratedRegex(@"\[core (?<full>(?<minor>\d+\.\d+)[\w.]*)")]
    private static partial Regex CoreVersion();
}
