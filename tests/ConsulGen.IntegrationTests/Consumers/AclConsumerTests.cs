using System.Buffers.Text;
using System.Security.Cryptography;

namespace ConsulGen.Tests.Consumers;

/// <summary>Real agents agree with the tables that the unit tests use for the ACL rules of <c>lint</c>.</summary>
[Collection(nameof(OneAtATime))]
public sealed class AclConsumerTests
{
    private const string Server = "server = true\nbootstrap_expect = 1\n";

    [ConditionalTheory]
    [ConsulSince("1.22.0")]
    public void a_request_without_a_token_can_do_what_the_table_says(string version)
    {
        foreach (var rows in AccessCase.All.GroupBy(row => row.Servers))
        {
            using var agents = new LoopbackAgents(version);
            var acl = AccessCase.CreateAcl(rows.Key + " token", LoopbackAgents.Root);
            acl["tokens"]!["initial_management"] = LoopbackAgents.Root;
            agents.Start("server", Server + ToHcl(acl));
            agents.Call("server", "kv/key", "1");
            var join = $"retry_join = [\"{agents.AddressOf("server")}\"]\nnode_meta {{ synced = \"yes\" }}\n";
            var clients = rows.Select((row, i) => (Name: $"client{i}", Row: row)).ToList();
            foreach (var (name, row) in clients)
                agents.Start(name, join + ToHcl(AccessCase.CreateAcl(row.Client, LoopbackAgents.Root)));

            foreach (var (name, row) in clients)
                Assert.Equal(row, Observe(agents, name, row));
        }
    }

    [ConditionalTheory]
    [ConsulSince("1.22.0")]
    public void consul_judges_selectors_as_the_table_says(string version)
    {
        using var agents = new LoopbackAgents(version);
        using var key = RSA.Create(2048);
        agents.Start("server", Server + LoopbackAgents.Acl());
        var expected = CaseTable.ReadRows("selectors").Select(row => row.Split('\t')).ToList();

        var actual = expected.Select((cells, i) => $"{TrySelector(agents, key, $"ci{i}", cells[2])}: {cells[2]}");

        Assert.Equal(expected.Select(c => $"{(c[0] == "error" ? "rejected" : c[1])}: {c[2]}"), actual.ToList());
    }

    private static string ToHcl(JsonObject acl) => $"acl {acl.ToJsonString().Replace(':', '=')}\n";

    private static AccessCase Observe(LoopbackAgents agents, string client, AccessCase row)
    {
        agents.Call(client, "kv/key");
        var log = agents.Directory[client + ".log"];
        agents.WaitUntil(
            () => IsSynced() || IsRejected(),
            () => $"{client} hasn't tried to register"
        );
        var registers = IsSynced();
        // A client learns from its first request that the servers have no ACLs.
        Succeeds("PUT", "agent/service/register", """{"Name":"web"}""");
        var controlsAgent = Succeeds("PUT", "agent/service/register", """{"Name":"web"}""");
        var changesKeys = Succeeds("PUT", "kv/key", "2");
        Assert.Equal(changesKeys, Succeeds("GET", "kv/key", null));
        Assert.Equal(controlsAgent, Succeeds("PUT", "agent/reload", null));
        return row with { ControlsAgent = controlsAgent, ChangesKeys = changesKeys, Registers = registers };

        bool IsSynced() => agents.Call("server", $"catalog/node/{client}")?["Node"]?["Meta"]?["synced"] is not null;

        bool IsRejected() => File.ReadAllText(log).Contains("Node info update blocked", StringComparison.Ordinal);

        bool Succeeds(string method, string path, string? body)
        {
            var (status, text) = agents.Send(client, method, "/v1/" + path, body, token: null);
            Assert.True(status is 200 or 403, $"{path}: {status} {text}");
            return status == 200;
        }
    }

    /// <summary>"rejected", or whether a login matches: "yes" or "no".</summary>
    private static string TrySelector(LoopbackAgents agents, RSA key, string name, string selector)
    {
        var config = new JsonObject
        {
            ["JWTValidationPubKeys"] = new JsonArray(key.ExportSubjectPublicKeyInfoPem()),
            ["ClaimMappings"] = new JsonObject { ["team"] = "team", ["job"] = "job" },
            ["ListClaimMappings"] = new JsonObject { ["groups"] = "groups" },
        };
        var method = new JsonObject { ["Name"] = name, ["Type"] = "jwt", ["Config"] = config };
        agents.Call("server", "acl/auth-method", method.ToJsonString());
        var rule = new JsonObject
        {
            ["AuthMethod"] = name,
            ["Selector"] = selector,
            ["BindType"] = "service",
            ["BindName"] = "shop",
        };
        var created = agents.Send("server", "PUT", "/v1/acl/binding-rule", rule.ToJsonString(), LoopbackAgents.Root);
        if (created.Status != 200)
            return created.Body.Contains("Selector is invalid", StringComparison.Ordinal) ? "rejected" : created.Body;
        var login = new JsonObject { ["AuthMethod"] = name, ["BearerToken"] = SignJwt(key) };
        return agents.Send("server", "POST", "/v1/acl/login", login.ToJsonString(), token: null) switch
        {
            (200, _) => "yes",
            (403, _) => "no",
            var (_, text) => text,
        };
    }

    private static string SignJwt(RSA key)
    {
        var now = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        var claims = $$"""{"team":"shop","job":"shop-build","groups":["ops"],"nbf":{{now}},"exp":{{now + 600}}}""";
        var signed = $"{Encode("""{"alg":"RS256"}""")}.{Encode(claims)}";
        var bytes = Encoding.UTF8.GetBytes(signed);
        var signature = key.SignData(bytes, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        return $"{signed}.{Base64Url.EncodeToString(signature)}";

        static string Encode(string json) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(json));
    }
}
