using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using ConsulGen.Core.Text;

namespace ConsulGen.Client;

/// <summary>Asks one agent. It follows no redirect, uses no proxy, and can send only requests that read.</summary>
public sealed class ApiClient : IDisposable
{
    /// <summary>The size limit for one answer. For comparison, a list of 20,000 tokens has 7 MB.</summary>
    private const int MaxMegabytes = 256;

    /// <summary>
    /// A hint for errors that the connection limit can cause. At that limit, an agent closes each new connection. Newer
    /// versions first answer with 429.
    /// </summary>
    private const string ConnectionLimit =
        " Other programs at your address may be using all connections that `limits.http_max_conns_per_client` allows.";

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(60);
    private static readonly JsonSerializerOptions Json = ObservedJson.CreateOptions(ResponseTypes.Default);

    private readonly ConnectionSettings _settings;
    private readonly ClientContext _context;
    private readonly HttpClient _http;
    private readonly string _name;
    private string? _certificateProblem;

    /// <param name="names">The certificate must have one of them. Null to accept any certificate.</param>
    private ApiClient(ConnectionSettings settings, ClientContext context, Uri url, string? socket, string[]? names)
    {
        _settings = settings;
        _context = context;
        _name = socket ?? url.GetLeftPart(UriPartial.Authority);
        var handler = new SocketsHttpHandler
        {
            AllowAutoRedirect = false,
            UseProxy = false,
            UseCookies = false,
            // Stays far below `limits.http_max_conns_per_client`.
            MaxConnectionsPerServer = 4,
            ConnectTimeout = ServedCertificates.ConnectTimeout,
            ConnectCallback = socket is null ? null : (_, cancel) => ConnectToSocket(socket, cancel),
        };
        if (url.Scheme == Uri.UriSchemeHttps)
            handler.SslOptions = new SslClientAuthenticationOptions
            {
                CertificateChainPolicy = settings.CreateChainPolicy(),
                ClientCertificateContext = settings.ClientCertificate,
                RemoteCertificateValidationCallback = (_, _, chain, errors) => Verify(chain, errors, names),
            };
        _http = new HttpClient(new RetryHandler(handler, context.Clock))
        {
            BaseAddress = new Uri(url, "v1/"),
            Timeout = Timeout.InfiniteTimeSpan,
        };
    }

    /// <summary>The URL without its path, or the path of the socket.</summary>
    public string Name => _name;

    /// <summary>The chain that the HTTPS port showed. Empty before the first request, and without TLS.</summary>
    public IReadOnlyList<Certificate> Certificates { get; private set; } = [];

    /// <summary>For the address that the user gave.</summary>
    public static ApiClient ForAddress(ConnectionSettings settings, ClientContext context)
    {
        var names = settings.Verifies ? (string[])[settings.ServerName] : null;
        var client = new ApiClient(settings, context, settings.Url, settings.Socket, names);
        if (settings.BasicAuth is { } auth)
            client._http.DefaultRequestHeaders.Authorization = new("Basic", auth);
        // .NET takes the name for the TLS handshake from this header.
        if (settings.Url.Scheme == Uri.UriSchemeHttps && settings.ServerName != settings.Url.IdnHost)
            client._http.DefaultRequestHeaders.TryAddWithoutValidation("Host", settings.ServerName);
        return client;
    }

    /// <summary>
    /// For an address that the cluster gave. It gets the token only over verified TLS, and never the proxy's password.
    /// </summary>
    /// <param name="serverName">Such as <c>server.dc1.consul</c>.</param>
    internal static ApiClient ForPeer(
        ConnectionSettings settings,
        ClientContext context,
        IPEndPoint peer,
        string serverName
    )
    {
        string[] names = [serverName, peer.Address.ToString(), settings.ServerName];
        return new ApiClient(settings, context, new Uri($"https://{peer}/"), null, names);
    }

    /// <param name="path">Below <c>/v1/</c>, with its query.</param>
    /// <exception cref="ApiException">There is no complete answer of this type.</exception>
    internal Task<T> Get<T>(string path, bool sendsToken = true) => Send<T>(new(HttpMethod.Get, path), sendsToken);

