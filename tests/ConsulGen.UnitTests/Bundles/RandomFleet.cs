namespace ConsulGen.Tests.Bundles;

/// <summary>
/// A fleet with two datacenters, whose clients take a few traits and differ in their variables. So many hosts have
/// nearly the same files, which is where a cache with an incomplete key goes wrong.
/// </summary>
internal sealed class RandomFleet
{
    private const int Hosts = 8;

    /// <summary>Each is valid beside most others.</summary>
    private static readonly string[] Traits =
    [
        "services: { web: { port: '${vars.port}', tags: ['${vars.word}'] } }",
        "services: { other: { managed: '${vars.flag}', port: 8545 } }",
        "services: { secret: { port: 81, token: { secret: agent_token } } }",
        "envoy: true, services: { mesh: { port: 82, connect: { sidecar_service: { port: '${vars.proxy}' } } } }",
        "envoy: true, services: { edge: { kind: mesh-gateway, port: 8443, address: '${address}' } }",
        "agent: { enable_local_script_checks: true },"
            + " services: { probe: { checks: [{ args: ['/${vars.top}/probe'], interval: 9s }] } }",
        "agent: { node_meta: { word: '${vars.word}' } }",
        "agent: { node_name: '${vars.word}-${node_name}' }",
        "agent: { data_dir: '/${vars.top}/consul' }",
        "agent: { log_file: '/var/log/${vars.word}/consul.log' }",
        "agent: { ports: { dns: '${vars.dns}' } }",
        "agent: { addresses: { https: '127.0.0.1 ${address}' } }",
        "agent: { addresses: { http: 'unix:///run/consul/${vars.word}.sock' } }",
        "agent: { leave_on_terminate: '${vars.flag}' }",
        "consul: { user: '${vars.word}' }",
        "consul: { config_dir: '/etc/consul-${vars.word}.d' }",
        "consul: { sandbox: '${vars.flag}' }",
        "consul: { service_manager: supervisor }",
        "environment: { TMPDIR: '/${vars.top}/temporary' }",
        "systemd: { Service: { UMask: '${vars.mask}' } }",
        "systemd: { Service: { ReadWritePaths: '/${vars.top}/more', ExecStartPost: '/bin/echo ${node_name}' } }",
        "firewall: { tool: '${vars.tool}' }",
        "firewall: { allow: { serf_lan: '${vars.caller}' } }",
        "files: { motd: { dest: /etc/motd, text: '{{ vars.word }}' } }",
        "apps: { a: { user: a, files: { a.conf: { text: '{{ node_name }} ${vars.word}' } } } }",
        "apps: { patroni: { scope: '${vars.word}' } }",
        "dns_forward: dnsmasq",
        "rejoin: true",
        "os_family: redhat",
        "uses: { services: ['${vars.word}'] }",
    ];

    private static readonly (string Name, string[] Values)[] Variables =
    [
        ("word", ["red", "blue"]),
        ("flag", ["true", "false"]),
        ("port", ["3001", "3002"]),
        ("proxy", ["21001", "21002"]),
        ("dns", ["53", "8600"]),
        ("top", ["srv", "home"]),
        ("mask", ["0027", "27"]),
        ("tool", ["nftables", "ufw", "firewalld"]),
        ("caller", ["10.8.0.1", "10.8.0.2"]),
    ];

    /// <summary>An own template is the built-in one with one of these comments.</summary>
    private static readonly string[] Comments = ["ours", "{{ node_name }}", "{{ vars.word }}", "{{ address }}"];

    private static readonly string[] Templates = ["consul.service", "nftables.nft", "nftables.service", "setup.sh"];

    private readonly Random _random;
    private readonly string[] _traits;
    private readonly string[] _variables;
    private readonly string? _template;
    private readonly bool _hasPool;
    private string _comment;
    private int _servers = 3;

    public RandomFleet(int seed)
    {
        _random = new Random(seed);
        // Few seeds reach each trait.
        _traits = [.. Enumerable.Range(0, 2).Select(i => Traits[((2 * seed) + i) % Traits.Length]), Pick(Traits)];
        _variables = [.. Enumerable.Range(0, Hosts).Select(_ => ChooseVariables())];
        _template = seed % 2 == 0 ? Pick(Templates) : null;
        _comment = Pick(Comments);
        _hasPool = seed % 3 == 0;
    }

    /// <summary>Gives some hosts other variables, and maybe changes the servers or the template.</summary>
    public void Change()
    {
        for (var i = 0; i < 3; i++)
            _variables[_random.Next(Hosts)] = ChooseVariables();
        _servers = Pick([3, 3, 3, 5]);
        _comment = Pick([_comment, _comment, Pick(Comments)]);
    }

    public CompiledInventory Compile()
    {
        var own = _template is null ? "" : $"{TemplateSet.BuiltInText(_template)}# {_comment}\n";
        FileReader read = (path, _) => new FileResult(new SourceText(path, own));
        return (CompiledInventory)Inputs.CompileFiles([new SourceText("fleet.yml", ToString())], "fleet", read: read);
    }

    public override string ToString() =>
        $$"""
        consul: { version: 2.1.1 }
        gossip: true
        tls: { https: true }
        acl: true
        agent: { primary_datacenter: dc1 }
        firewall: nftables
        vars: { word: green }
        templates: { {{(_template is null ? "" : $"{_template}: own.liquid")}} }
        traits:
        {{string.Join('\n', _traits.Select((trait, i) => $"  t{i}: {{ {trait} }}"))}}
        datacenters:
        {{FormatDatacenter(1)}}
        {{FormatDatacenter(2)}}
        """;

    private string FormatDatacenter(int number)
    {
        var hosts =
            from i in Enumerable.Range((number - 1) * Hosts / 2, Hosts / 2)
            select $"c{i}: {{ address: 10.{number}.1.{i + 1}, vars: {{ {_variables[i]} }} }}";
        var pool = _hasPool && number == 1 ? "workers: { pool: { secrets_command: [fetch] } }" : "";
        return $$"""
              dc{{number}}:
                networks: [10.{{number}}.0.0/16]
                servers: { hosts: { "s{{number}}[1:{{_servers}}]": { address: "10.{{number}}.0.[1:{{_servers}}]" } } }
                clients:
                  groups:
                    fixed: { traits: [t0, t1, t2], hosts: { {{string.Join(", ", hosts)}} } }
                    {{pool}}
            """;
    }

    private string ChooseVariables() => string.Join(", ", Variables.Select(one => $"{one.Name}: {Pick(one.Values)}"));

    private T Pick<T>(T[] items) => items[_random.Next(items.Length)];
}
