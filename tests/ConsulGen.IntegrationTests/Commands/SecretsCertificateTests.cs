namespace ConsulGen.Tests.Commands;

public sealed class SecretsCertificateTests : SecretsFixture
{
    [Fact]
    public void a_certificate_is_renewed_before_it_expires_and_keeps_its_key()
    {
        Succeed(Secured, "--new-cluster");
        var files = Files();
        Now += TimeSpan.FromDays(294);
        Assert.Equal("", Succeed(Secured).Out);
        Assert.Equal("renewed     certificate of server1, web1, web2\n", Succeed(Secured, "--renew-before", "11w").Out);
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

    [ConditionalTheory("openssl")]
    [InlineData("nameConstraints=critical,permitted;DNS:example.org", "the name constraints of its CA")]
    [InlineData("nameConstraints=excluded;IP:10.0.1.0/255.255.255.0", "the name constraints of its CA")]
    [InlineData("extendedKeyUsage=serverAuth", "the extended key usage of its CA")]
    [InlineData("extendedKeyUsage=clientAuth", "the extended key usage of its CA")]
    [InlineData("1.2.3.4=critical,ASN1:NULL", "its chain is invalid")]
    public void a_ca_whose_certificates_consul_would_reject_is_refused(string extension, string reason)
    {
        var company = CreateCa("company", extension);
        Says(reason, Fail(Secured, "--new-cluster", "--from", company));
        Succeed(Secured, "--new-cluster");
        Says(reason, Fail(Secured, "--rotate", "ca", "--from", company));
    }

    [ConditionalTheory("openssl")]
    [InlineData("basicConstraints=critical,CA:true,pathlen:0", "its chain is longer than a CA allows")]
    [InlineData("nameConstraints=critical,permitted;DNS:example.org", "the name constraints of its CA")]
    [InlineData("extendedKeyUsage=serverAuth", "the extended key usage of its CA")]
    public void the_limits_of_a_root_apply_to_its_intermediate_ca(string extension, string reason)
    {
        var root = CreateCa("root", extension);
        string[] issuer = ["-CA", root + "/ca.pem", "-CAkey", root + "/ca-key.pem"];
        var company = CreateCa("company", "keyUsage=keyCertSign", issuer);
        File.AppendAllText(company + "/ca.pem", File.ReadAllText(root + "/ca.pem"));
        Says(reason, Fail(Secured, "--new-cluster", "--from", company));
    }

    [ConditionalFact("openssl")]
    public void the_check_finds_a_host_that_the_ca_does_not_allow()
    {
        const string Networks = "permitted;IP:10.0.0.0/255.255.0.0,permitted;IP:127.0.0.1/255.0.0.0";
        var company = CreateCa("company", "nameConstraints=" + Networks);
        Succeed(Secured, "--new-cluster", "--from", company);
        Succeed(Secured, "--check");
        Says("name constraints", Fail(Edit(Secured, "10.0.1.[1:2]", "10.9.1.[1:2]")));
    }

    [Theory]
    [InlineData("gossip.key")]
    [InlineData("tokens/")]
    [InlineData("ca-key.pem")]
    [InlineData("hosts/dc1/web1-key.pem")]
    [InlineData("previous/")]
    public void the_check_finds_an_empty_or_damaged_file(string kind)
    {
        Succeed(Secured, "--new-cluster");
        Succeed(Secured, "--rotate", "gossip.key");
        Succeed(Secured, "--check");
        var file = FindFile(kind);
        var text = Read(file);
        foreach (var damaged in (string[])["", text[..(text.Length / 2)], "$ANSIBLE_VAULT;1.1;AES256\n3132"])
        {
            Write(file, damaged);
            Says(file, Fail(Secured, "--check"));
        }
    }

    /// <summary>Returns a directory for <c>--from</c>.</summary>
    private string CreateCa(string name, string extension, params string[] options)
    {
        var directory = Path.GetDirectoryName(Scratch.Write(name + "/openssl.cnf", "[req]\ndistinguished_name=req\n"))!;
        string[] constraints = extension.StartsWith("basic", StringComparison.Ordinal)
            ? []
            : ["-addext", "basicConstraints=critical,CA:true"];
        var ran = Run.Program(
            Programs.Path("openssl"),
            [
                .. "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 900 -subj".Split(' '),
                "/CN=" + name,
                .. (string[])["-config", directory + "/openssl.cnf", "-addext", extension, .. constraints],
                .. (string[])["-keyout", directory + "/ca-key.pem", "-out", directory + "/ca.pem", .. options],
            ]
        );
        Assert.True(ran.ExitCode == 0, ran.Error);
        Now = DateTimeOffset.UtcNow.AddHours(2);
        return directory;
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
        Assert.Equal(6, files.Count);
        Succeed(Secured, "--check");
        Assert.Equal(files, Files());
        var more = Fail(Edit(Secured, "[1:2]", "[1:3]"), "--check");
        Says($"dc1.web3.agent is missing in {Keys}", more);
        Says("web3.pem is missing", more);
        Now += TimeSpan.FromDays(340);
        Says("web1.pem is valid only until 2027-12-23", Fail(Secured, "--check"));
    }
}
