namespace ConsulGen.Core;

/// <summary>The limit of open files in an agent's unit, or in the inventory's overrides of it.</summary>
internal static class FileLimit
{
    private const long Standard = 65536;

    /// <summary>The generated limit, which is at least what the agent's settings need.</summary>
    public static string Derived(Agent agent) =>
        Math.Max(Standard, RequiredFileLimit.ForAgent(agent)).ToString(CultureInfo.InvariantCulture);
}
