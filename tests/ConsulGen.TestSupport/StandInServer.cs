using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;

namespace ConsulGen.Tests.Support;

/// <summary>
/// An HTTP server on loopback that records requests. A test writes each answer, so it can be a broken one.
/// </summary>
internal sealed class StandInServer : IDisposable
{
    private readonly TcpListener _listener;
    private readonly CancellationTokenSource _stop = new();

    public StandInServer(Func<StandInRequest, Stream, Task> answer, X509Certificate2? certificate = null)
    {
        _listener = new TcpListener(IPAddress.Loopback, 0);
        _listener.Start();
        var stop = _stop.Token;
        _ = Task.Run(async () =>
        {
            while (true)
                _ = Serve(await _listener.AcceptTcpClientAsync(stop), answer, certificate);
        });
    }

    /// <summary>Such as <c>127.0.0.1:40123</c>.</summary>
    public string Address => $"{_listener.LocalEndpoint}";

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public ConcurrentQueue<StandInRequest> Requests { get; } = [];

    /// <param name="headers">Lines that each end with a line break.</param>
    public static async Task Send(Stream stream, int status, string body, string headers = "")
    {
        var head =
            $"HTTP/1.1 {status} X\r\nConnection: close\r\nContent-Length: {Encoding.UTF8.GetByteCount(body)}\r\n";
        await stream.WriteAsync(Encoding.UTF8.GetBytes($"{head}{headers}\r\n{body}"));
    }

    public void Dispose()
    {
        _stop.Cancel();
        _stop.Dispose();
        _listener.Dispose();
    }

    private async Task Serve(TcpClient client, Func<StandInRequest, Stream, Task> answer, X509Certificate2? certificate)
    {
        using var connection = client;
        await using Stream stream = certificate is null ? client.GetStream() : new SslStream(client.GetStream());
        try
        {
            if (stream is SslStream tls)
                await tls.AuthenticateAsServerAsync(certificate!);
            using var reader = new StreamReader(stream, leaveOpen: true);
            if ((await reader.ReadLineAsync())?.Split(' ') is not [var method, var path, _])
                return;
            var headers = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
            while ((await reader.ReadLineAsync())?.Split(": ", 2) is [var name, var value])
                headers[name] = value;
            var body = new char[
                int.Parse(headers.GetValueOrDefault("Content-Length", "0"), CultureInfo.InvariantCulture)
            ];
            if (body.Length > 0)
                await reader.ReadBlockAsync(body);
            var request = new StandInRequest(method, path, headers, new string(body));
            Requests.Enqueue(request);
            await answer(request, stream);
        }
        catch (Exception e) when (e is IOException or AuthenticationException)
        {
            // The client has hung up.
        }
    }
}

internal sealed record StandInRequest(string Method, string Path, Dictionary<string, string> Headers, string Body)
{
    public string? Token => Headers.GetValueOrDefault("X-Consul-Token");

    /// <summary>The name of its answer in a recording. Asking for the leader's answer doesn't change that.</summary>
    public string Key =>
        Path.Replace("&leader", "", StringComparison.Ordinal) + (Token is null ? " without a token" : "");
}
