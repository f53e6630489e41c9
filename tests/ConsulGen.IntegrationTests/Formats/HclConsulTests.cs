using System.Net;
using System.Net.Sockets;
using static ConsulGen.Tests.Support.Documents;

namespace ConsulGen.Tests.Formats;

/// <summary>A real Consul reads the same configuration in HCL and JSON.</summary>
public class HclConsulTests
{
    public static TheoryData<string> Versions => ConsulBinaries.Versions;

    [ConditionalTheory(Needs.Consul)]
    [MemberData(nameof(Versions))]
    public async Task means_the_same_as_json(string version)
    {
        using var directory = new ScratchDirectory();
        var config = Agent(directory);

        var hcl = await Loaded(
            version,
            directory,
            "consul.hcl",
            HclWriter.Write(config, "comment ${x} \" {")
        );
        var json = await Loaded(version, directory, "consul.json", JsonWriter.Write(config));

        Assert.Equal(json, hcl);
        Assert.Contains("\"ID\":\"nasty199\"", hcl, StringComparison.Ordinal);
    }

    /// <summary>Contains all shapes of values, and texts with special characters.</summary>
    private static MapValue Agent(ScratchDirectory directory)
    {
        var texts = EdgeCaseStrings.Texts(500, seed: 3).Where(t => t.Length > 0).ToList();
        return Map(
            ("node_name", Text("n1")),
            ("node_id", Text("11111111-2222-3333-4444-555555555555")),
            ("data_dir", Text(directory["data"])),
            ("bind_addr", Text("127.0.0.1")),
            ("addresses", Map(("http", Text($"unix://{directory["http.sock"]}")))),
            ("ports", Map(("dns", Number(-1)), ("serf_lan", Number(FreePort())))),
            ("enable_script_checks", Flag(true)),
            ("encrypt_verify_incoming", Flag(false)),
            ("retry_join", Texts("127.0.0.1:1", "[::1]:2")),
            ("start_join", List()),
            ("node_meta", Map(("rack", Text("${")), ("end", Text("}")), ("a-b", Text("\"; x = \"")))),
            (
                "dns_config",
                Map(
                    ("service_ttl", Map(("*", Text("5s")), ("web", Text("30s")), ("w-${a}", Text("1s")))),
                    ("udp_answer_limit", Number(4))
                )
            ),
            (
                "telemetry",
                Map(
                    ("prometheus_retention_time", Text("60s")),
                    ("disable_hostname", Flag(true)),
                    ("prefix_filter", Texts("+consul.raft", "-consul.http"))
                )
            ),
            // Consul 1.7 sends a header with an invalid name, and no client reads that answer.
            ("http_config", Map(("response_headers", Map(("X-$a", Text("\\\"${")))))),
            ("performance", Map(("raft_multiplier", Number(2)))),
            ("limits", Map(("rpc_rate", Float("12.5")), ("rpc_max_burst", Number(100)))),
            (
                "watches",
                List(Map(("type", Text("key")), ("key", Text("a/${b}")), ("args", Texts("/bin/true", "${", "}"))))
            ),
            (
                "services",
                List([
                    Map(
                        ("id", Text("web")),
                        ("name", Text("web")),
                        ("port", Number(80)),
                        (
                            "checks",
                            List(
                                Map(
                                    ("id", Text("c1")),
                                    ("http", Text("http://127.0.0.1:1/")),
                                    ("interval", Text("1h")),
                                    ("header", Map(("X-A", Texts("a", "$"))))
                                ),
                                Map(
                                    ("id", Text("c2")),
                                    ("args", Texts("/bin/sh", "-c", "exit $?")),
                                    ("interval", Text("1h"))
                                )
                            )
                        )
                    ),
                    .. texts
                        .Take(200)
                        .Select(
                            (t, i) =>
                                Map(
                                    ("id", Text($"nasty{i}")),
                                    ("name", Text("nasty")),
                                    ("tags", Texts(t, texts[i + 200], "}")),
                                    ("meta", Map(("a", Text(t)), ("b", Text(texts[i + 200]))))
                                )
                        ),
                ])
            )
        );
    }

    private static async Task<string> Loaded(string version, ScratchDirectory directory, string file, string text)
    {
        directory.Write($"{file}.d/{file}", text);
        var (config, services) = await AgentSelf.Of(version, directory, directory[$"{file}.d"]);
        return config.ToJsonString() + services;
    }

    private static int FreePort()
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return ((IPEndPoint?)socket.LocalEndPoint)?.Port ?? 0;
    }
}