    /// <summary>For answers with free-form JSON, whose texts the parser hasn't decoded yet.</summary>
    /// <param name="closes">Whether to close the connection, so that a load balancer chooses an agent anew.</param>
    /// <inheritdoc cref="Get{T}"/>
    internal async Task<TResult> Get<T, TResult>(string path, Func<T, TResult> convert, bool closes = false)
    {
        var answer = await Send<T>(new(HttpMethod.Get, path) { Headers = { ConnectionClose = closes } }, true);
        try
        {
            return convert(answer);
        }
        catch (InvalidOperationException)
        {
            throw new ApiException($"An answer of {_name} has text that isn't Unicode.");
        }
    }

    /// <summary>
    /// Asks what the token may do. This is the only request that isn't a GET, and it changes nothing.
    /// </summary>
    /// <inheritdoc cref="Get{T}"/>
    internal Task<IReadOnlyList<Authorization>> Authorize(IEnumerable<string> resources, string query)
    {
        var items = resources.Select(r => $$"""{"Resource":"{{r}}","Segment":"","Access":"read"}""");
        var request = new HttpRequestMessage(HttpMethod.Post, "internal/acl/authorize" + query)
        {
            Content = new StringContent($"[{string.Join(',', items)}]", Encoding.UTF8, "application/json"),
        };
        return Send<IReadOnlyList<Authorization>>(request, sendsToken: true);
    }

    /// <summary>Returns any JSON, or why it can't be read. For status 404, the answer has neither.</summary>
    /// <param name="path">Below <c>/v1/</c>, with its query.</param>
    public async Task<Observation<JsonNode>> GetJson(string path)
    {
        try
        {
            return new(await Get<JsonElement, JsonNode?>(path, json => JsonNode.Parse(json.GetRawText())));
        }
        catch (ApiException e)
        {
            return new(Problem: e.Status == HttpStatusCode.NotFound ? null : e.Message);
        }
    }

    /// <summary>Whether the token may read a kind of ACL resource, such as <c>query</c>.</summary>
    /// <exception cref="ApiException">Consul doesn't answer.</exception>
    public bool MayRead(string resource) => Authorize([resource], "").GetAwaiter().GetResult() is [{ Allow: true }];

    public void Dispose() => _http.Dispose();

    private async Task<T> Send<T>(HttpRequestMessage request, bool sendsToken)
    {
        var path = "/v1/" + request.RequestUri!.OriginalString.Split('?')[0];
        if (sendsToken && _settings.Token is { } token)
            request.Headers.TryAddWithoutValidation("X-Consul-Token", token);
        using var timeout = new CancellationTokenSource(RequestTimeout, _context.Clock);
        try
        {
            using var response = await _http.SendAsync(
                request,
                HttpCompletionOption.ResponseHeadersRead,
                timeout.Token
            );
            // Autopilot's health comes with 429 if a server is unhealthy.
            var isUnhealthy =
                response.StatusCode == HttpStatusCode.TooManyRequests && typeof(T) == typeof(AutopilotHealth);
            if (response.StatusCode != HttpStatusCode.OK && !isUnhealthy)
                throw await DescribeRefusal(response, path, timeout.Token);
            if (response.Headers.Contains("X-Consul-Results-Filtered-By-ACLs"))
                throw new ApiException($"The token's rules hide a part of {path}.", HttpStatusCode.Forbidden);
            await using var body = await ReadBody(response.Content, timeout.Token);
            return await JsonSerializer.DeserializeAsync(body, Json.GetTypeInfo<T>(), timeout.Token)
                ?? throw new JsonException();
        }
        catch (Exception e) when (Describe(e, path) is { } problem)
        {
            throw new ApiException(problem) { IsTlsFailure = IsTlsFailure(e) };
        }
        finally
        {
            request.Dispose();
            _context.Progress.Count();
        }
    }

    private async Task<ApiException> DescribeRefusal(HttpResponseMessage answer, string path, CancellationToken cancel)
    {
        var code = answer.StatusCode;
        await using var body = await answer.Content.ReadAsStreamAsync(cancel);
        var start = new byte[1024];
        var length = await body.ReadAtLeastAsync(start, start.Length, throwOnEndOfStream: false, cancel);
        var original = Encoding.UTF8.GetString(start, 0, length);
        var text = _settings.Redact(original).Trim().Split('\n')[0].TrimEnd('.');
        // A web server's error page says no more than its status.
        var reason = text == "" || text.StartsWith('<') ? "" : ": " + TruncatedText.Truncate(text, 160);
        var cause = code == HttpStatusCode.TooManyRequests ? ConnectionLimit : "";
        return new ApiException($"{_name} answers {path} with status {(int)code}{reason}.{cause}", code, original);
    }

