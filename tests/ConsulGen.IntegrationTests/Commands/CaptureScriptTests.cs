using System.Runtime.Versioning;

namespace ConsulGen.Tests.Commands;

/// <summary><c>capture.sh</c>, which saves the state of a running cluster for <c>drift</c> and <c>plan</c>.</summary>
[SupportedOSPlatform("linux")]
public sealed class CaptureScriptTests
{
    /// <summary>
    /// The script passes the same settings to consul and curl, from options or environment variables.
    /// </summary>
    [Theory]
    [InlineData("", "", "url = 'http://127.0.0.1:8500/v1/agent/self'")]
    [InlineData(
        "-http-addr=https://10.0.0.1:8501 -ca-file=/a.pem -client-cert=/b.pem -client-key /c.pem",
        "CONSUL_CACERT=/x CONSUL_HTTP_ADDR=x",
        "cacert = '/a.pem'|cert = '/b.pem'|key = '/c.pem'|url = 'https://10.0.0.1:8501/v1/agent/self'"
    )]
    [InlineData(
        "--http-addr 10.0.0.1:8501",
        "CONSUL_HTTP_SSL=true CONSUL_CAPATH=/a CONSUL_CLIENT_CERT=/b CONSUL_CLIENT_KEY=/c CONSUL_TLS_SERVER_NAME=s "
            + "CONSUL_HTTP_SSL_VERIFY=false",
        "connect-to = '::10.0.0.1:8501'|insecure|capath = '/a'|cert = '/b'|key = '/c'|url = 'https://s/v1/agent/self'"
    )]
    [InlineData(
        "-http-addr=unix:///run/c.sock",
        "",
        "unix-socket = '/run/c.sock'|url = 'http://localhost/v1/agent/self'"
    )]
    [InlineData(
        "-token-file=token",
        "CONSUL_HTTP_TOKEN=x",
        "header = 'X-Consul-Token: a-token'|url = 'http://127.0.0.1:8500/v1/agent/self'"
    )]
    public void the_script_uses_the_same_connection_settings_as_consul(
        string options,
        string variables,
        string settings
    )
    {
        using var directory = new ScratchDirectory();
        directory.Write("token", "a-token\n");
        Program("own-consul", "echo \"$*\"");
        Program("curl", "for file; do :; done; cat >\"$file\"");
        var ran = Run.Program(
            "sh",
            [Repository.PathOf("src/ConsulGen.Core/Bundle/Capture/capture.sh"), "live", .. Words(options)],
            directory: directory.Path,
            environment:
            [
                ("PATH", $"{directory.Path}:{DeclaredProgramsAttribute.SearchPath}"),
                ("CONSUL", directory["own-consul"]),
                .. Words(variables).Select(v => v.Split('=')).Select(v => (v[0], v[1])),
            ]
        );

        Assert.Equal((0, ""), (ran.ExitCode, ran.Error));
        Assert.Equal($"members {options}".TrimEnd() + "\n", File.ReadAllText(directory["live/members.txt"]));
        Assert.Equal(
            settings.Replace('|', '\n').Replace('\'', '"') + "\n",
            File.ReadAllText(Assert.Single(Directory.GetFiles(directory["live/agents"])))
        );

        void Program(string name, string text) =>
            File.SetUnixFileMode(
                directory.Write(name, $"#!/bin/sh\n{text}\n"),
                UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute
            );

        static string[] Words(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
    }

    [ConsumerFact("shellcheck")]
    public void the_script_passes_shellcheck()
    {
        var ran = Run.Program("shellcheck", [Repository.PathOf("src/ConsulGen.Core/Bundle/Capture/capture.sh")]);
        Assert.True(ran.ExitCode == 0, ran.Out);
    }
}
