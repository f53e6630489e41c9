using System.Diagnostics;
using ConsulGen.Core.Inventories;

namespace ConsulGen.Cli;

/// <summary>Lets the team's own Ansible read its inventory, so that each format and plugin works.</summary>
internal static class AnsibleExport
{
    /// <summary>Returns the output of <c>ansible-inventory --list</c>, which can contain secrets.</summary>
    /// <remarks>It adds the names of the variables that come from encrypted files.</remarks>
    /// <param name="vaultPasswordFile">Null for Ansible's own setting.</param>
    /// <exception cref="DeployException">Ansible is missing, or can't read the inventory.</exception>
    public static string Run(AnsibleInput input, string? vaultPasswordFile, CliContext context)
    {
        var result = List(input, vaultPasswordFile, context);
        if (result.ExitCode != 0)
            throw new DeployException($"Can't export the hosts of {input}. Nothing was changed.", Explain(result));

        // A warning can mean that Ansible has skipped some hosts.
        if (result.Error.Length > 0)
            context.Error.Write($"Ansible says about {input}:\n{result.Error}\n");
        return ProtectedAnsibleFiles.MarkVariables(result.Output, input, vaultPasswordFile, context);
    }

    /// <summary>Runs <c>ansible-inventory --list</c>, and prints nothing.</summary>
    /// <exception cref="InputException">The directory of the playbooks doesn't exist.</exception>
    public static ExternalProgram.Result List(AnsibleInput input, string? vaultPasswordFile, CliContext context)
    {
        EngineProcess.RequireUnix("Exporting hosts from Ansible");
        var playbooks = AnsibleSources.FindPlaybookDirectory(input);
        // ansible-core 2.22 masks parts of what it displays. --output gets the data, and a pipe keeps it off the disk.
        string[] arguments = [.. AnsibleSources.ListArguments(input), "--list", "--output", "/dev/stdout"];
        var start = new ProcessStartInfo("ansible-inventory", arguments);
        start.Environment["ANSIBLE_VERBOSE_TO_STDERR"] = "true";
        // Otherwise, Ansible only warns about an inventory that it can't read.
        start.Environment["ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED"] = "true";
        // With other values in ansible.cfg, hosts lack variables here that they have in a play.
        start.Environment["ANSIBLE_INVENTORY_EXPORT"] = "false";
        start.Environment["ANSIBLE_VARS_PLUGIN_STAGE"] = "all";
        start = VaultPasswords.WithPassword(start, vaultPasswordFile);
        // Without a directory, Ansible reads the variables in the current one.
        var empty = Directory.CreateTempSubdirectory("consulgen-");
        start.ArgumentList.Add("--playbook-dir=" + (playbooks ?? empty.FullName));
        var result = context.Progress.Pause(() => ExternalProgram.Run(start, input: ""));
        empty.Delete(recursive: true);
        return result;
    }

    private static string Explain(ExternalProgram.Result result)
    {
        if (result.ExitCode == ExternalProgram.NotFound)
            return $"{result.Error} Install ansible-core.";
        if (result.Error.Contains("no vault secrets") || result.Error.Contains("Vault password"))
            return $"{result.Error}\nAnsible must decrypt its variables. Set ANSIBLE_VAULT_PASSWORD_FILE.";
        return AnsibleVersion.ExplainFailure("ansible-inventory", result.Error);
    }
}
