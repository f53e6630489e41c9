using System.Runtime.Versioning;

namespace ConsulGen.Tests.Consumers;

/// <summary>openssl checks the certificates of <c>consulgen secrets</c>.</summary>
[SupportedOSPlatform("linux")]
[Trait("Category", "Process")]
public sealed class SecretsConsumerTests : IDisposable
{
    private const string Extensions = """
        [req]
        distinguished_name = name
        prompt = no
        [name]
        CN = Company CA
        [ca]
        basicConstraints = critical, CA:TRUE
        keyUsage = critical, keyCertSign, cRLSign
        subjectKeyIdentifier = hash
        """;

    private readonly ScratchDirectory _directory = new();

    public SecretsConsumerTests() => _directory.Write("inventory.yml", Inventory);

    private static string Inventory { get; } = Cases
        .Inventory("emit", "tls-material")
        .Replace("ignore: {", "ignore: { certificates-undecided: generated,", StringComparison.Ordinal);

    private string Keys => _directory["keys"];

    private string Ca => Keys + "/ca.pem";

    public void Dispose() => _directory.Dispose();

    [ConditionalFact("openssl")]
    public void every_certificate_has_its_hosts_names_and_no_others()
    {
        Secrets("--new-cluster");
        var required = Inputs.Compile(Inventory).Topology.RequiredSecrets.Clusters[0];
        Assert.Equal(5, required.Certificates.Count);
        Assert.All(required.Certificates, certificate =>
        {
            var file = $"{Keys}/{certificate.Path}";
            Openssl("verify", "-x509_strict", "-CAfile", Ca, "-purpose", "sslserver", file);
            Openssl("verify", "-x509_strict", "-CAfile", Ca, "-purpose", "sslclient", file);
            foreach (var name in certificate.Names)
            {
                var option = name.StartsWith("IP:", StringComparison.Ordinal) ? "-verify_ip" : "-verify_hostname";
                Openssl(
                    "verify",
                    "-CAfile",
                    Ca,
                    option,
                    name[(name.IndexOf(':', StringComparison.Ordinal) + 1)..],
                    file
                );
            }

            var shown = Openssl("x509", "-in", file, "-noout", "-ext", "subjectAltName");
            Assert.Equal(certificate.Names.Length, Regex.Count(shown, "DNS:|IP Address:"));
            Assert.Equal(
                Openssl("x509", "-in", file, "-noout", "-pubkey"),
                Openssl("pkey", "-in", $"{Keys}/{certificate.KeyPath}", "-pubout")
            );
        });
    }

    [ConditionalFact("openssl")]
    public void prometheus_cannot_use_its_certificate_as_a_server()
    {
        _directory.Write(
            "inventory.yml",
            """
            consul: { version: 1.21.4 }
            agent: { client_addr: 0.0.0.0, tls: { https: { verify_incoming: true } } }
            tls: { https: true }
            prometheus: { scrape_agents: true }
            datacenters: { dc1: { servers: { hosts: { server1: { address: 10.0.0.1 } } } } }
            """
        );
        Secrets("--new-cluster");
        var file = Keys + "/prometheus.pem";
        Openssl("verify", "-CAfile", Ca, "-purpose", "sslclient", file);
        Assert.NotEqual(0, Run.Program("openssl", ["verify", "-CAfile", Ca, "-purpose", "sslserver", file]).ExitCode);
    }

