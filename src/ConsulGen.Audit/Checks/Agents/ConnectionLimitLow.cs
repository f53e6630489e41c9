namespace ConsulGen.Audit;

/// <remarks>github.com/hashicorp/consul issues 7284 and 11030.</remarks>
internal sealed class ConnectionLimitLow : AuditCheck
{
    private const string Key = "limits.http_max_conns_per_client";
    private const int DefaultLimit = 200;

    internal override void Check(ObservedDatacenter datacenter, CheckRun run)
    {
        foreach (var (agent, settings) in run.ReadEach(a => a.Settings))
        {
            if (!int.TryParse(settings[Key], CultureInfo.InvariantCulture, out var limit))
                continue;
            if (limit is > 0 and < DefaultLimit)
                run.Report(
                    $"The API accepts only {limit} connections from one address. Each watch of a service needs one.",
                    $"Set `{Key}` to {DefaultLimit} or more.",
                    agent
                );
        }
    }
}
