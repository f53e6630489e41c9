namespace ConsulGen.Cli;

/// <summary>Runs a command of the engine that can lose data, and that may also deploy the inventory.</summary>
internal static class DisasterRun
{
    /// <returns>The exit code.</returns>
    public static int Run(
        string command,
        IEnumerable<string> arguments,
        Workspace workspace,
        DisasterOptions options,
        CliContext context
    )
    {
        var launcher = new Launcher(workspace, options, context);
        launcher.Confirm = Confirm;
        var result = launcher.Run(command, arguments);
        var code = launcher.Report(result);
        context.Note($"{result.Summary} {workspace.DescribeSaved(mayCommit: result.HasSucceeded)}".TrimEnd());
        return code;

        ImmutableArray<string>? Confirm(EngineMessage preview)
        {
            var gate = PlanGate.Create(preview, workspace, options, context);
            var format = new PlanTextFormat(FindingReport.UseColor(options.Color, context), context.Out);
            if (gate.Plan is { } plan)
            {
                context.Out.Write($"`{command}` also deploys the inventory, which differs from the deployed one:\n\n");
                // The plan knows nothing of the lost data, so it mustn't call this run safe.
                if (plan.Verdict == Verdict.Blocked)
                    format.WriteJudgment(plan);
                format.WritePreview(plan, [], []);
                context.Out.WriteLine();
            }

            if (gate.Approvals is null)
            {
                var risks = gate.Plan!.Risks.Where(risk => risk.Severity == Severity.Error).Select(risk => risk.Rule);
                var names = string.Join(',', risks.Distinct());
                context.Out.WriteLine($"Undo that change for `{command}`, or accept its risks with --accept {names}.");
                return null;
            }

            if (!launcher.ConfirmLoss(preview, options.Yes))
                return null;
            if (preview.Deploys)
                workspace.Save();
            return gate.Approvals;
        }
    }
}