    /// <summary>With an RSA key and an intermediate certificate.</summary>
    [ConditionalTheory("openssl")]
    [InlineData("rsa:2048")]
    [InlineData("ec")]
    public void a_companys_intermediate_ca_can_issue_them(string kind)
    {
        Directory.CreateDirectory(Keys, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        var config = _directory.Write("ca.conf", Extensions);
        string[] key = kind == "ec" ? ["ec", "-pkeyopt", "ec_paramgen_curve:secp384r1"] : [kind];
        var (root, rootKey) = (_directory["root.pem"], _directory["root.key"]);
        Openssl([
            "req",
            "-x509",
            "-config",
            config,
            "-extensions",
            "ca",
            "-days",
            "3650",
            "-nodes",
            "-newkey",
            .. key,
            "-keyout",
            rootKey,
            "-out",
            root,
        ]);
        Openssl([
            "req",
            "-config",
            config,
            "-subj",
            "/CN=Consul",
            "-nodes",
            "-newkey",
            .. key,
            "-keyout",
            Keys + "/ca-key.pem",
            "-out",
            _directory["request"],
        ]);
        Openssl(
            "x509",
            "-req",
            "-in",
            _directory["request"],
            "-CA",
            root,
            "-CAkey",
            rootKey,
            "-set_serial",
            "7",
            "-days",
            "900",
            "-extfile",
            config,
            "-extensions",
            "ca",
            "-out",
            Ca
        );
        File.AppendAllText(Ca, File.ReadAllText(root));

        Assert.Contains("created     5 certificates", Secrets(), StringComparison.Ordinal);
        Assert.Equal("", Secrets("--quiet"));
        foreach (var certificate in Inputs.Compile(Inventory).Topology.RequiredSecrets.Clusters[0].Certificates)
        {
            var file = $"{Keys}/{certificate.Path}";
            Openssl("verify", "-CAfile", Ca, file);
            // Clients that trust only the root get the intermediate certificate from the host.
            Openssl("verify", "-CAfile", root, "-untrusted", file, file);
        }
    }

    /// <summary>With a key type that ConsulGen doesn't create.</summary>
    [ConditionalFact("openssl")]
    public void certificates_of_openssl_can_stay()
    {
        Secrets("--new-cluster");
        var certificate = Inputs.Compile(Inventory).Topology.RequiredSecrets.Clusters[0].Certificates[0];
        var (file, key) = ($"{Keys}/{certificate.Path}", $"{Keys}/{certificate.KeyPath}");
        var config = _directory.Write("agent.conf", $"[agent]\nsubjectAltName={string.Join(',', certificate.Names)}\n");
        Openssl(
            "req",
            "-subj",
            "/CN=agent",
            "-nodes",
            "-newkey",
            "rsa:2048",
            "-keyout",
            key,
            "-out",
            _directory["request"]
        );
        Openssl(
            "x509",
            "-req",
            "-in",
            _directory["request"],
            "-CA",
            Ca,
            "-CAkey",
            Keys + "/ca-key.pem",
            "-set_serial",
            "7",
            "-days",
            "90",
            "-extfile",
            config,
            "-extensions",
            "agent",
            "-out",
            file
        );
        var before = File.ReadAllText(file);
        File.Delete(Keys + "/index.json");
        Secrets("--from", Keys);
        Assert.Equal(before, File.ReadAllText(file));
        Assert.Contains("renewed     certificate of", Secrets("--renew-before", "100d"), StringComparison.Ordinal);
        Openssl("verify", "-CAfile", Ca, "-purpose", "sslserver", file);
    }

    /// <summary>The same command completes the work of a killed run, and no file is half written.</summary>
    [ConditionalFact(Needs.Time, "openssl")]
    public void the_next_run_finishes_what_a_killed_one_began()
    {
        var certificates = Inputs.Compile(Inventory).Topology.RequiredSecrets.Clusters[0].Certificates;
        var half = 0;
        for (var delay = 0; delay < 10; delay++)
        {
            if (Directory.Exists(Keys))
                Directory.Delete(Keys, recursive: true);
            string[] command = [.. Tool.Program, "secrets", _directory["inventory.yml"], "-o", Keys, "--new-cluster"];
            using (var run = Run.Start(command[0], command[1..]))
            {
                // Before and after the rename that commits the new files.
                var stage = Keys + (delay % 2 == 0 ? "/.new" : "/.committed");
                SpinWait.SpinUntil(() => Directory.Exists(stage) || run.HasExited);
                Thread.Sleep(delay / 2);
                run.Kill();
                run.WaitForExit();
            }

            if (certificates.Any(c => !File.Exists($"{Keys}/{c.Path}")))
                half++;
            if (Directory.Exists(Keys + "/.committed") || !File.Exists(Keys + "/index.json"))
                Secrets("--new-cluster");
            Assert.Equal("", Secrets("--quiet"));
            Assert.Empty(Directory.GetDirectories(Keys, ".*"));
            foreach (var certificate in certificates)
                Openssl("verify", "-CAfile", Ca, $"{Keys}/{certificate.Path}");
        }

        Assert.True(half > 0, "every run was faster than its kill");
    }

    /// <returns>The changes.</returns>
    private string Secrets(params string[] options)
    {
        var ran = Tool.Run(["secrets", _directory["inventory.yml"], "-o", Keys, .. options]);
        Assert.True(ran.ExitCode == 0, ran.Out + ran.Error);
        return ran.Out;
    }

    private static string Openssl(params string[] arguments)
    {
        var ran = Run.Program("openssl", arguments);
        Assert.True(ran.ExitCode == 0, string.Join(' ', arguments) + "\n" + ran.Out + ran.Error);
        return ran.Out;
    }
}
