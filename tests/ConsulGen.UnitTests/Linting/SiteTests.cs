namespace ConsulGen.Tests.Linting;

/// <summary>The findings about a <c>site</c>, and about <c>nginx</c> where someone wanted a site.</summary>
public sealed class SiteTests
{
    private const string Named = "site: { server_name: c.example.org }";
    private const string Tls = "ssl_certificate: /c.pem, ssl_certificate_key: /c.key";

    [Theory]
    [InlineData("{}", "invalid-site", "has no name")]
    [InlineData("{ server_name: _ }", "invalid-site", "has no name")]
    [InlineData("{ server_name: '*.example.org' }", "invalid-site", "is not a DNS name")]
    [InlineData("{ server_name: 'a; return 200' }", "invalid-site", "is not a DNS name")]
    [InlineData("{ server_name: a, listen: 443 http2 }", "invalid-site", "`http2`")]
    [InlineData("{ server_name: a, listen: '[::]:80' }", "invalid-site", "An address in `listen`")]
    [InlineData("{ server_name: a, listen: 65536 }", "invalid-site", "no valid port")]
    [InlineData("{ server_name: a, listen: 443 ssl }", "invalid-site", "has no certificate")]
    [InlineData("{ server_name: a, ssl_certificate: /c.pem }", "invalid-site", "needs both")]
    [InlineData("{ server_name: a, allow: [] }", "invalid-site", "everyone or nobody")]
    [InlineData("{ server_name: a, allow: all }", "invalid-address", "`site.allow`")]
    [InlineData("{ server_name: a, deny_paths: / }", "invalid-site", "`deny_paths`")]
    [InlineData("{ server_name: a, deny_paths: [/v1/*] }", "invalid-site", "`deny_paths`")]
    [InlineData("{ server_name: a, deny_paths: [/v1/kv/../agent] }", "invalid-site", "`deny_paths`")]
    [InlineData("{ server_name: a, include: snippets/a.conf }", "invalid-path", "`site.include`")]
    [InlineData("{ server_name: a, include: '/a; deny all' }", "invalid-path", "`site.include`")]
    [InlineData("{ server_name: a, listen: 8500 }", "port-collision", "by the site and by `ports.http`")]
    public void a_wrong_option_is_reported(string site, string rule, string text) =>
        AssertOnly(rule, text, Lint("acl: true", $"site: {site}"));

    [Theory]
    [InlineData("", Named, "site-unprotected", "no password and no `allow`")]
    [InlineData("", "site: { server_name: a, allow: [0.0.0.0/0] }", "site-unprotected", "no password")]
    [InlineData("acl: { default_policy: allow }", Named, "site-unprotected", "ACLs don't deny")]
    [InlineData(
        "acl: true\nsecrets: { reader: { env: READER } }",
        Named + ", agent: { acl: { tokens: { default: { secret: reader } } } }",
        "site-shares-rights",
        "the default token"
    )]
    [InlineData(
        "acl: true\ntls: { https: true }\nlint: { ignore: { api-unencrypted: a test } }",
        Named + ", agent: { tls: { https: { verify_incoming: true } } }",
        "site-shares-rights",
        "without the client certificate"
    )]
    [InlineData(
        "acl: true",
        Named + ", agent: { http_config: { allow_write_http_from: [127.0.0.0/8] } }",
        "site-shares-rights",
        "sees only the address of nginx"
    )]
    [InlineData(
        "",
        "site: { server_name: a, allow: 10.9.0.1 }, "
            + "agent: { enable_script_checks: true, http_config: { allow_write_http_from: [127.0.0.0/8] } }",
        "remote-script-checks",
        "reach the site"
    )]
    [InlineData(
        "acl: true\nlint: { severity: { connection-limit-behind-proxy: warning } }",
        Named + ", agent: { limits: null }",
        "connection-limit-behind-proxy",
        "only 200"
    )]
    [InlineData(
        "acl: true\ntls: { https: true }\nlint: { ignore: { api-unencrypted: a test } }",
        "site: { server_name: a, allow: 10.9.0.1 }, "
            + "agent: { ports: { http: -1 }, tls: { https: { verify_incoming: true } } }",
        "site-unusable",
        "require a client certificate"
    )]
    [InlineData(
        "acl: true",
        Named + ", agent: { addresses: { http: 'unix:///run/consul/http.sock' } }",
        "site-unusable",
        "Unix socket"
    )]
    [InlineData(
        "acl: true\nfirewall: nftables",
        "site: { server_name: a, listen: 8500 }, "
            + "agent: { addresses: { http: 'unix:///run/consul/http.sock' }, unix_sockets: { mode: '0666' } }",
        "site-unusable",
        "would block port 8500"
    )]
    public void rules_treat_the_api_behind_a_site_as_open(string top, string servers, string rule, string text) =>
        AssertOnly(rule, text, Lint(top, servers));

