namespace ConsulGen.Tests.Usage;

public class OptionCheckTests
{
    [Theory]
    [InlineData("build --force=false a", "build a")]
    [InlineData("build a --force=TRUE -q=false", "build a --force")]
    [InlineData("apply --yes=false --prune-all=False", "apply")]
    [InlineData("build -qo out a", "build a --quiet --output out")]
    [InlineData("build -oout --output=out -o=out", "build --output out")]
    [InlineData("build --output=-out - -- -a", "build - --output -out -- -a")]
    [InlineData("apply --limit a --limit=b,c", "apply --limit a,b,c")]
    [InlineData("apply --prune= --yes", "apply --prune  --yes")]
    [InlineData("import --kv a --api --kv=b", "import --kv a --kv b --api")]
    [InlineData("check --base --help", "check --help")]
    public void each_form_of_an_option_means_the_same(string line, string expected)
    {
        var words = line.Split(' ');
        Assert.Equal(expected, string.Join(' ', OptionCheck.Normalize(words, AllCommands.FindOptions(words[0])[0])));
    }

    [Theory]
    [InlineData("check a.yml --base", "--base needs")]
    [InlineData("check --base --no-bundle", "--base needs")]
    [InlineData("check --base=", "but is empty")]
    [InlineData("check --base ", "but is empty")]
    [InlineData("build -qo", "--output needs DIR")]
    [InlineData("apply --limit -- -v", "--limit needs")]
    [InlineData("apply --limit ,", "but is empty")]
    [InlineData("apply --yes=no", "--yes takes no value")]
    [InlineData("apply --prune-all=", "--prune-all takes no value")]
    [InlineData("lint --fix false a.yml", "--fix takes no value")]
    [InlineData("build --force --force=false", "has several")]
    public void a_missing_or_doubtful_value_is_a_usage_error(string line, string message)
    {
        var ran = Tool.Run(line.Split(' '));

        Assert.Equal(2, ran.ExitCode);
        Assert.Contains(message, ran.Error, StringComparison.Ordinal);
    }
}
