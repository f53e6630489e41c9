using ConsulGen.Regenerate;

namespace ConsulGen.Tests.Docs;

public sealed class GeneratedFileTests
{
    [Fact]
    public void each_generated_file_is_current() =>
        Assert.All(Regeneration.ListFiles(Repository.Root), file =>
        {
            var committed = File.ReadAllText(Repository.PathOf(file.Key));
            if (committed != file.Value)
                Assert.Fail($"{file.Key} is outdated in {Golden.FirstDifference(committed, file.Value)}\n{Advice}");
        });

    [Fact]
    public void the_reference_leaves_no_mapping_out() =>
        Assert.Empty(InventoryReference.LeftOut(InventorySchema.FileText));

    private static string Advice => "Run: " + Regeneration.Command;
}
