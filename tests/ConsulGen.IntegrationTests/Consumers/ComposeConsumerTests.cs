namespace ConsulGen.Tests.Consumers;

/// <summary>Compose reads the files of Compose bundles, and Docker runs a secured cluster.</summary>
[Collection(nameof(ClusterConsumerTests))]
public class ComposeConsumerTests
{
    private const string Secured = """
        consulgen: 1
        name: secured
        consul: { version: VERSION }
        agent: { data_dir: /opt/consul, client_addr: 0.0.0.0 }
        gossip: {}
        tls: { https: true }
        acl: {}
        secrets: { agent_token: { file: "/etc/consul.d/${node_name}.token" } }
        datacenters:
          dc1:
            servers: { hosts: { "server[1:3]": { address: "10.0.1.[1:3]" } } }
            clients: { hosts: { "web[1:9]": { address: "10.0.2.[1:9]", services: { web: { port: 80 } } } } }
        """;

    [ConsumerTheory("docker-compose")]
    [InlineData("tests/ConsulGen.UnitTests/Cases/compose/many-kinds.yml")]
    [InlineData("inventories/multi-dc.yml")]
    [InlineData("inventories/two-agents.yml")]
    [InlineData("inventories/host-services.yml")]
    public void compose_accepts_the_file(string inventory)
    {
        var ran = Composed(Built(File.ReadAllText(Repository.PathOf(inventory))).Text("compose.yml"), "config", "-q");
        Assert.True(ran.ExitCode == 0, ran.Error);
    }

    [ConsumerTheory("docker-compose", "python3:yaml")]
    [InlineData("$HOME")]
    [InlineData("${x:-1} $$ $$$")]
    [InlineData("a: 'b' # \"c\"\n- d")]
    public void compose_reads_strings_unchanged(string text)
    {
        var service = MapValue.InOrder(
            ("image", ScalarValue.From("x")),
            ("command", ListValue.From([text, ComposeWriter.Home + "/x"]))
        );
        var document = MapValue.InOrder(("services", MapValue.InOrder(("s", service))));

        var ran = Composed(ComposeWriter.Write(document), "config");

        // The output is a Compose file too, so dollars are doubled again.
        const string Read =
            "import sys, yaml; print('|'.join(yaml.safe_load(sys.stdin)['services']['s']['command']).replace('$$', "
            + "'$'), end='')";
        Assert.Equal(
            $"{text}|{Environment.GetEnvironmentVariable("HOME")}/x",
            Run.Program(Programs.Path("python3"), ["-c", Read], ran.Out).Out
        );
    }

    /// <summary>Builds images from this machine's programs, because there is no registry.</summary>
    [NamespaceTheory("dockerd", "docker", "docker-compose", "curl", "dash", "openssl", "iptables", OfRoot = true)]
    [ConsulRelease("1.10.11")]
    [ConsulRelease("1.18.2")]
    public void a_secured_cluster_forms_in_containers(string version)
    {
        using var directory = new ScratchDirectory();
        Prepare(directory, version);
        using var shell = NamespaceTheoryAttribute.ShellOfRoot(
            directory.Path,
            version,
            ConsulReleaseAttribute.Binary(version)!
        );
        shell.StandardInput.Write(Machine);
        shell.StandardInput.Close();
        var said = shell.StandardOutput.ReadToEnd();

        Assert.EndsWith("3 server\n1 client\n", said, StringComparison.Ordinal);
    }

    /// <summary>Checks the containers' files without Docker.</summary>
    [ConsumerFact("bash")]
    public void every_host_is_installed_with_the_management_token()
    {
        using var directory = new ScratchDirectory();
        Prepare(directory, "1.21.4");
        (string, string)[] environment = [("HOME", directory["home"]), ("COMPOSE", "echo started:")];
        var first = Run.Program(directory["bundle/start.sh"], [], environment: environment);
        Assert.True(first.ExitCode == 0, first.Out + first.Error);
        Assert.EndsWith("started: up -d\n", first.Out, StringComparison.Ordinal);
        Assert.Contains(
            "\nweb1: nothing to do\n",
            Run.Program(directory["bundle/start.sh"], [], environment: environment).Out,
            StringComparison.Ordinal
        );

        var secrets = directory["home/secured-compose-secrets"];
        var token = File.ReadAllText(secrets + "/management.token");
        Assert.Equal(token, File.ReadAllText(secrets + "/containers/dc1/web1/etc/consul.d/web1.token"));
        var configuration = File.ReadAllText(secrets + "/containers/dc1/web1/etc/consul.d/secrets.json");
        Assert.Contains($"\"agent\": \"{token.Trim()}\"", configuration, StringComparison.Ordinal);
        Assert.Empty(Directory.GetDirectories(secrets, ".host.*"));
    }

    /// <summary>Creates the bundle and its secrets as the README says.</summary>
    private static void Prepare(ScratchDirectory directory, string version)
    {
        var inventory = Secured.Replace("VERSION", version, StringComparison.Ordinal);
        foreach (var file in Built(inventory).Files)
        {
            var path = directory.Write("bundle/" + file.Path, file.Text);
            if (file.Executable && !OperatingSystem.IsWindows())
                File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        }

        var secrets = directory["home/secured-compose-secrets"];
        var created = Tool.Run("secrets", directory.Write("secured.yml", inventory), "-o", secrets, "--new-cluster");
        Assert.True(created.ExitCode == 0, created.Error);
    }

    /// <summary>Starts Docker in the shell's namespaces and runs the README's commands.</summary>
    private const string Machine = """
        exec 2>&1
        set -e
        ip link set lo up
        cd "$1"
        mkdir -p image/bin image/tmp
        export HOME=$1/home DOCKER_HOST=unix://$1/docker.sock COMPOSE=docker-compose
        dockerd --data-root "$1/data" --exec-root "$1/exec" --pidfile "$1/pid" -H "$DOCKER_HOST" --storage-driver vfs \
            >dockerd.log 2>&1 &
        cp "$3" image/bin/consul
        cp "$(command -v dash)" image/bin/sh
        cp "$(command -v curl)" image/bin/curl
        ldd image/bin/sh image/bin/curl | grep -o '/[^ :]*\.so[^ :]*' | sort -u |
            while read -r lib; do install -D "$lib" "image$lib"; done
        until docker version >/dev/null 2>&1; do sleep 0.2; done
        tar -C image -c . | docker import -c 'ENV PATH=/bin' - "hashicorp/consul:$2" >/dev/null
        cd bundle
        ./start.sh
        docker-compose exec -T server1 sh -c \
            'IFS= read -r CONSUL_HTTP_TOKEN && export CONSUL_HTTP_TOKEN && consul members' \
            <~/secured-compose-secrets/management.token >../members
        docker-compose down -v >/dev/null 2>&1
        for role in server client; do echo "$(grep -c "alive *$role" ../members) $role"; done
        """;

    private static Bundle Built(string inventory) =>
        Inputs.Compile(inventory).BuildForCompose()
        ?? throw new InvalidOperationException("nothing to run in containers");

    private static ProgramResult Composed(string text, params ReadOnlySpan<string> arguments)
    {
        using var directory = new ScratchDirectory();
        return Run.Program(Programs.Path("docker-compose"), ["-f", directory.Write("compose.yml", text), .. arguments]);
    }
}
