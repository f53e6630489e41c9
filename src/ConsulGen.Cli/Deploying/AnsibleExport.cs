using System.Diagnostics;

namespace ConsulGen.Cli;

/// <summary>Lets the team's own Ansible read its inventory, so that each format and plugin works.</summary>
internal static class AnsibleExport
{
    /// <summary>Returns the output of <c>ansible-inventory --list</c>, which can contain secrets.</summary>
    /// <remarks>It adds the names of the variables that come from encrypted files.</remarks>
    /// <param name="vaultPasswordFile">Null for Ansible's own setting.</param>
    /// <exception cref="DeployException">Ansible is missing, or can't read the inventory.</exception>
    public static string Run(string path, string? vaultPasswordFile, CliContext context)
    {
        EngineProcess.RequireUnix("Exporting hosts from Ansible");
        // ansible-core 2.22 masks parts of what it displays. --output gets the data, and a pipe keeps it off the disk.
        string[] arguments = ["-i", UserPath.ExpandHome(path), "--list", "--output", "/dev/stdout"];
        var start = new ProcessStartInfo("ansible-inventory", arguments);
        start.Environment["ANSIBLE_VERBOSE_TO_STDERR"] = "true";
        // Otherwise, Ansible only warns about an inventory that it can't read.
        start.Environment["ANSIBLE_INVENTORY_ANY_UNPARSED_IS_FAILED"] = "true";
        start = VaultPasswords.WithPassword(start, vaultPasswordFile);
        // Otherwise, Ansible also reads host_vars and group_vars in the current directory. A deployment doesn't.
        var empty = Directory.CreateTempSubdirectory("consulgen-");
        start.ArgumentList.Add("--playbook-dir=" + empty.FullName);
        var result = context.Progress.Pause(() => ExternalProgram.Run(start, input: ""));
        empty.Delete(recursive: true);
        if (result.ExitCode != 0)
            throw new DeployException($"Can't export the hosts of {path}. Nothing was changed.", Explain(result));

        // A warning can mean that Ansible has skipped some hosts.
        if (result.Error.Length > 0)
            context.Error.Write($"Ansible says about {path}:\n{result.Error}\n");
        return AnsibleVaultFiles.MarkVariables(result.Output, UserPath.ExpandHome(path), vaultPasswordFile, context);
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
