namespace ConsulGen.Tests.Schema;

/// <summary>The schema documents our own settings, so it must agree with their records and enums.</summary>
public sealed class TypedSettingsTests
{
    [Theory]
    [InlineData("consul.config_format", typeof(ConfigFormat))]
    [InlineData("consul.install", typeof(InstallMethod))]
    [InlineData("dns_forward", typeof(DnsResolver))]
    [InlineData("firewall.tool", typeof(FirewallTool))]
    [InlineData("os_family", typeof(OsFamily))]
    public void an_enum_has_the_words_of_the_schema(string key, Type type)
    {
        var words = FindKey(key).GetProperty("enum").EnumerateArray().Select(word => word.GetString()).OfType<string>();
        Assert.Equal(words, Enum.GetValues(type).Cast<Enum>().Select(value => value.ToWord()));
    }

    [Fact]
    public void the_schema_documents_the_defaults_of_the_records()
    {
        var install = ConsulInstall.Default;
        var backup = new Backup(SourceSpan.None);
        var pool = new Pool("workers", MapValue.Empty, []);
        List<(string Key, string Value)> defaults =
        [
            .. install.ListSettings().Where(s => s.Key != "version").Select(s => ($"consul.{s.Key}", s.Text)),
            ("consul.install", install.Method.ToWord()),
            ("consul.sandbox", install.HasSandbox ? "true" : "false"),
            ("backup.keep", $"{backup.Keep}"),
            ("backup.dir", backup.Dir),
            ("backup.textfile_dir", backup.TextfileDir),
            ("pool.secrets_file", pool.SecretsFile),
            ("pool.mirror", pool.Mirror),
        ];
        Assert.All(defaults, setting =>
        {
            var description = FindKey(setting.Key).GetProperty("description").GetString();
            Assert.Contains($"Default: `{setting.Value}`", description, StringComparison.Ordinal);
        });
    }

    /// <param name="key">The name of a definition, or that and one of its properties.</param>
    private static JsonElement FindKey(string key)
    {
        var names = key.Split('.');
        var definition = InventorySchema.File.GetProperty("definitions").GetProperty(names[0]);
        return names.Length == 1 ? definition : definition.GetProperty("properties").GetProperty(names[1]);
    }
}