    [Theory]
    [InlineData("acl: true", Named)]
    [InlineData("", "site: { server_name: a, allow: 10.9.0.0/16 }")]
    [InlineData("", $"site: {{ server_name: a, auth_basic_user_file: /etc/nginx/users, {Tls} }}")]
    [InlineData("acl: true\nfirewall: nftables\nui: true", $"site: {{ listen: 443 ssl default_server, {Tls} }}")]
    public void one_protection_is_enough(string top, string servers) => Assert.Empty(Lint(top, servers));

    [Theory]
    [InlineData(
        $"site: {{ server_name: a, {Tls} }}, listeners: {{ servers: [http] }}, agent: {{ ports: {{ http: 80 }} }}",
        "port-collision",
        "the site's redirect"
    )]
    [InlineData(
        "listeners: { servers: [http, dns] }, nginx: { listen: '8500', dns: { listen: '8500' } }",
        "port-collision",
        "Port 8500 is used twice"
    )]
    [InlineData("listeners: { servers: [http] }, nginx: { server_name: a }", "nginx-version-required", "1.25.5")]
    [InlineData("listeners: { servers: [http] }, nginx: { listen: 80 http2 }", "nginx-refuses-directive", "`http2`")]
    [InlineData(
        "listeners: { servers: [http] }, nginx: { upstream: { server: max_fail=3 } }",
        "nginx-refuses-directive",
        "Did you mean `max_fails`?"
    )]
    public void a_mistake_on_a_load_balancer_is_reported(string balancers, string rule, string text) =>
        AssertOnly(rule, text, Lint("acl: true", "agent: { client_addr: 0.0.0.0 }", balancers));

    [Fact]
    public void the_sites_of_a_machine_need_their_own_names()
    {
        var balancers = $"{Named}, listeners: {{ servers: [http] }}, agent: {{ ports: {{ http: 9500 }} }}";
        var findings = Lint("acl: true", $"{Named}, agent: {{ client_addr: 0.0.0.0 }}", balancers, address: "10.0.0.1");
        AssertOnly("site-unusable", "the same name c.example.org", findings);
    }

    [Fact]
    public void nginx_without_a_load_balancer_points_to_site() =>
        AssertOnly("unused-setting", "set `site`", Lint("nginx: { server_name: c.example.org }", "zone: null"));

    private static void AssertOnly(string rule, string text, List<Finding> findings)
    {
        Assert.Equal([rule], findings.Select(finding => finding.Rule));
        Assert.Contains(text, $"{findings[0].Message} {findings[0].Help}", StringComparison.Ordinal);
    }

    /// <summary>The warnings and errors, with these keys at the top, on the servers and on a load balancer.</summary>
    private static List<Finding> Lint(string top, string servers, string balancers = "", string address = "10.0.2.1")
    {
        var inventory = $$"""
            consul: { version: {{ConsulVersion.Recommended}} }
            agent: { limits: { http_max_conns_per_client: 1000 } }
            {{top}}
            datacenters:
              dc1:
                servers: { {{servers}}, hosts: { "s[1:3]": { address: "10.0.0.[1:3]" } } }

            """;
        if (balancers != "")
            inventory += $"    load_balancers: {{ {balancers}, hosts: {{ lb1: {{ address: {address} }} }} }}\n";
        return [.. Inputs.Findings(inventory).Where(finding => finding.Severity > Severity.Info)];
    }
}
