using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Lint;

internal sealed class InvalidSocketMode : ConfigRule
{
    protected override void Check(Agent agent, Report report)
    {
        // Consul reads these keys only if it opens a socket (tried with 1.1.0 to 1.10.11).
        if (!Listening.HasSocket(agent))
            return;
        // agent/util.go, setFilePermissions. Tried with 1.8.4 and 1.21.4.
        if (FindLiteral(agent, "group") is { } group && !group.Text.All(char.IsAsciiDigit))
            report(
                agent.SpanOf(group),
                "`unix_sockets.group` is a name, but must be the number of a group. Consul refuses to start.",
                "Use the number that `getent group NAME` shows, in quotes.",
                condition: "group-name"
            );
        if (FindLiteral(agent, "user") is { } user && IsOtherUser(agent, user.Text))
            report(
                agent.SpanOf(user),
                $"Consul runs as `{agent.Install.User}`, and so can't give its sockets to another user. It refuses to "
                    + $"start.",
                "Remove `unix_sockets.user`, and open the sockets with `group` and `mode`.",
                condition: "owner"
            );
        if (FindLiteral(agent, "mode") is { } mode && !mode.Text.All(IsOctalDigit))
            report(
                agent.SpanOf(mode),
                $"`unix_sockets.mode` is \"{mode.Text.Truncate()}\", but must contain only the digits "
                    + $"0 to 7. Consul refuses to start.",
                "Use a value such as \"0770\".",
                condition: "mode"
            );
    }

    private static ScalarValue? FindLiteral(Agent agent, string key) =>
        agent.Config.Map("unix_sockets")[key] is ScalarValue { HasPlaceholders: false } value ? value : null;

    /// <summary>A number can be the ID of the agent's own user.</summary>
    private static bool IsOtherUser(Agent agent, string user) =>
        agent.Install.User != "root"
        && agent.Install.User != user
        && !user.All(char.IsAsciiDigit)
        && agent.Systemd.At("Service", "AmbientCapabilities") is null;

    private static bool IsOctalDigit(char c) => c is >= '0' and <= '7';
}
