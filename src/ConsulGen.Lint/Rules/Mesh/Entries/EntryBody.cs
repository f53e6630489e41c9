using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Lint;

/// <summary>Checks a single entry, like <c>Validate</c> in agent/structs/config_entry*.go.</summary>
internal static class EntryBody
{
    /// <summary>
    /// Reports a mistake in a value of an entry. The message continues a sentence such as "the service-router".
    /// </summary>
    public delegate void ReportProblem(Value? place, string message, string help);

    public static void Check(EntryFields entry, ConsulVersion version, ReportProblem reportProblem)
    {
        switch (entry.Kind)
        {
            case "service-splitter":
                SplitterBody.Check(entry, reportProblem);
                break;
            case "service-router":
                RouterBody.Check(entry, version, reportProblem);
                break;
            case "service-resolver":
                new ResolverBody(version, reportProblem).Check(entry);
                break;
            case "proxy-defaults":
                new ProxyBody(reportProblem).Check(entry);
                break;
            case "service-defaults":
                new ProxyBody(reportProblem).Check(entry);
                DefaultsBody.Check(entry, version, reportProblem);
                break;
            case "service-intentions":
                new IntentionsBody(version, reportProblem).Check(entry);
                break;
            case "ingress-gateway":
                new GatewayBody(version, reportProblem).CheckIngress(entry);
                break;
            case "api-gateway":
                new GatewayBody(version, reportProblem).CheckApi(entry);
                break;
            case "mesh":
                TlsBody.Check(entry.In("tls").In("incoming"), reportProblem);
                TlsBody.Check(entry.In("tls").In("outgoing"), reportProblem);
                break;
            case "jwt-provider":
                JwtBody.Check(entry, reportProblem);
                break;
            case "exported-services":
                CheckExports(entry, reportProblem);
                break;
            case "http-route" or "tcp-route":
                new RouteBody(reportProblem).Check(entry);
                break;
            case "inline-certificate":
                CheckCertificate(entry, reportProblem);
                break;
            case "terminating-gateway":
                new GatewayBody(version, reportProblem).CheckTerminating(entry);
                break;
        }
    }

    /// <summary>Source: agent/structs/config_entry_exports.go.</summary>
    private static void CheckExports(EntryFields entry, ReportProblem reportProblem)
    {
        foreach (var service in entry.Items("services"))
        {
            if (!service.Has("consumers"))
                reportProblem(service.Map, "has a service without `consumers`", "Add `consumers: [{ peer: NAME }]`.");
            foreach (var consumer in service.Items("consumers").Where(c => c.Text("peer") == "*"))
                reportProblem(consumer["peer"], "exports a service to the peer `*`", "List each peer.");
        }
    }

    /// <summary>Source: agent/structs/config_entry_inline_certificate.go.</summary>
    private static void CheckCertificate(EntryFields entry, ReportProblem reportProblem)
    {
        foreach (var key in (ReadOnlySpan<string>)["certificate", "private_key"])
            if (
                entry[key] is ScalarValue { HasPlaceholders: false } pem
                && !pem.Text.Contains("-----BEGIN ", StringComparison.Ordinal)
            )
                reportProblem(
                    pem,
                    $"has a `{key}` that isn't in PEM format",
                    "Use the whole content of the PEM file, including its `-----BEGIN` line."
                );
    }

    public static bool IsValid(EntryFields entry, ConsulVersion version)
    {
        var isValid = true;
        Check(entry, version, (_, _, _) => isValid = false);
        return isValid;
    }
}
