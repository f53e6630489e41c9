using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>Files outside the agent's own directories that its settings name.</summary>
public static class AgentFiles
{
    private const string Socket = "unix://";

    private static readonly ImmutableArray<string> TlsFileKeys = ["ca_file", "ca_path", "cert_file", "key_file"];

    /// <summary>
    /// An audit log can go to these devices. They don't count as files, because they exist on every host.
    /// </summary>
    private static readonly ImmutableArray<string> Devices = ["/dev/null", "/dev/stderr", "/dev/stdout"];

    /// <summary>Unix sockets, and files of the audit log (Enterprise).</summary>
    public static IEnumerable<(string Key, string Path, Value Source)> WrittenFiles(Agent agent)
    {
        if (agent.Config["client_addr"] is ScalarValue client)
            foreach (var socket in Sockets(client))
                yield return ("the socket of client_addr", socket, client);
        if (agent.Config["addresses"] is MapValue addresses)
            foreach (var entry in addresses.Entries)
                if (entry.Value is ScalarValue value)
                    foreach (var socket in Sockets(value))
                        yield return ("the socket of addresses." + entry.Key, socket, value);
        foreach (var sink in agent.Config.Map("audit").Map("sink").Entries)
        {
            if (sink.Value is not MapValue settings || settings["path"] is not ScalarValue path)
                continue;
            if (path.Text.StartsWith('/') && !Devices.Contains(path.Text))
                yield return ($"audit.sink.{sink.Key}.path", path.Text, path);
        }
    }

    public static IEnumerable<string> Sockets(ScalarValue addresses) =>
        addresses.Text.Contains(Socket, StringComparison.Ordinal)
            ? addresses
                .Text.Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .Where(a => a.StartsWith(Socket + "/", StringComparison.Ordinal))
                .Select(a => a[Socket.Length..])
            : [];

    /// <summary>Absolute paths of certificates, keys, CAs and check commands.</summary>
    public static IEnumerable<string> ReadFiles(Agent agent)
    {
        foreach (var (_, path) in RequiredFiles(agent))
            yield return path;
        foreach (var check in AgentDefinitions.FromAgent(agent).Checks)
            foreach (var word in AgentCommands.WordsOf(check))
                if (IsPath(word))
                    yield return word;
    }

    /// <summary>
    /// Files and directories without which the agent doesn't start, with their keys, such as
    /// <c>tls.defaults.ca_file</c>.
    /// </summary>
    public static IEnumerable<(string Key, string Path)> RequiredFiles(Agent agent)
    {
        foreach (var key in TlsFileKeys)
            if (agent.Config.Text(key) is { } path && IsPath(path))
                yield return (key, path);
        if (agent.Version.Has(Feature.TlsStanza) && agent.Config["tls"] is MapValue tls)
            foreach (var side in tls.Entries)
                if (side.Value is MapValue settings)
                    foreach (var key in TlsFileKeys)
                        if (settings.Text(key) is { } path && IsPath(path))
                            yield return ($"tls.{side.Key}.{key}", path);
    }

    private static bool IsPath(string? text) => text is { Length: > 1 } && text[0] == '/';
}
