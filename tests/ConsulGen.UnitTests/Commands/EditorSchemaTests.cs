namespace ConsulGen.Tests.Commands;

/// <summary>The copy of the schema that <c>init</c> writes for editors.</summary>
[Collection(CurrentDirectory.Name)]
public sealed class EditorSchemaTests : IDisposable
{
    private const string Copy = "cluster/consulgen.schema.json";
    private const string OldSchema = """{ "title": "ConsulGen inventory" }""";

    private readonly ScratchDirectory _scratch = new();

    public EditorSchemaTests() => Run("init", "cluster", "--preset", "supervisor");

    public void Dispose() => _scratch.Dispose();

    [Fact]
    public void init_writes_the_file_that_its_first_line_names()
    {
        var firstLine = File.ReadLines(_scratch["cluster/inventory.yml"]).First();

        Assert.Equal("# yaml-language-server: $schema=consulgen.schema.json", firstLine);
        Assert.Equal(InventorySchema.FileText, File.ReadAllText(_scratch[Copy]));
    }

    [Fact]
    public void an_old_copy_fails_no_gate_and_prepare_replaces_it()
    {
        _scratch.Write(Copy, OldSchema);
        Run("build", "cluster");

        Assert.DoesNotContain("schema", Run("check", "cluster"), StringComparison.Ordinal);
        Assert.Equal(OldSchema, File.ReadAllText(_scratch[Copy]));
        Assert.Contains($"Updated {Copy}", Run("prepare", "cluster", "--new-cluster"), StringComparison.Ordinal);
        Assert.Equal(InventorySchema.FileText, File.ReadAllText(_scratch[Copy]));
        Assert.DoesNotContain("schema", Run("prepare", "cluster"), StringComparison.Ordinal);
    }

    [Fact]
    public void another_file_with_that_name_stays()
    {
        _scratch.Write(Copy, "{}");

        Run("prepare", "cluster", "--new-cluster");

        Assert.Equal("{}", File.ReadAllText(_scratch[Copy]));
    }

    private string Run(params string[] args)
    {
        var ran = CurrentDirectory.Run(_scratch.Path, args);
        Assert.True(ran.ExitCode == 0, ran.Out + ran.Error);
        return ran.Out + ran.Error;
    }
}