    private bool IsTlsFailure(Exception error) =>
        _http.BaseAddress!.Scheme == Uri.UriSchemeHttps
        && error is HttpRequestException request
        && request.InnerException is not SocketException
        && request.HttpRequestError != HttpRequestError.InvalidResponse;

    /// <summary>
    /// The message for a failed request, or null for an exception that neither the network nor the answer causes.
    /// </summary>
    private string? Describe(Exception error, string path) =>
        error switch
        {
            OperationCanceledException { InnerException: TimeoutException } => $"Timed out connecting to {_name}.",
            OperationCanceledException =>
                $"Timed out after {RequestTimeout.TotalSeconds} s waiting for {path} from {_name}.",
            // The parser's own message isn't shown, because it can quote secrets from the answer.
            JsonException => $"The answer of {_name} to {path} is not what Consul sends.",
            InvalidDataException => $"The answer of {_name} to {path} is longer than {MaxMegabytes} MB.",
            HttpRequestException when _certificateProblem is { } problem => $"The certificate of {_name} {problem}",
            HttpRequestException { InnerException: SocketException cause } =>
                $"Can't connect to {_name}: {cause.Message.TrimEnd('.')}.",
            HttpRequestException { HttpRequestError: HttpRequestError.InvalidResponse } =>
                $"{_name} doesn't answer with HTTP.",
            HttpRequestException when IsTlsFailure(error) =>
                $"The TLS connection to {_name} failed. The port may not use TLS, or may require a client certificate "
                    + "(CONSUL_CLIENT_CERT and CONSUL_CLIENT_KEY)."
                    + ConnectionLimit,
            HttpRequestException => $"{_name} closed the connection without an answer to {path}.{ConnectionLimit}",
            IOException => $"The answer of {_name} to {path} is cut off.",
            _ => null,
        };

    private bool Verify(X509Chain? chain, SslPolicyErrors errors, string[]? names)
    {
        if (chain?.ChainElements is not [{ Certificate: var leaf }, ..])
            return false;
        Certificates = ServedCertificates.Describe(chain);
        if (names is null)
            return true;
        var problemsBesideName = errors & ~SslPolicyErrors.RemoteCertificateNameMismatch;
        if (chain.ChainStatus.Any(s => s.Status == X509ChainStatusFlags.NotTimeValid))
            _certificateProblem = "has expired, or isn't valid yet.";
        else if (problemsBesideName != SslPolicyErrors.None)
            _certificateProblem = "is not from a trusted CA. Set CONSUL_CACERT to the file of the cluster's CA.";
        else if (!names.Any(IsInCertificate))
            _certificateProblem = $"is not valid for {names[0]}. Set CONSUL_TLS_SERVER_NAME to a name that it has.";
        else
            _certificateProblem = null;
        return _certificateProblem is null;

        bool IsInCertificate(string name) =>
            Uri.CheckHostName(name) != UriHostNameType.Unknown
            && leaf.MatchesHostname(name, allowWildcards: true, allowCommonName: false);
    }

    private static async ValueTask<Stream> ConnectToSocket(string path, CancellationToken cancel)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancel);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <exception cref="InvalidDataException">The answer is too long.</exception>
    /// <exception cref="IOException">The answer is cut off.</exception>
    private static async Task<Stream> ReadBody(HttpContent content, CancellationToken cancel)
    {
        try
        {
            await content.LoadIntoBufferAsync((long)MaxMegabytes << 20, cancel);
            return await content.ReadAsStreamAsync(cancel);
        }
        catch (HttpRequestException e) when (e.HttpRequestError == HttpRequestError.ConfigurationLimitExceeded)
        {
            throw new InvalidDataException(e.Message, e);
        }
        catch (HttpRequestException e)
        {
            throw new IOException(e.Message, e);
        }
    }
}

/// <param name="message">In sentences, without secrets.</param>
/// <param name="status">Null if the connection failed, or if the answer isn't usable.</param>
/// <param name="body">The start of an error's body. It is never shown.</param>
public sealed class ApiException(string message, HttpStatusCode? status = null, string body = "") : Exception(message)
{
    public HttpStatusCode? Status { get; } = status;

    /// <summary>Whether the TLS handshake failed. The message then says what to change.</summary>
    public bool IsTlsFailure { get; init; }

    /// <summary>Whether Consul's error has this text. Many of its errors differ in nothing else.</summary>
    public bool Says(string text) => body.Contains(text, StringComparison.OrdinalIgnoreCase);
}
