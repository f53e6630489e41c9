namespace ConsulGen.Tests.Commands;

public sealed class SecretsCertificateTests : SecretsFixture
{
    [Fact]
    public void a_certificate_is_renewed_before_it_expires_and_keeps_its_key()
    {
        Succeed(Secured, "--new-cluster");
        var files = Files();
        Now += TimeSpan.FromDays(334);
        Assert.Equal("", Succeed(Secured).Out);
        Assert.Equal("renewed     certificate of server1, web1, web2\n", Succeed(Secured, "--renew-before", "5w").Out);
        Assert.Equal(
            ["hosts/dc1/server1.pem", "hosts/dc1/web1.pem", "hosts/dc1/web2.pem", "index.json"],
            ChangedSince(files)
        );

        Now += TimeSpan.FromDays(11 * 365);
        var late = Succeed(Secured).Out;
        Says("renewed     CA", late);
        Says("server1, web1, web2: it has expired", late);
        Succeed(Secured, "--check");
    }

    [Theory]
    [InlineData("10.0.1.[1:2]", "10.0.2.[1:2]")]
    [InlineData(" } }\n    clients: { hosts: {", ",")]
    public void a_host_with_another_address_or_role_gets_another_certificate(string old, string replacement)
    {
        Succeed(Secured, "--new-cluster");
        var changed = Edit(Secured, old, replacement);
        Says("web1.pem must be replaced", Fail(changed, "--check"));
        Says("replaced    certificate of web1, web2: it doesn't have the host's names", Succeed(changed).Out);
    }

    [Theory]
    [InlineData("web1: { address: 10.0.1.1, agent: { node_name: server.dc1.consul } }")]
    [InlineData("web1: { address: 10.0.1.1, agent: { node_name: web1.Server.DC2.consul } }")]
    [InlineData("server.dc1.consul: { address: 10.0.1.1 }")]
    public void a_client_cannot_have_the_name_of_servers(string host)
    {
        var inventory = Edit(Secured, "\"web[1:2]\": { address: \"10.0.1.[1:2]\" }", host);
        Assert.Contains(Inputs.Findings(inventory), f => f.Rule == "reserved-certificate-name");
        Fail(inventory, "--new-cluster");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void the_key_in_the_file_of_a_ca_reaches_no_host(bool isInBothFiles)
    {
        var (certificate, key) = CompanyCa();
        Write("ca.pem", $"Bag Attributes\n{key}\n{certificate}\n");
        if (isInBothFiles)
            Write("ca-key.pem", Read("ca.pem"));
        Succeed(Secured, "--new-cluster");
        Assert.Equal((certificate, key), (Read("ca.pem"), Read("ca-key.pem")));
    }

    [Theory]
    [InlineData(-9, -1, true, "ca.pem expired on 2026-12-22")]
    [InlineData(2, 9, true, "ca.pem isn't valid before 2026-12-25")]
    [InlineData(-1, 900, false, "ca.pem contains a certificate that is not a CA")]
    public void your_own_ca_must_be_a_valid_ca(int fromDay, int toDay, bool isCa, string message)
    {
        var (certificate, key) = CompanyCa(fromDay, toDay, isCa);
        Write("ca.pem", certificate);
        Write("ca-key.pem", key);
        Says(message, Fail(Secured, "--new-cluster"));
    }

    [Fact]
    public void your_own_ca_limits_certificates_until_you_replace_it()
    {
        var (certificate, key) = CompanyCa(toDay: 20);
        Write("ca.pem", $"{certificate}\n{key}");
        Says("The first certificate expires on 2027-01-12", Succeed(Secured, "--new-cluster").Error);
        var again = Succeed(Secured, "--quiet");
        Assert.Equal("", again.Out);
        Says("ca.pem expires on 2027-01-12", again.Error);

        Now += TimeSpan.FromDays(21);
        Says("--rotate ca", Fail(Secured));
        (certificate, key) = CompanyCa();
        Write("ca.pem", certificate);
        Write("ca-key.pem", key);
        Says("ca.pem is not the one in index.json", Fail(Secured));
        Says("web2: another CA issued it", Succeed(Secured, "--rotate", "ca").Out);
    }

    [Fact]
    public void without_the_key_of_the_ca_nothing_is_issued()
    {
        Succeed(Secured, "--new-cluster");
        Delete("ca-key.pem");
        Assert.Equal("", Succeed(Secured).Out);
        Says("web3.pem, because it is missing", Fail(Edit(Secured, "[1:2]", "[1:3]")));
        Now += TimeSpan.FromDays(340);
        Says("server1.pem, because it expires soon", Fail(Secured));
    }

    [Fact]
    public void check_needs_only_public_files()
    {
        Succeed(Secured, "--new-cluster");
        Delete([
            .. Files()
                .Where(f =>
                    f.Key != "index.json"
                    && SecretValue().IsMatch(f.Value)
                    && !f.Value.Contains("CERTIFICATE", StringComparison.Ordinal)
                )
                .Select(f => f.Key),
        ]);
        var files = Files();
        Assert.Equal(5, files.Count);
        Succeed(Secured, "--check");
        Assert.Equal(files, Files());
        var more = Fail(Edit(Secured, "[1:2]", "[1:3]"), "--check");
        Says($"dc1.web3.agent in {Keys}/tokens.json is missing", more);
        Says("web3.pem is missing", more);
        Now += TimeSpan.FromDays(340);
        Says("web1.pem is valid only until 2027-12-23", Fail(Secured, "--check"));
    }
}
