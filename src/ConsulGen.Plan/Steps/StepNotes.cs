namespace ConsulGen.Plan;

/// <summary>Explains commands whose reason isn't obvious, at the first step that has them.</summary>
internal static class StepNotes
{
    public static ImmutableArray<Stage> Add(ImmutableArray<Stage> stages)
    {
        var shown = new HashSet<string>(StringComparer.Ordinal);
        return [.. stages.Select(stage => stage with { Steps = [.. stage.Steps.Select(Explain)] })];

        Step Explain(Step step) => step with { Notes = [.. step.Notes, .. Find(step.Actions).Where(shown.Add)] };
    }

    private static IEnumerable<string> Find(ImmutableArray<StepAction> actions)
    {
        if (actions.SkipWhile(a => !HostCommands.IsInstallOnly(a)).Any(a => a is StopAgent))
            yield return "`--no-start` validates and installs the files while Consul still runs.";
        if (actions.Any(a => a is InstallFiles { Force: true }))
            yield return "`--force` is needed because the machine doesn't have the new address yet.";
        if (actions.Any(a => a is InstallFiles) && actions.Any(a => a is AllowNetwork))
            yield return "The new firewall blocks old addresses that are still in use, so a temporary rule lets them "
                + "in."
                + (actions[^1] is AllowNetwork ? " Add it after install.sh, which resets the firewall." : "");
    }
}
