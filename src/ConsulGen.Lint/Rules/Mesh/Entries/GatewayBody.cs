using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Lint;

internal sealed partial class GatewayBody(ConsulVersion version, EntryBody.ReportProblem reportProblem)
{
    private static readonly ImmutableArray<string> Protocols = ["tcp", "http", "http2", "grpc"];

    public void CheckIngress(EntryFields entry)
    {
        TlsBody.Check(entry.In("tls"), reportProblem);
        var hasSdsCluster = CheckSds(entry, isInherited: false);
        var ports = new HashSet<string>();
        foreach (var listener in entry.Items("listeners"))
        {
            TlsBody.Check(listener.In("tls"), reportProblem);
            var listenerHasCluster = CheckSds(listener, hasSdsCluster);
            var sds = listener.In("tls").In("sds");
            var inheritsCertificate = !sds.Has("cluster_name") && entry.In("tls").In("sds").Has("cert_resource");
            if (listenerHasCluster && !sds.Has("cert_resource") && !inheritsCertificate)
                reportProblem(listener.Map, "has a `cluster_name`, but no `cert_resource`", "Set `cert_resource`.");
            if (!ports.Add(listener.Text("port")))
                reportProblem(
                    listener["port"] ?? listener.Map,
                    "has two listeners with the same port",
                    "Use another port for one of them."
                );
            var protocol = listener.Text("protocol");
            if (version.Has(Feature.EntriesNormalized))
                protocol = protocol.Length > 0 ? protocol.ToLowerInvariant() : "tcp";
            if (!Protocols.Contains(protocol))
                reportProblem(
                    listener["protocol"] ?? listener.Map,
                    $"has a listener with the unknown protocol `{protocol.Truncate()}`",
                    $"Use one of {string.Join(", ", Protocols)}."
                );
            CheckServices(listener, protocol);
            foreach (var service in listener.Items("services"))
            {
                CheckSds(service, listenerHasCluster);
                CheckRequests(service, protocol, entry.In("tls").Has("enabled"));
            }
        }
    }

    public void CheckApi(EntryFields entry)
    {
        if (version.Has(Feature.ApiGatewaysNeedListener) && !entry.Has("listeners"))
            reportProblem(entry.Map, "has no listeners", "Add `listeners` with `name`, `port` and `protocol`.");
        var names = new HashSet<string>();
        var firstOnPort = new Dictionary<string, (string Protocol, string Hostname)>();
        foreach (var listener in entry.Items("listeners"))
        {
            if (!ListenerName().IsMatch(listener.Text("name")))
                reportProblem(
                    listener["name"] ?? listener.Map,
                    "has a listener without a valid name",
                    "Use lower-case letters, digits and hyphens, such as `name: http`."
                );
            else if (!names.Add(listener.Text("name")))
                reportProblem(
                    listener["name"],
                    $"has two listeners with the name `{listener.Text("name").Truncate()}`",
                    "Rename one of them."
                );
            CheckApiProtocol(listener);
            var settings = (listener.Text("protocol").ToLowerInvariant(), listener.Text("hostname"));
            var port = listener.Text("port");
            if (!listener.Has("port"))
                reportProblem(listener.Map, "has a listener without a port", "Set `port`.");
            else if (!firstOnPort.TryAdd(port, settings) && firstOnPort[port] != settings)
                reportProblem(
                    listener["port"],
                    "has two listeners on one port with different host names or protocols",
                    "Use one listener without `hostname`, and set `hostnames` in the routes."
                );
            foreach (var certificate in listener.In("tls").Items("certificates"))
                if (certificate.Text("kind") is not ("" or "inline-certificate" or "file-system-certificate"))
                    reportProblem(
                        certificate["kind"],
                        "refers to a certificate of an unknown kind",
                        "Use inline-certificate or file-system-certificate."
                    );
        }
    }

    private void CheckApiProtocol(EntryFields listener)
    {
        var protocol = listener.Text("protocol").ToLowerInvariant();
        var known = AllowedValues.ApiGatewayProtocols.KnownTo(version).ToList();
        var next = AllowedValues.ApiGatewayProtocols.NextWith(protocol, version);
        if (!known.Contains(protocol))
            reportProblem(
                listener["protocol"] ?? listener.Map,
                "has a listener without a supported `protocol`",
                $"Use one of {string.Join(", ", known)}.{(next is null ? "" : $" Consul {next} adds {protocol}.")}"
            );
        else if (listener.Text("protocol") == "tcp" && listener.Has("hostname"))
            reportProblem(listener["hostname"], "has a tcp listener with a `hostname`", "Remove `hostname`.");
    }

