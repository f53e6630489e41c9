namespace ConsulGen.Tests.Support;

/// <summary>Asks an agent for its effective configuration.</summary>
internal static class AgentSelf
{
    /// <param name="directory">The directory with the agent's <c>data</c> and <c>http.sock</c>, which are deleted
    /// afterwards.</param>
    /// <param name="configuration">The directory that the agent reads.</param>
    public static async Task<(JsonNode Config, string Services)> Of(
        string version,
        ScratchDirectory directory,
        string configuration
    )
    {
        var valid = Run.Program(ConsulBinaries.Path(version), ["validate", configuration]);
        Assert.True(valid.ExitCode == 0, valid.Error + valid.Out);

        using var agent = Run.Start(ConsulBinaries.Path(version), ["agent", "-config-dir", configuration]);
        var log = agent.StandardOutput.ReadToEndAsync();
        try
        {
            using var client = SocketClient.Of(directory["http.sock"]);
            for (var tries = 0; tries < 200 && !agent.HasExited; tries++)
            {
                try
                {
                    var self = JsonNode.Parse(await client.GetStringAsync(new Uri("http://consul/v1/agent/self")));
                    return (
                        self?["DebugConfig"] ?? new JsonObject(),
                        await client.GetStringAsync(new Uri("http://consul/v1/agent/services"))
                    );
                }
                catch (HttpRequestException)
                {
                    await Task.Delay(50);
                }
            }
        }
        finally
        {
            agent.Kill();
            await agent.WaitForExitAsync();
            Directory.Delete(directory["data"], recursive: true);
            File.Delete(directory["http.sock"]);
        }

        throw new InvalidOperationException(await log);
    }
}
