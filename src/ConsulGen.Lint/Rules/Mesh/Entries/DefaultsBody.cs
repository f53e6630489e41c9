using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Lint;

internal static class DefaultsBody
{
    public static void Check(EntryFields entry, ConsulVersion version, EntryBody.ReportProblem reportProblem)
    {
        if (entry.Text("name") == "*" && version.Has(Feature.DefaultsForOneService))
            reportProblem(
                entry["name"],
                "has the name `*`",
                "Use the name of one service. For all services, use `proxy-defaults`."
            );
        var protocol = entry.Text("protocol").ToLowerInvariant();
        var isKnownProtocol = protocol is "" or "grpc" or "http" or "http2" or "tcp";
        if (!isKnownProtocol && version.Has(Feature.ServiceProtocolsChecked))
            reportProblem(
                entry["protocol"],
                $"has the unknown protocol `{protocol.Truncate()}`",
                "Use one of grpc, http, http2, tcp."
            );
        CheckDestination(entry, reportProblem);
        CheckUpstreams(entry, reportProblem);
    }

    private static void CheckDestination(EntryFields entry, EntryBody.ReportProblem reportProblem)
    {
        if (entry["destination"] is not MapValue place)
            return;
        var destination = entry.In("destination");
        if (!destination.Has("addresses"))
            reportProblem(place, "has a destination without addresses", "Add an address.");
        foreach (var address in destination.Scalars("addresses"))
            if (address.Text.Contains('*', StringComparison.Ordinal))
                reportProblem(address, "has a destination with a wildcard", "List each host name or IP address.");
            else
                EntryBody.CheckHostName(address, reportProblem);
        var repeated = destination.Scalars("addresses").GroupBy(a => a.Text).SelectMany(equal => equal.Skip(1));
        foreach (var address in repeated)
            reportProblem(address, "has the same destination twice", "Remove one of them.");
        if (entry.Has("upstream_config"))
            reportProblem(place, "has both `destination` and `upstream_config`", "Remove `upstream_config`.");
        if (destination["port"] is not ScalarValue { HasPlaceholders: true } && !IsPort(destination.Text("port")))
            reportProblem(destination["port"] ?? place, "has a destination without a port", "Set `port`.");
    }

    private static void CheckUpstreams(EntryFields entry, EntryBody.ReportProblem reportProblem)
    {
        var upstreams = entry.In("upstream_config");
        if (upstreams.In("defaults").Has("name"))
            reportProblem(
                upstreams.In("defaults")["name"],
                "has a `name` in `upstream_config.defaults`",
                "Remove it. Settings for one upstream belong in `overrides`."
            );
        foreach (var upstream in upstreams.Items("overrides"))
            if (upstream.Text("name") == "*")
                reportProblem(upstream["name"], "has an upstream override for `*`", "Move it to `defaults`.");
            else if (!upstream.Has("name"))
                reportProblem(upstream.Map, "has an upstream override without a name", "Set `name` to the service.");
    }

    private static bool IsPort(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port is > 0 and <= 65535;
}
