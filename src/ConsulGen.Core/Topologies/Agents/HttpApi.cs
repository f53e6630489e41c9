using ConsulGen.Core.Formats;

namespace ConsulGen.Core.Topologies;

/// <summary>
/// How programs on an agent's host reach its HTTP API: by a port or a Unix socket, with or without TLS. A port of -1
/// also disables the sockets (agent/config/builder.go, all versions).
/// </summary>
public sealed record HttpApi
{
    private const string DefaultAddress = "http://127.0.0.1:8500";
    private const string SocketScheme = "unix://";

    /// <summary>
    /// A value for <c>-http-addr</c>, such as <c>http://127.0.0.1:8500</c> or <c>unix:///run/consul.sock</c>.
    /// </summary>
    public required string Address { get; init; }

    /// <summary>The file or directory with the CA of the API's certificate. Null without TLS.</summary>
    public string? Ca { get; private init; }

    public bool HasTls { get; private init; }

    public bool CaIsDirectory { get; private init; }

    /// <summary>The client certificate that the API requires. Null if it requires none.</summary>
    public (string Certificate, string Key)? Client { get; private init; }

    /// <summary>
    /// Whether only the host can know the address. <see cref="Address"/> is the most likely one then.
    /// </summary>
    public bool IsGuessed { get; private init; }

    /// <summary>How commands on the host reach the agent's API. It prefers HTTP to HTTPS.</summary>
    /// <returns>Null if the agent has no HTTP API.</returns>
    public static HttpApi? FromAgent(Agent agent) => Plain(agent) ?? Encrypted(agent);

    /// <summary>
    /// The options with which a <c>consul</c> command finds the agent. Empty if it finds it by default.
    /// </summary>
    public IEnumerable<string> Options()
    {
        if (Address != DefaultAddress)
            yield return $"-http-addr={Address}";
        if (Ca is not null)
            yield return $"-ca-{(CaIsDirectory ? "path" : "file")}={Ca}";
        if (Client is not var (certificate, key))
            yield break;
        yield return $"-client-cert={certificate}";
        yield return $"-client-key={key}";
    }

    /// <summary>
    /// The variables with which the <c>consul</c> command finds the agent. They aren't enough for Vault 2.0.1 and Nomad
    /// 1.11.3, which use the address but not the files.
    /// </summary>
    public IEnumerable<(string Name, string Value)> Environment()
    {
        if (Address != DefaultAddress)
            yield return ("CONSUL_HTTP_ADDR", Address);
        if (Ca is not null)
            yield return (CaIsDirectory ? "CONSUL_CAPATH" : "CONSUL_CACERT", Ca);
        if (Client is not var (certificate, key))
            yield break;
        yield return ("CONSUL_CLIENT_CERT", certificate);
        yield return ("CONSUL_CLIENT_KEY", key);
    }

    /// <summary>The path of the Unix socket. Null if the API has a port.</summary>
    public string? Socket =>
        Address.StartsWith(SocketScheme, StringComparison.Ordinal) ? Address[SocketScheme.Length..] : null;

    /// <summary>The port of <see cref="Address"/>. Null if the API has a Unix socket.</summary>
    internal string? Port => Socket is null ? Address.Split(':')[^1] : null;

    private static HttpApi? Plain(Agent agent)
    {
        if (!agent.Ports.Http.IsOpen || FindLocalAddress(agent, "http") is not var (address, guessed))
            return null;
        return new HttpApi { Address = address, IsGuessed = guessed };
    }

    private static HttpApi? Encrypted(Agent agent)
    {
        if (agent.Ports.Https.IsOff || FindLocalAddress(agent, "https") is not var (address, guessed))
            return null;
        var tls = agent.Tls;
        var file = Text(tls, "ca_file");
        var directory = Text(tls, "ca_path");
        return new HttpApi
        {
            Address = address,
            IsGuessed = guessed,
            HasTls = true,
            Ca = file ?? directory,
            CaIsDirectory = file is null,
            Client = tls.VerifyIncoming(TlsSettings.Https) is null ? null : FindClientFiles(),
        };

        (string, string)? FindClientFiles() =>
            Text(tls, "cert_file") is { } certificate && Text(tls, "key_file") is { } key ? (certificate, key) : null;
    }

    private static string? Text(TlsSettings tls, string key) =>
        tls.Find(TlsSettings.Https, key) is { IsSet: true, Value: var value } ? value.ToString() : null;

    /// <summary>The local address for a scheme, or null if the agent doesn't listen.</summary>
    private static (string Address, bool IsGuessed)? FindLocalAddress(Agent agent, string scheme)
    {
        var binds = Listening.KnownBindsOf(agent, scheme);
        var isKnown = Listening.IsKnown(agent, scheme);
        if (binds.IsEmpty && Listening.SocketOf(agent, scheme) is { } socket)
            return (socket, false);
        if (binds.IsEmpty && isKnown)
            return null;
        // If a template hides the bind address, guess the host's address from the inventory.
        var host = Listening.LocalAddressOf(agent, scheme);
        return ($"{scheme}://{Consul.Address.WithPort(host ?? agent.Address, agent.Ports[scheme])}", host is null);
    }
}

/// <summary>A <c>consul</c> command for an agent, to run on the agent's host.</summary>
internal static class ConsulCommand
{
    /// <summary>
    /// Adds the options that the command needs to find the agent. They come before other arguments, because Consul
    /// ignores options after these.
    /// </summary>
    /// <returns>Null if the agent has no HTTP API.</returns>
    public static string? Create(Agent agent, params IEnumerable<string> words) =>
        HttpApi.FromAgent(agent) is { } api ? Shell.Line([agent.Install.Command, .. words, .. api.Options()]) : null;

    /// <summary>The first agent with an HTTP API. Null if none has one.</summary>
    public static Agent? FirstWithApi(IEnumerable<Agent> agents) =>
        agents.FirstOrDefault(a => HttpApi.FromAgent(a) is not null);
}

/// <summary>The commands that a check runs.</summary>
public static class AgentCommands
{
    private static readonly char[] Blanks = [' ', '\t', '\n'];

    private static readonly char[] Separators = ['\n', ';', '|', '&', '(', ')'];

    /// <summary>
    /// The command in <c>args</c>, and each command of a shell line, such as <c>[sh, -c, "sudo smartctl -H /dev/sda |
    /// grep PASSED"]</c>.
    /// </summary>
    public static IEnumerable<string> FromCheck(MapValue check)
    {
        if (check["args"] is not ListValue { Items: [ScalarValue command, .. var others] })
            yield break;
        yield return command.Text;
        foreach (var line in others.OfType<ScalarValue>().Where(o => o.Text.Contains(' ', StringComparison.Ordinal)))
            foreach (var first in FromShellLine(line.Text))
                yield return first;
    }

    /// <summary>The first word of each command.</summary>
    public static IEnumerable<string> FromShellLine(string line) =>
        line.Split(Separators).SelectMany(part => part.Split(Blanks, StringSplitOptions.RemoveEmptyEntries).Take(1));

    /// <summary>All words of <c>args</c>, because the script can follow its interpreter.</summary>
    public static IEnumerable<string> WordsOf(MapValue check) =>
        check["args"]
            .ListItems<ScalarValue>()
            .SelectMany(argument => argument.Text.Split(Blanks, StringSplitOptions.RemoveEmptyEntries));
}
