using System.Security.Cryptography;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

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
                new ProxyBody(version, reportProblem).Check(entry);
                break;
            case "service-defaults":
                new ProxyBody(version, reportProblem).Check(entry);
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
            if (!service.Has("name"))
                reportProblem(service.Map, "has a service without a name", "Set `name`.");
            foreach (var consumer in service.Items("consumers"))
            {
                foreach (var key in (ReadOnlySpan<string>)["peer", "partition"])
                    if (consumer.Text(key) == "*")
                        reportProblem(consumer[key], $"exports a service to the {key} `*`", $"List each {key}.");
                if (consumer.Count("peer", "partition", "sameness_group") > 1)
                    reportProblem(consumer.Map, "has a consumer with several targets", "Write one for each target.");
            }
        }
    }

    /// <summary>Source: agent/structs/config_entry_inline_certificate.go.</summary>
    private static void CheckCertificate(EntryFields entry, ReportProblem reportProblem)
    {
        foreach (var key in (ReadOnlySpan<string>)["certificate", "private_key"])
            if (entry[key] is null)
                reportProblem(entry.Map, $"has no `{key}`", "Set it to the content of the PEM file.");
            else if (entry[key] is ScalarValue { HasPlaceholders: false } pem && !PemEncoding.TryFind(pem.Text, out _))
                reportProblem(
                    pem,
                    $"has a `{key}` that isn't in PEM format",
                    "Use the whole content of the PEM file, including its `-----BEGIN` line."
                );
    }

    /// <summary>Checks numbers and durations.</summary>
    public static void CheckNotNegative(EntryFields fields, ReportProblem reportProblem, params string[] keys)
    {
        foreach (var key in keys.Where(key => fields.Text(key).StartsWith('-')))
            reportProblem(fields[key], $"has a negative `{key}`", "Use a positive value.");
    }

    /// <summary>Checks a key that has one of a few words, if it is set.</summary>
    public static void CheckWord(EntryFields fields, string key, ImmutableArray<string> values, ReportProblem report)
    {
        if (fields.Text(key) is { Length: > 0 } word && !values.Contains(word))
            report(
                fields[key],
                $"has the unknown value `{word.Truncate()}` in `{key}`",
                "Use " + string.Join(" or ", values) + "."
            );
    }

    /// <summary>Checks the labels of a host name. Consul accepts any characters in them.</summary>
    public static void CheckHostName(ScalarValue name, ReportProblem reportProblem)
    {
        if (name.Text.TrimEnd('.').Split('.').Any(label => label.Length is 0 or > 63))
            reportProblem(name, $"has the invalid host name `{name.Text.Truncate()}`", "Correct the name.");
    }

    public static bool IsValid(EntryFields entry, ConsulVersion version)
    {
        var isValid = true;
        Check(entry, version, (_, _, _) => isValid = false);
        return isValid;
    }
}