    private void CheckRequests(EntryFields service, string protocol, bool usesTls)
    {
        static bool StartsWithWildcard(string name) => name.Split('.')[0] == "*";
        foreach (var host in service.Scalars("hosts"))
            if (host.Text == "*" && usesTls)
                reportProblem(host, "has the host `*`, which TLS doesn't allow", "List the host names.");
            else if (!StartsWithWildcard(host.Text) && host.Text.Contains('*', StringComparison.Ordinal))
                reportProblem(
                    host,
                    $"has the host `{host.Text.Truncate()}`, but `*` must be the first label",
                    "Write a host such as `*.example.com`. Consul adds the listener's port itself."
                );
            else
                EntryBody.CheckHostName(host, reportProblem);
        foreach (var key in (ReadOnlySpan<string>)["request_headers", "response_headers"])
            if (protocol == "tcp" && service.In(key).Count("add", "set", "remove") > 0)
                reportProblem(service[key], $"has a tcp listener with `{key}`", "Remove it, or set `protocol: http`.");
        if (service.In("tls").In("sds").Has("cert_resource") && !service.Has("hosts"))
            reportProblem(service["tls"], "has a service with its own certificate, but no `hosts`", "Set `hosts`.");
    }

    public void CheckTerminating(EntryFields entry)
    {
        var services = entry.Items("services").ToList();
        CheckRepeatedServices(services);
        foreach (var service in services)
        {
            CheckName(service);
            if (service.Count("cert_file", "key_file") > 0 && service.Count("ca_file", "cert_file", "key_file") < 3)
                reportProblem(
                    service.Map,
                    "has a service with only some of its TLS files",
                    "Set `ca_file`, `cert_file` and `key_file`, or only `ca_file`."
                );
        }
    }

    private void CheckServices(EntryFields listener, string protocol)
    {
        var services = listener.Items("services").ToList();
        if (services.Count == 0 && listener["services"] is null or ListValue { Items.IsEmpty: true })
            reportProblem(
                listener.Map,
                "has a listener without services",
                "Add `services` to the listener, such as `services: [{ name: web }]`."
            );
        var allowsSeveral = protocol == "http" || (protocol != "tcp" && version.Has(Feature.IngressSharesHttp2));
        if (services.Count > 1 && !allowsSeveral)
            reportProblem(
                listener["services"],
                $"has a {protocol} listener with two services",
                "Use a separate port for each service, or set `protocol: http`."
            );
        if (version.Has(Feature.IngressServiceOnce))
            CheckRepeatedServices(services);
        var hosts = new HashSet<string>();
        foreach (var service in services)
        {
            CheckName(service);
            if (protocol == "tcp" && service.Text("name") == "*")
                reportProblem(
                    service["name"],
                    "has a tcp listener for the wildcard service `*`",
                    "Replace `*` with the name of one service, or set `protocol: http`."
                );
            if (!service.Has("hosts"))
                continue;
            if (protocol == "tcp")
                reportProblem(
                    service["hosts"],
                    "has a tcp listener with `hosts`",
                    "Remove `hosts`, or set `protocol: http`."
                );
            if (service.Text("name") == "*")
                reportProblem(
                    service["hosts"],
                    "sets `hosts` for the wildcard service `*`",
                    "Remove `hosts`, or replace `*` with the name of one service."
                );
            foreach (var host in service["hosts"].ListItems<ScalarValue>())
                if (!hosts.Add(host.Text))
                    reportProblem(
                        host,
                        $"has the host `{host.Text.Truncate()}` twice in one listener",
                        "Remove one of them."
                    );
        }
    }

    private void CheckName(EntryFields service)
    {
        if (!service.Has("name"))
            reportProblem(service.Map, "has a service without a name", "Set `name`.");
    }

    private void CheckRepeatedServices(List<EntryFields> services)
    {
        var named = services.Where(service => service.Has("name") && service["name"] is not SecretValue);
        var byName = named.GroupBy(service => $"{service.Text("namespace")}/{service.Text("name")}");
        foreach (var repeated in byName.SelectMany(namesakes => namesakes.Skip(1)))
            reportProblem(
                repeated["name"],
                $"lists the service `{repeated.Text("name").Truncate()}` twice",
                "Remove one of them."
            );
    }

    [GeneratedRegex(@"^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*\z")]
    private static partial Regex ListenerName();

    /// <summary>
    /// Checks the settings for Envoy's secret discovery service (SDS). Returns whether this level has a
    /// <c>cluster_name</c>, of its own or inherited from the gateway or the listener.
    /// </summary>
    private bool CheckSds(EntryFields parent, bool isInherited)
    {
        var sds = parent.In("tls").In("sds");
        var hasCluster = isInherited || sds.Has("cluster_name");
        if (sds.Has("cert_resource") && !hasCluster)
            reportProblem(sds["cert_resource"], "has a `cert_resource`, but no `cluster_name`", "Set `cluster_name`.");
        return hasCluster;
    }
}
