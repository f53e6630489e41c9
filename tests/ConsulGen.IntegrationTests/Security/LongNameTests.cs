namespace ConsulGen.Tests.Security;

/// <summary>If lint accepts long or reserved names, the bundle can be written.</summary>
public sealed class LongNameTests : IDisposable
{
    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData(255, 0)]
    [InlineData(256, 1)]
    public void path_segments_fit_the_file_system_limit(int length, int code)
    {
        var path = _scratch.Write(
            "x.yml",
            $"consul: {{ version: 1.21.4, config_dir: /srv/{new string('p', length)} }}\n"
                + "datacenters: { dc1: { servers: { hosts: { s: { address: 10.0.0.1 } } } } }\n"
        );
        Assert.Equal(code, Tool.Run("build", path, "-o", _scratch["out"]).ExitCode);
    }

    [Fact]
    public void force_is_not_suggested_if_it_is_already_set()
    {
        var path = _scratch.Write(
            "x.yml",
            "consul: { version: 1.21.4 }\ndatacenters: { dc1: { servers: { hosts: { s: { address: 10.0.0.1 } } } } }\n"
        );
        _scratch.Write("out/x/README.md/foreign", "");
        Assert.Contains(
            "or run the build with --force",
            Tool.Run("build", path, "-o", _scratch["out"]).Out,
            StringComparison.Ordinal
        );
        var forced = Tool.Run("build", path, "-o", _scratch["out"], "--force");
        Assert.Contains("Remove it.\n", forced.Out, StringComparison.Ordinal);
        Assert.DoesNotContain("--force", forced.Out, StringComparison.Ordinal);
    }
}
