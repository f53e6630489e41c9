namespace ConsulGen.Tests.Linting;

/// <summary>What Consul 2.0.4 and 2.1.0 require and allow in the mesh.</summary>
public sealed class MeshReleaseTests
{
    private const string Rule = "proxy-needs-mesh-write";
    private const string Tracing = "config: { envoy_tracing_json: '{}' }";
    private const string Upstream =
        "upstreams: [{ destination_name: web, local_bind_port: 9000, config: { Envoy_Cluster_JSON: '{}' } }]";

    [Theory]
    [InlineData("2.0.4", "true", Tracing, true)]
    [InlineData("2.0.4", "true", Upstream, true)]
    [InlineData("2.0.4", "true", "config: { protocol: http }", false)]
    [InlineData("2.0.3", "true", Tracing, false)]
    [InlineData("2.0.4", "{ default_policy: allow }", Tracing, false)]
    [InlineData("2.0.4", "{ issue_tokens: false }", Tracing, false)]
    [InlineData("2.0.4", "{ grant_mesh_write: true }", Upstream, false)]
    [InlineData("2.0.4", "{ grant_mesh_write: true, tokens: { default: { secret: own } } }", Tracing, true)]
    public void raw_json_needs_mesh_write(string version, string acl, string proxy, bool isReported) =>
        Assert.Equal(isReported, CompileProxy(version, acl, proxy).Findings.Any(f => f.Rule == Rule));

    /// <summary>The right can be granted before the upgrade.</summary>
    [Theory]
    [InlineData("{ grant_mesh_write: true }", "dc1.web1.agent")]
    [InlineData("true", "")]
    public void only_the_token_of_such_a_proxy_gets_the_right_and_only_on_request(string acl, string expected)
    {
        var topology = CompileProxy("2.0.3", acl, Tracing).Topology;
        var objects = Assert.Single(topology.RequiredSecrets.Acl);
        var resolver = new TokenResolver(objects, topology);

        var writers = objects.Tokens.Where(t => resolver.Resolve(t).GetAccess(new AclResource("mesh")) == Access.Write);

        Assert.Equal(expected, string.Join(' ', writers.Select(token => token.Name)));
    }

    [Theory]
    [InlineData("2.1.0", "grpc", false)]
    [InlineData("2.1.0", "http2", false)]
    [InlineData("2.1.0", "udp", true)]
    [InlineData("2.0.4", "grpc", true)]
    public void an_api_gateway_listens_for_grpc_since_2_1(string version, string protocol, bool hasErrors)
    {
        var inventory = $$"""
            consul: { version: {{version}} }
            config_entries:
              - { kind: api-gateway, name: in, listeners: [{ name: a, port: 81, protocol: {{protocol}} }] }
            datacenters: { dc1: { servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } } } }
            """;
        Assert.Equal(hasErrors, Inputs.Compile(inventory).HasErrors);
    }

    private static Compilation CompileProxy(string version, string acl, string proxy) =>
        Inputs.Compile(
            $$"""
            consul: { version: {{version}} }
            secrets: { own: { env: OWN } }
            acl: {{acl}}
            envoy: true
            datacenters:
              dc1:
                servers: { hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }
                clients:
                  services: { web: { port: 80, connect: { sidecar_service: {} } } }
                  hosts:
                    web1:
                      address: 10.0.1.1
                      services: { web: { connect: { sidecar_service: { proxy: { {{proxy}} } } } } }
                    web2: { address: 10.0.1.2 }
            """
        );
}
