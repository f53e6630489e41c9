namespace ConsulGen.Tests.Consumers;

/// <summary>
/// Deploys each phase of a transition with its plan. After each step, all servers are still in the cluster.
/// </summary>
[Collection(nameof(ClusterConsumerTests))]
public class LiveTransitionTests
{
    private const string Servers =
        "datacenters: { dc1: { servers: { hosts: { s1: { address: 10.0.0.1 }, s2: { address: 10.0.0.2 }, s3: { "
        + "address: 10.0.0.3 } } } } }\n";

    [NamespaceTheory("nsenter", "chroot", "mount", "curl")]
    [ConsulSince("1.10.11")]
    public void enabling_gossip_encryption_disconnects_no_agent(string version)
    {
        using var cluster = new LiveCluster(version);
        cluster.Secrets["GOSSIP_KEY"] = Convert.ToBase64String([.. Enumerable.Range(1, 32).Select(i => (byte)i)]);
        var encrypted = Inventory(version, ", encrypt: { secret: gossip_key }");
        Carry(cluster, "gossip-encryption", Inventory(version, ""), encrypted);

        // Agents without the key can't join.
        Assert.Contains("[3/3]", cluster.Consul("s1", "keyring", "-list"), StringComparison.Ordinal);
        IsRefused(cluster, Inventory(version, ""), "remote state is not encrypted");
        Assert.Equal(1, cluster.Alive("s3"));
    }

    [NamespaceTheory("nsenter", "chroot", "mount", "curl", "openssl")]
    [ConsulSince("1.10.11")]
    public void enabling_tls_disconnects_no_agent(string version)
    {
        using var cluster = new LiveCluster(version);
        Carry(
            cluster,
            "tls",
            Inventory(version, ""),
            Inventory(
                version,
                ", ca_file: /tls/ca.pem, cert_file: /tls/agent.pem, key_file: /tls/agent-key.pem, verify_incoming: "
                    + "true, verify_outgoing: true, verify_server_hostname: true"
            )
        );

        IsRefused(cluster, Inventory(version, ""), "Non-TLS connection attempted with VerifyIncoming set");
    }

    /// <summary>
    /// Installs an older inventory on the last server, and checks the error that another server logs.
    /// </summary>
    private static void IsRefused(LiveCluster cluster, SourceText inventory, string complaint)
    {
        cluster.Install(cluster.Build([inventory]), "s3");
        cluster.Stop("s3");
        // Serf keeps old keys.
        Directory.Delete(cluster["s3"] + "/opt/consul/data/serf", recursive: true);
        cluster.Start("s3");
        cluster.Until(
            () => complaint,
            () => ((string[])["s1", "s2"]).Any(h => cluster.Log(h).Contains(complaint, StringComparison.Ordinal))
        );
    }

    private static void Carry(LiveCluster cluster, string kind, SourceText old, SourceText next)
    {
        var from = Compilation.Run([old], "live");
        var outcome = TransitionCatalog.Find(kind)!.Phases(from, Compilation.Run([next], "live"));
        Assert.Equal((null, 3), (outcome.Problem, outcome.Phases.Length));
        cluster.Boot(cluster.Build([old]));
        if (kind == "tls")
            Certificates(cluster);
        foreach (var phase in outcome.Phases)
        {
            var to = Compilation.Run(phase.Sources, "live");
            var plan = Planner.CreatePlan(from, to) ?? throw new InvalidOperationException(phase.Name);
            // Only the first phase of TLS needs restarts. Agents reload the other settings.
            var needsOrder = kind != "tls" || phase == outcome.Phases[0];
            Assert.Equal((phase.Name, needsOrder ? Verdict.SafeInOrder : Verdict.Safe), (phase.Name, plan.Verdict));
            cluster.Carry(plan, cluster.Build(phase.Sources), (step, _, work) =>
            {
                work();
                cluster.Await(RaftCluster.WithVoters(["s1", "s2", "s3"]));
                cluster.Until(
                    () => $"all alive after \"{step.Title}\" of {phase.Name}",
                    () => cluster.Agents.Keys.All(h => cluster.Alive(h) == 3)
                );
                Assert.True(cluster.Put("written", phase.Name));
            });
            from = to;
        }
    }

    /// <summary>Creates a CA and a certificate for each server, at the inventory's paths.</summary>
    private static void Certificates(LiveCluster cluster)
    {
        using var ca = new ScratchDirectory();
        OpenSsl(
            "req",
            "-x509",
            "-newkey",
            "rsa:2048",
            "-nodes",
            "-days",
            "2",
            "-subj",
            "/CN=test CA",
            "-keyout",
            ca["ca-key.pem"],
            "-out",
            ca["ca.pem"]
        );
        foreach (var host in cluster.Agents.Keys)
        {
            var directory = Directory.CreateDirectory(cluster[host] + "/tls").FullName;
            var names = ca.Write(
                "names",
                $"subjectAltName=DNS:server.dc1.consul,DNS:localhost,IP:127.0.0.1,IP:{cluster.Agents[host].Address}\n"
                    + "extendedKeyUsage=serverAuth,clientAuth\n"
            );
            OpenSsl(
                "req",
                "-newkey",
                "rsa:2048",
                "-nodes",
                "-subj",
                "/CN=server.dc1.consul",
                "-keyout",
                directory + "/agent-key.pem",
                "-out",
                ca["request.pem"]
            );
            OpenSsl(
                "x509",
                "-req",
                "-days",
                "2",
                "-in",
                ca["request.pem"],
                "-CA",
                ca["ca.pem"],
                "-CAkey",
                ca["ca-key.pem"],
                "-CAcreateserial",
                "-extfile",
                names,
                "-out",
                directory + "/agent.pem"
            );
            File.Copy(ca["ca.pem"], directory + "/ca.pem");
        }
    }

    private static void OpenSsl(params string[] arguments)
    {
        var ran = Run.Program(Programs.Path("openssl"), arguments);
        Assert.True(ran.ExitCode == 0, ran.Error);
    }

    private static SourceText Inventory(string version, string agent) =>
        new(
            "live.yml",
            $"name: live\nconsul: {{ version: {version} }}\nsecrets: {{ gossip_key: {{ env: GOSSIP_KEY }} }}\n"
                + $"agent: {{ data_dir: /opt/consul/data, performance: {{ raft_multiplier: 1 }}{agent} }}\n{Servers}"
        );
}
