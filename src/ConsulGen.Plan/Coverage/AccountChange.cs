using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Plan;

/// <summary>
/// Judges another <c>consul.user</c> or <c>consul.group</c>. A deployment hands over the agent's data and logs, and the
/// files that it installs. It can't do that for the files that the team provides.
/// </summary>
internal static class AccountChange
{
    /// <summary>Says what only the host can show, in full sentences. Null if the deployment needs no help.</summary>
    /// <param name="old">Null for a new host.</param>
    public static string? FindUnknown(Agent? old, Agent next)
    {
        if (old is null)
            return null;
        var user = $"`{next.Install.User}`";
        if (next.Install.ServiceManager == ServiceManager.Commands)
            return $"Your own service must run the agent as {user}, in the group `{next.Install.Group}`.";
        if (next.Install.Supervisor && old.Install.User == next.Install.User)
            return $"supervisor can't choose a group. Add {user} to `{next.Install.Group}` on the hosts first.";
        if (Listening.HasSocket(next))
            return "The agent's socket gets another owner. Check that its callers may still use it.";
        if (next.Install.User == "root")
            return null;
        if (next.HasExternalCertificates || (next.Security.Tls is null && AgentFiles.RequiredFiles(next).Any()))
            return $"ConsulGen doesn't install the agent's certificates. Check that {user} can read them.";
        if (AgentScript.List(next).FirstOrDefault() is { } script)
            return $"Check that {script.Path.Truncate()} and the agent's other scripts work for {user}.";
        return null;
    }
}
