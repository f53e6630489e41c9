using System.Collections.Concurrent;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Core.Inventories;

/// <summary>
/// A team's replacement for a built-in template. It collects its problems while the hosts are rendered, on any number
/// of threads, until <see cref="Report"/>.
/// </summary>
/// <param name="key">Its entry in the inventory's <c>templates</c>.</param>
internal sealed class OwnTemplate(Entry key, SourceText source, Template template)
{
    private const int MaxCharacters = 16 * 1024 * 1024;

    /// <summary>Enough for the usual file of one host.</summary>
    private const int MinSteps = 10_000;

    /// <summary>A file that runs out of steps is rendered again with this many times as many.</summary>
    private const int StepFactor = 4;

    /// <summary>For each limit of steps, the number of files that have exceeded it.</summary>
    private readonly ConcurrentDictionary<int, int> _longFiles = [];

    private readonly ConcurrentDictionary<TemplateProblem, bool> _problems = [];
    private readonly ConcurrentDictionary<TemplateProblem, bool> _rejections = [];
    private volatile bool _isUsed;
    private volatile bool _isReported;
    private volatile TemplateProblem? _exceededLimit;

    public SourceText Source => source;

    public Template Template => template;

    private bool HasProblems => _exceededLimit is not null || !_problems.IsEmpty || !_rejections.IsEmpty;

    public static Finding Describe(string name, SourceText source, TemplateProblem problem) =>
        new(
            TemplateSet.Rule,
            Severity.Error,
            problem.SpanIn(source),
            problem.Message,
            problem.Help ?? $"Compare it with the built-in template: run `consulgen template {name}`."
        );

    /// <returns>An empty text if the template has a problem with these values.</returns>
    public string Render(object model, Func<string, string> escape, MapValue variables)
    {
        _isUsed = true;
        for (var steps = MinSteps; _exceededLimit is null; steps *= StepFactor)
        {
            var limits = new TemplateLimits(Math.Min(steps, TemplateLimits.TotalSteps), MaxCharacters);
            var (text, problems) = template.Render(model, escape, limits, variables);
            if (problems.Count == 0)
                return text.Length == 0 || text.EndsWith('\n') ? text : text + "\n";
            if (IsOutOfSteps(problems[0]) && MayExceed(steps))
                continue;
            RequireUnreported(problems[0]);
            if (IsOverLimit(problems[0]))
                _exceededLimit = problems[0];
            problems.ForEach(problem => _problems[problem] = true);
            break;
        }

        return "";
    }

    /// <summary>Records that the text isn't what its emitter needs.</summary>
    public void Reject(TemplateProblem problem)
    {
        RequireUnreported(problem);
        _rejections[problem] = true;
    }

    /// <summary>Reports the problems of all files, or that there was no file.</summary>
    public void Report(FindingBag findings)
    {
        _isReported = true;
        if (!_isUsed)
            UnusedSettings.Report(
                findings,
                key.KeySpan,
                $"templates.{key.Key}",
                "no file of this bundle comes from that template",
                "Remove it, or turn on the feature that it is for."
            );
        // A limit ends the rendering early, and an emitter rejects the empty text of a file with a problem.
        var problems = _exceededLimit is { } limit ? [limit] : (_problems.IsEmpty ? _rejections : _problems).Keys;
        foreach (var problem in problems.OrderBy(p => p.Offset).ThenBy(p => p.Message + p.Help, StringComparer.Ordinal))
            findings.Add(Describe(key.Key, source, problem));
    }

    // Fluid has one type of exception for all its errors.
    private static bool IsOverLimit(TemplateProblem problem) =>
        problem.Message.StartsWith("The maximum ", StringComparison.Ordinal);

    private static bool IsOutOfSteps(TemplateProblem problem) =>
        IsOverLimit(problem) && problem.Message.Contains(" steps ", StringComparison.Ordinal);

    /// <summary>
    /// The longer a file takes, the fewer hosts may have such a file, so that 10,000 hosts don't take 10,000 times as
    /// long. The order of the hosts doesn't matter.
    /// </summary>
    private bool MayExceed(int steps) =>
        (_isReported ? 1 : _longFiles.AddOrUpdate(steps, 1, (_, count) => count + 1))
        <= TemplateLimits.TotalSteps / steps;

    /// <summary>Nobody would see a first problem after the report, so that is a bug of ConsulGen.</summary>
    private void RequireUnreported(TemplateProblem problem)
    {
        if (_isReported && !HasProblems)
            throw new InvalidOperationException($"{key.Key}: {problem.Message}");
    }
}
