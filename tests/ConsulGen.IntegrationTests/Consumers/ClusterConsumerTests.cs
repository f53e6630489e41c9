namespace ConsulGen.Tests.Consumers;

/// <summary>
/// Starts all agents of a bundle with the files that install.sh wrote and the commands of their units. Each address has
/// its own network namespace on a shared bridge. No other tests run at the same time, because elections have timeouts.
/// </summary>
[Collection(nameof(ClusterConsumerTests))]
[CollectionDefinition(nameof(ClusterConsumerTests), DisableParallelization = true)]
public class ClusterConsumerTests
{
    private const string Script = """
        get() { # MACHINE ADDRESS PORT PATH
            on "$1" bash -c 'exec 3<>"/dev/tcp/$1/$2" && printf "GET %s HTTP/1.0\r\n\r\n" "$3" >&3 && cat <&3' bash \
                "${@:2}" 2>/dev/null | tail -n 1
        }

        await() { # MACHINE NAME ADDRESS PORT SERVERS MEMBERS TOKEN
            local leader peers members
            while ((SECONDS < 50)); do
                leader=$(get "$1" "$3" "$4" /v1/status/leader)
                peers=$(get "$1" "$3" "$4" /v1/status/peers)
                members=$(on "$1" chroot "$scratch/$1" "/$2" members -http-addr="$3:$4" -token="$7" 2>&1)
                if [[ $leader == '"'*:* && $(grep -o '"[^"]*"' <<<"$peers" | wc -l) == "$5" &&
                    $(grep -c ' alive ' <<<"$members") == "$6" ]]; then
                    printf '%s\n' "$members"
                    return 0
                fi
                sleep 0.5
            done
            printf '%s\n' "leader $leader" "peers $peers" "$members"
            tail -n 15 "$scratch"/*/*.log
            exit 1
        }

        """;

    [NamespaceTheory("nsenter", "chroot", "mount")]
    [ConsulData(Bundles = true)]
    [ConsulData(Bundles = true, Missing = true)]
    public void the_bundles_agents_become_clusters_with_a_leader(string bundle)
    {
        using var directory = new ScratchDirectory();
        var hosts = BundleHost.All.Where(h => h.Bundle == bundle && h.Agent is not null).ToList();
        var script = new StringBuilder(NamespaceMachines.Functions).Append(Script);
        var machines = hosts.Select(h => h.Agent!.Address).Distinct(StringComparer.Ordinal).ToList();
        for (var i = 0; i < machines.Count; i++)
            script.Append(CultureInfo.InvariantCulture, $"machine m{i} {machines[i]}\n");
        // Clients start later, because a client without a server waits 30 s before it tries again.
        foreach (var role in hosts.GroupBy(h => h.Agent!.IsServer).OrderByDescending(r => r.Key))
        {
            foreach (var host in role)
            {
                var machine = MachineOf(host.Agent!);
                host.InstallInto(Directory.CreateDirectory(directory[machine]).FullName);
                var command = host
                    .Files.Select(f =>
                        Regex.Match(host.Read(f), "^(?:ExecStart|command)=[^ ]+ (agent .+)$", RegexOptions.Multiline)
                    )
                    .Single(m => m.Success)
                    .Groups[1]
                    .Value;
                script
                    .Append("agent ")
                    .AppendJoin(
                        ' ',
                        machine,
                        ProgramOf(host.Agent!),
                        Shell.Quote(ConsulDataAttribute.Binary(host.Agent!)!),
                        command
                    )
                    .Append('\n');
            }

            foreach (var datacenter in hosts.GroupBy(h => h.Datacenter, h => h.Agent!, StringComparer.Ordinal))
            {
                var server = datacenter.First(a => a.IsServer);
                script
                    .Append("await ")
                    .AppendJoin(
                        ' ',
                        MachineOf(server),
                        ProgramOf(server),
                        server.Config.Text("client_addr") is { } address and not "0.0.0.0" ? address : "127.0.0.1",
                        (server.Config.At("ports", "http") as ScalarValue)?.Text ?? "8500",
                        datacenter.Count(a => a.IsServer),
                        datacenter.Count(a => a.IsServer || !role.Key),
                        Shell.Quote(Token(directory[MachineOf(server)] + server.Install.ConfigDir))
                    )
                    .Append('\n');
            }
        }

        var ran = NamespaceTheoryAttribute.Bash(script.ToString(), directory.Path);

        Assert.True(ran.ExitCode == 0, ran.Out + ran.Error);
        Assert.True(ran.Error.Length == 0, ran.Error);
        Assert.All(hosts, h =>
            Assert.Matches($@"(?m)^{Regex.Escape(h.Agent!.NodeName)} .* alive +{h.Agent.Role} ", ran.Out)
        );

        string MachineOf(Agent agent) => $"m{machines.IndexOf(agent.Address)}";

        static string ProgramOf(Agent agent) => $"consul-{agent.Datacenter}-{agent.Name}";
    }

    /// <summary>The management token from the installed secrets. Empty without ACLs.</summary>
    private static string Token(string configDir)
    {
        var secrets = Path.Join(configDir, "secrets.json");
        var tokens = File.Exists(secrets) ? JsonNode.Parse(File.ReadAllText(secrets))?["acl"]?["tokens"] : null;
        return (tokens?["initial_management"] ?? tokens?["master"])?.GetValue<string>() ?? "";
    }
}
