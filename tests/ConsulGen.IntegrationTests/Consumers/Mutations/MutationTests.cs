using System.Collections.Concurrent;

namespace ConsulGen.Tests.Consumers.Mutations;

/// <summary>
/// <c>consul validate</c> and lint judge the same mistakes in a valid configuration. <c>explanations.tsv</c> explains
/// their differences. <c>CONSULGEN_MUTATIONS</c> sets the number for each release.
/// </summary>
public class MutationTests
{
    private const int Standard = 250;

    private static readonly ConcurrentDictionary<string, Lazy<IReadOnlyList<Disagreement>>> Tried = new(
        StringComparer.Ordinal
    );

    public static TheoryData<string> Versions => ConsulBinaries.Versions;

    private static int Count =>
        int.TryParse(Environment.GetEnvironmentVariable("CONSULGEN_MUTATIONS"), out var count) ? count : Standard;

    [ConditionalTheory(Needs.Consul)]
    [MemberData(nameof(Versions))]
    public void lint_agrees_with_consul_validate(string version)
    {
        var unexplained = Disagreements(version)
            .Where(d => !Explanation.All.Any(d.IsExplainedBy))
            .Select(d => d.ToString())
            .ToList();

        Assert.True(
            unexplained.Count == 0,
            $"{unexplained.Count} of {Count} without an explanation:\n{string.Join("\n", unexplained)}"
        );
    }

    [Fact]
    public void every_known_difference_has_an_explanation() =>
        Assert.All(Explanation.All, explanation => Assert.Contains(explanation.Class, Explanation.Classes));

    [ConditionalTheory(Needs.Consul)]
    [ConsulRelease("1.1.0", "1.6.5", "1.8.4", "1.10.11", "1.12.9", "1.18.2", "1.21.4")]
    public void no_explanation_is_unused(params string[] versions)
    {
        var all = versions.SelectMany(Disagreements).ToList();

        Assert.Equal(
            "",
            string.Join(
                "\n",
                Explanation
                    .All.Where(e => !all.Any(d => d.IsExplainedBy(e)))
                    .Select(e => $"{e.Who} {e.Mutation}: {e.Why}")
            )
        );
    }

    private static IReadOnlyList<Disagreement> Disagreements(string version) =>
        Tried.GetOrAdd(version, v => new Lazy<IReadOnlyList<Disagreement>>(() => Try(v))).Value;

    private static IReadOnlyList<Disagreement> Try(string name)
    {
        var version = ConsulVersion.Parse(name) ?? throw new InvalidOperationException($"{name} is no version");
        using var directory = new ScratchDirectory();
        var subjects = ((string[])["server", "client"]).ToDictionary(
            r => r,
            r => new Subject(name, r, directory),
            StringComparer.Ordinal
        );
        var found = new ConcurrentBag<Disagreement>();
        var mutations = MutationSource.Take(version, subjects["server"].Base.HasProxy, Count);
        Parallel.For(
            0,
            mutations.Count,
            new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount },
            i =>
            {
                if (subjects[mutations[i].Role].Try(mutations[i], i, directory) is var (refuses, said))
                    found.Add(new Disagreement(version, mutations[i], refuses, said));
            }
        );
        return [.. found.OrderBy(d => d.Mutation.ToString(), StringComparer.Ordinal)];
    }

    /// <summary>An agent with its findings before the mutation.</summary>
    private sealed class Subject
    {
        private readonly string _version;
        private readonly HashSet<string> _lines;
        private readonly HashSet<string> _rules;

        public Subject(string version, string role, ScratchDirectory directory)
        {
            _version = version;
            Base = new MutationBase(version, role);
            var valid = Base.Compile(null);
            var ran = Validate(directory.Write(role + ".json", Base.Valid));
            Assert.Equal("", Errors(valid));
            Assert.True(ran.ExitCode == 0, ran.Out + ran.Error);
            _lines = [.. Lines(ran)];
            _rules = [.. valid.Findings.Select(f => f.Rule)];
        }

        public MutationBase Base { get; }

        /// <summary>
        /// The one that objects alone, with its message: consul or lint refuses it, or only consul warns.
        /// </summary>
        public (string Who, string Said)? Try(Mutation mutation, int number, ScratchDirectory directory)
        {
            var compilation = Base.Compile(mutation);
            var ran = Validate(directory.Write($"{number}.json", Base.Document(mutation, compilation)));
            var said = string.Join(' ', Lines(ran).Where(l => !_lines.Contains(l)));
            return (ran.ExitCode == 0, compilation.HasErrors) switch
            {
                (false, false) => ("consul", said),
                (true, true) => ("lint", Errors(compilation)),
                (true, false) when said.Length > 0 && compilation.Findings.All(f => _rules.Contains(f.Rule)) => (
                    "warning",
                    said
                ),
                _ => null,
            };
        }

        private ProgramResult Validate(string file) => Run.Program(ConsulBinaries.Path(_version), ["validate", file]);

        private static string[] Lines(ProgramResult ran) =>
            (ran.Out + ran.Error).Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

        private static string Errors(Compilation compilation) =>
            string.Join("; ", compilation.Findings.Where(f => f.Severity == Severity.Error).Select(Inputs.Show));
    }

    private sealed record Disagreement(ConsulVersion Version, Mutation Mutation, string Who, string Said)
    {
        public bool IsExplainedBy(Explanation explanation) => explanation.Covers(Version, Who, Mutation);

        public override string ToString() => $"{Version} {Mutation}\n    {Who}: {Said}";
    }
}
