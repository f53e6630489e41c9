namespace ConsulGen.Tests.Install;

/// <summary>What the files of a host require after a change of the inventory.</summary>
public class FileEffectTests
{
    [Theory]
    [InlineData("", "", FileEffect.None, "")]
    [InlineData("", "agent: { log_level: DEBUG }", FileEffect.Reload, "")]
    [InlineData("services: { web: { port: 80 } }", "", FileEffect.Reload, "")]
    [InlineData("", "consul: { config_format: json }", FileEffect.Reload, "")]
    [InlineData("", "systemd: { Service: { Nice: 1 } }", FileEffect.Restart, "")]
    [InlineData("consul: { version: 1.21.4 }", "consul: { version: 1.21.4, unit_dir: /etc/u }", FileEffect.Restart, "")]
    [InlineData("", "apps: { shop: { user: shop } }", FileEffect.None, "")]
    [InlineData("", "backup: {}", FileEffect.None, "consul-backup.timer")]
    [InlineData("dns_forward: dnsmasq", "dns_forward: unbound", FileEffect.None, "dnsmasq.service unbound.service")]
    [InlineData("", "files: { a: { dest: /etc/sysctl.d/a, text: a } }", FileEffect.None, "systemd-sysctl.service")]
    [InlineData("", "files: { a: { dest: /etc/dnsmasq.d/a, text: a } }", FileEffect.None, "dnsmasq.service")]
    [InlineData("", "files: { a: { dest: /etc/unbound/a, text: a } }", FileEffect.None, "unbound.service")]
    public void a_change_has_the_effect_of_its_files(string before, string after, FileEffect effect, string units)
    {
        var (old, next) = (ListFiles(before), ListFiles(after));
        var pairs = old
            .Keys.Union(next.Keys)
            .Select(path => (Old: old.GetValueOrDefault(path), New: next.GetValueOrDefault(path)))
            .ToList();

        Assert.Equal(effect, pairs.Max(p => HostFile.FindEffect(p.Old, p.New)));
        var restarted = pairs.Where(p => p.Old != p.New).Select(p => (p.New ?? p.Old)!.ExtraUnit?.Name);
        Assert.Equal(units, string.Join(' ', restarted.OfType<string>()));
    }

    private static Dictionary<string, HostFile> ListFiles(string keys)
    {
        const string Hosts = "datacenters: { dc1: { servers: { hosts: { s1: { address: 10.0.0.1 } } } } }";
        var topology = Inputs.Compile($"{keys}\n{Hosts}").Topology;
        return new HostPart(topology.Agents.Single(), topology).Placed.ToDictionary(f => f.Path);
    }
}
