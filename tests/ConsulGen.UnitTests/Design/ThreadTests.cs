using System.Reflection;

namespace ConsulGen.Tests.Design;

/// <summary>No result depends on the timing of threads.</summary>
public sealed class ThreadTests
{
    /// <summary>Races are too rare to provoke, so this looks for types that change when they are only read.</summary>
    [Fact]
    public void no_rule_keeps_an_object_that_fills_itself_lazily()
    {
        const BindingFlags Private = BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;
        var fields = ((Type[])[typeof(DocumentedRule), typeof(Planner), typeof(ConsulGen.Audit.Auditor)])
            .SelectMany(type => type.Assembly.GetTypes())
            .Where(type => type.IsAssignableTo(typeof(DocumentedRule)))
            .SelectMany(type => type.GetFields(Private));
        Type[] lazyTypes = [typeof(Capture), typeof(GroupCollection), typeof(MatchCollection), typeof(JsonNode)];

        Assert.DoesNotContain(fields, field => lazyTypes.Any(field.FieldType.IsAssignableTo));
    }

    /// <summary>xunit ignores the definition of a collection in another project, and runs it beside the rest.</summary>
    [Theory]
    [InlineData("tests/ConsulGen.UnitTests")]
    [InlineData("tests/ConsulGen.IntegrationTests")]
    public void a_test_that_changes_the_current_directory_runs_alone(string project)
    {
        var files = Directory
            .GetFiles(Repository.PathOf(project), "*.cs", SearchOption.AllDirectories)
            .ToDictionary(path => path, File.ReadAllText);
        var alone = files
            .Values.Select(code => Regex.Match(code, @"\[CollectionDefinition\((.+), DisableParallelization = true"))
            .Where(definition => definition.Success)
            .Select(definition => $"[Collection({definition.Groups[1].Value})]")
            .ToList();
        var changing = files.Where(file => Regex.IsMatch(file.Value, @"CurrentDirectory(\.Run\(|\(\w| = )")).ToList();

        Assert.NotEmpty(changing);
        Assert.Empty(changing.Where(file => !alone.Exists(file.Value.Contains)).Select(file => file.Key));
    }

    [Fact]
    public void the_first_action_decides_the_error_even_if_it_fails_last()
    {
        using var secondHasFailed = new ManualResetEventSlim();

        var error = Assert.Throws<IOException>(() => ParallelWork.For(2, Fail, portion: 1));

        Assert.Equal("action 0", error.Message);

        void Fail(int index)
        {
            // If no second thread is free, the actions run in order.
            if (index == 0 && secondHasFailed.Wait(TimeSpan.FromSeconds(1)))
                Thread.Sleep(50);
            secondHasFailed.Set();
            throw new IOException($"action {index}");
        }
    }
}
