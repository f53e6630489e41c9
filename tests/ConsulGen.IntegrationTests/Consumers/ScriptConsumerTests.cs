namespace ConsulGen.Tests.Consumers;

/// <summary>Shells and shellcheck read all scripts of a bundle.</summary>
/// <remarks>They run alone, because shellcheck needs a core and a gigabyte for <c>install.sh</c>.</remarks>
[Collection(nameof(OneAtATime))]
public class ScriptConsumerTests
{
    /// <summary>Each different script once.</summary>
    private static IEnumerable<string> Scripts =>
        Directory
            .GetFiles(ExampleBundles.PathOf(), "*", SearchOption.AllDirectories)
            .Prepend(BundleHost.Script)
            .Where(f => File.ReadLines(f).FirstOrDefault("") is ['#', '!', .., 's', 'h'])
            .DistinctBy(File.ReadAllText);

    [ConditionalFact(Needs.LinuxHost)]
    public void bash_can_read_every_script() => AssertEachPasses("bash", "-n");

    [ConditionalFact("shellcheck")]
    public void scripts_pass_shellcheck() => AssertEachPasses("shellcheck", "--norc");

    private static void AssertEachPasses(string program, string option) =>
        Assert.All(
            Scripts,
            script => Assert.Equal(new ProgramResult(0, "", ""), Run.Program(program, [option, script]))
        );
}
