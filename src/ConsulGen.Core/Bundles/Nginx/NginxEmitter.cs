using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>
/// Writes the configuration of an nginx that forwards ports of agents (stream). Upstreams are addresses, because nginx
/// resolves names only once, and doesn't start if it can't.
/// </summary>
internal sealed partial class NginxEmitter : ILoadBalancerEmitter
{
    public const string SysctlFile = "/etc/sysctl.d/60-consul-nginx.conf";

    /// <summary>The key below <c>upstream</c> for parameters of each server.</summary>
    private const string ServerKey = "server";

    public BalancerSoftware Software => BalancerSoftware.Nginx;

    public IEnumerable<HostFile> Emit(ImmutableArray<LoadBalancer> balancers, TemplateSet templates)
    {
        // Skip listeners without a backend, because nginx rejects an empty upstream. The rule listener-without-backend
        // reports them.
        var listeners = ListenerModel.FromLoadBalancers(balancers).FindAll(l => l.Backends.Any());
        var model = new NginxModel(listeners, balancers.Length > 1);
        var streams = Block().Replace(Render("nginx.conf"), b => Override(b, listeners));
        return
        [
            new($"{Software.ConfigDirectory}/stream.d/consul.conf", streams) { Effect = FileEffect.Reload },
            new(IncludeFile(balancers[0]), Render("nginx-include.conf")) { Effect = FileEffect.Reload },
            new(SysctlFile, Render("nginx-sysctl.conf")) { ExtraUnit = ExtraUnit.Sysctl },
        ];

        string Render(string name) => templates.Render(name, Escapes.Word, model);
    }

    /// <summary>
    /// The path of the file that includes the stream configuration. It is in the directory for modules, because
    /// nginx.conf includes conf.d only within <c>http</c>. Its name sorts after the files that load modules.
    /// </summary>
    public static string IncludeFile(Host host) =>
        host.IsRedHat
            ? "/usr/share/nginx/modules/zz-consul-stream.conf"
            : "/etc/nginx/modules-enabled/90-consul-stream.conf";

    /// <summary>Applies the inventory's directives to a listener's upstream, or to a server that uses it.</summary>
    private static string Override(Match block, List<ListenerModel> listeners)
    {
        var isUpstream = block.Groups["upstream"].Success;
        var name = (isUpstream ? block : ProxyPass().Match(block.Value)).Groups["upstream"].Value;
        if (listeners.Find(l => name == l.Name || name == l.Name + "_udp")?.Overrides(isUpstream) is not { } overrides)
            return block.Value;
        var lines = block.Groups["lines"].Value.Split('\n').SkipLast(1).ToList();
        if (isUpstream && overrides.Find(ServerKey) is { } own)
        {
            var parameters = Nginx.RawWords(string.Join(' ', OverrideValues.Read(own)));
            lines = lines.ConvertAll(l => Server().Replace(l, s => $"{s.Groups[1]} {parameters}".TrimEnd() + ";"));
            overrides = overrides.Without(ServerKey);
        }

        Nginx.Override(lines, overrides, isUpstream);
        return block.Groups["head"].Value + string.Concat(lines.Select(line => line + "\n"));
    }

    [GeneratedRegex(
        @"^(?<head>[ \t]*(?:upstream +(?<upstream>\S+)|server) *\{.*\n)(?<lines>(?:(?![ \t]*\}).*\n)*)",
        RegexOptions.Multiline
    )]
    private static partial Regex Block();

    [GeneratedRegex(@"proxy_pass +(?<upstream>[^\s;]+)")]
    private static partial Regex ProxyPass();

    /// <summary>A server of an upstream, unless it is a backup.</summary>
    [GeneratedRegex(@"^(\s*server +[^\s;]+).*(?<! backup);$")]
    private static partial Regex Server();
}

/// <param name="IsShared">Whether several load balancers are on this machine.</param>
internal sealed record NginxModel(List<ListenerModel> Listeners, bool IsShared) : ITemplateModel;
