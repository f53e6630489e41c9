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
}
