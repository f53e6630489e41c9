using ConsulGen.Core.Bundles;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;

namespace ConsulGen.Import;

/// <summary>
/// The directives that ConsulGen sets itself in an agent's unit or supervisor program. They are read from the files
/// of sample agents, so they follow the templates.
/// </summary>
internal sealed class GeneratedUnit
{
    /// <summary>The name of the samples' units, which stands for the name of the imported one.</summary>
    private const string SampleName = "sample-unit";

    /// <summary>
    /// A plain agent is what a takeover installs. The server has each setting that adds a directive to its unit.
    /// </summary>
    private static readonly string Samples = $$"""
        consul: { version: {{ConsulVersion.Recommended}}, unit: {{SampleName}} }
        datacenters:
          dc1:
            servers:
              agent: { pid_file: /run/consul/consul.pid, ports: { dns: 53, http: 8000 } }
              hosts: { full: { address: 10.0.0.1 } }
            clients:
              hosts:
                plain: { address: 10.0.0.2, consul: { sandbox: false } }
                supervised: { address: 10.0.0.3, consul: { service_manager: supervisor } }
        """;

    private static readonly Lazy<Dictionary<string, ILookup<string, string>>> SampleDirectives = new(RenderSamples);

    private readonly ILookup<string, string> _plain;
    private readonly ILookup<string, string> _full;

    private GeneratedUnit(string plain, string full)
    {
        _plain = SampleDirectives.Value[plain];
        _full = SampleDirectives.Value[full];
    }

    /// <summary>The section <c>[Service]</c> of a systemd unit.</summary>
    public static GeneratedUnit Systemd => new("plain", "full");

    public static GeneratedUnit Supervisor => new("supervised", "supervised");

    /// <summary>The directives that each taken-over agent gets, in ordinal order.</summary>
    public IEnumerable<string> Keys => _plain.Select(directive => directive.Key).Order(StringComparer.Ordinal);

    /// <summary>Whether ConsulGen writes this line anyway. A time without a unit is in seconds.</summary>
    /// <param name="unit">The name of the imported unit or program.</param>
    public bool IsDefault(string key, string value, string unit) =>
        !IsDerived(key)
        && _plain[key]
            .Select(sample => sample.Replace(SampleName, unit, StringComparison.Ordinal))
            .Any(generated => generated == value || generated == value + "s");

    /// <summary>Whether the directive depends on the agent's other settings, or belongs to the sandbox.</summary>
    public bool IsDerived(string key) => !_plain[key].SequenceEqual(_full[key]);

    /// <summary>The values of each directive, by the name of the sample.</summary>
    private static Dictionary<string, ILookup<string, string>> RenderSamples()
    {
        var input = InventoryFiles.FromText("samples.yml", Samples);
        var topology = ((CompiledInventory)InventoryCompiler.Compile(input, new() { Lint = false })).Topology;
        var samples = new Dictionary<string, ILookup<string, string>>();
        foreach (var agent in topology.Agents)
        {
            var unit = new HostPart(agent, topology).Placed.Single(file => file.Directives is not null);
            samples[agent.Name] = IniFile
                .Parse(unit.Content.Text)
                .Directives.Where(line => line.Section is not ("Unit" or "Install") && !StartGuards.IsGuard(line))
                .Select(line => line.Setting!.Value)
                .ToLookup(setting => setting.Key, setting => setting.Value);
        }

        return samples;
    }
}
