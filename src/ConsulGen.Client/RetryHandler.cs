using System.Net;

namespace ConsulGen.Client;

/// <summary>Repeats a request that Consul or a proxy puts off. This client only reads, so that is safe.</summary>
internal sealed class RetryHandler(HttpMessageHandler inner, TimeProvider clock) : DelegatingHandler(inner)
{
    private static readonly int[] PausesInMilliseconds = [250, 500, 1000, 2000];

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request,
        CancellationToken cancellationToken
    )
    {
        foreach (var pause in PausesInMilliseconds)
        {
            var response = await base.SendAsync(request, cancellationToken);
            if (!IsPutOff(response))
                return response;
            response.Dispose();
            await Task.Delay(TimeSpan.FromMilliseconds(pause), clock, cancellationToken);
        }

        return await base.SendAsync(request, cancellationToken);
    }

    /// <summary>Autopilot gives its verdict with 429 if a server is unhealthy.</summary>
    private static bool IsPutOff(HttpResponseMessage response) =>
        response.StatusCode is HttpStatusCode.BadGateway or HttpStatusCode.ServiceUnavailable
        || (response.StatusCode == HttpStatusCode.TooManyRequests && !IsVerdict(response));

    private static bool IsVerdict(HttpResponseMessage response) =>
        response.RequestMessage!.RequestUri!.AbsolutePath.EndsWith("/autopilot/health", StringComparison.Ordinal);
}
