using ConsulGen.Core.Formats;
using ConsulGen.Core.Inventories;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Core.Bundles;

/// <summary>Renders the files of apps, and checks the templates that the inventory has for them.</summary>
public static class AppTemplates
{
    private const string SampleToken = "01234567-89ab-cdef-0123-456789abcdef";

    /// <summary>Reports the mistakes in each app's own files and policy, on the first host that shows them.</summary>
    public static void Check(Topology topology, FindingBag findings)
    {
        var failed = new HashSet<SourceSpan>();
        foreach (var agent in topology.Agents)
            foreach (var app in agent.Apps)
            {
                if (app.OwnPolicy is { } policy)
                    CheckOnce(policy, () => app.ReadOwnRules(agent, findings));
                foreach (var (name, file) in app.OwnFiles)
                {
                    var variables = ListVariables(app, agent, topology.RequiredSecrets.For(agent));
                    CheckOnce(file, () => CheckFile(name, file, variables, findings));
                }
            }

        void CheckOnce(AppTemplate template, Action check)
        {
            var before = findings.Findings.Count;
            if (!failed.Contains(template.Source.Span))
                check();
            if (findings.Findings.Count > before)
                failed.Add(template.Source.Span);
        }
    }

    internal static MapValue ListVariables(App app, Agent agent, IEnumerable<SecretCopy> secrets) =>
        app.Variables(agent, hasToken: secrets.Any(copy => copy.Name == app.SecretName));

    /// <param name="name">A key of <see cref="App.Files"/>.</param>
    /// <returns>Empty if the host doesn't get the file.</returns>
    internal static string RenderFile(App app, string name, MapValue variables, TemplateSet templates)
    {
        var escape = Escapes.ForPath(name);
        if (app.OwnFiles.TryGetValue(name, out var own))
            return own.Render(variables, escape).Text;
        if (app.Preset.Files.Map(name).Text("template") is not { } template)
            return "";
        if (templates.IsReplaced(template) && ChangesToken(variables, Render))
            templates.Reject(template, DescribeChangedToken(templates.FindReplacement(template)!.Text));
        return Render(variables);

        string Render(MapValue values) => templates.Render(template, escape, values);
    }

    private static void CheckFile(string name, AppTemplate file, MapValue variables, FindingBag findings)
    {
        var escape = Escapes.ForPath(name);
        var (text, problems) = file.Render(variables, escape);
        foreach (var problem in problems)
            AppTemplate.Report(file.Source, problem, findings);
        if (ChangesToken(variables, values => file.Render(values, escape).Text))
            AppTemplate.Report(file.Source, DescribeChangedToken(file.Source.Text), findings);
        else if (!HasToken(variables) && text.Contains(App.TokenMark, StringComparison.Ordinal))
            findings.Add(
                TemplateSet.Rule,
                file.Locate(App.TokenMark),
                $"`{App.TokenMark}` stands for the app's token, but the app has none on this host.",
                "Write `{{ token }}`, which is empty without ACLs."
            );
    }

    private static TemplateProblem DescribeChangedToken(string template) =>
        new(
            "This template changes `token`, so the host can't fill in the real token.",
            Math.Max(0, template.IndexOf("token |", StringComparison.Ordinal)),
            "token".Length,
            "Write `{{ token }}` without a filter. A token needs no escaping."
        );

    private static bool HasToken(MapValue variables) => variables.Text("token") == App.TokenMark;

    /// <summary>
    /// Whether a template changes the token, for example with a filter. The host replaces a mark with the token, so the
    /// result must be the same as if the template had been rendered with a real token.
    /// </summary>
    private static bool ChangesToken(MapValue variables, Func<MapValue, string> render)
    {
        var withSample = Merge.Maps(variables, MapValue.Derived(("token", SampleToken)));
        return HasToken(variables) && FillIn(render(variables)) != FillIn(render(withSample));

        static string FillIn(string text) => text.Replace(App.TokenMark, SampleToken, StringComparison.Ordinal);
    }
}
