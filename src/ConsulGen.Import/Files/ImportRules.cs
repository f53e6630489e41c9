using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Import;

/// <summary>
/// The names of an import's messages. <see cref="ConfigText"/> has those for syntax errors.
/// </summary>
public static class ImportRules
{
    /// <summary>A setting of an agent or its unit that the inventory lacks. It is a to-do.</summary>
    public const string LeftOut = "left-out";

    /// <summary>A line of a unit that has no effect, although its author has meant it to. It is a to-do.</summary>
    public const string IgnoredLine = "ignored-line";

    /// <summary>Something beside the agents, such as a policy, that the inventory doesn't contain.</summary>
    public const string NotCarriedOver = "not-carried-over";

    /// <summary>A key that Consul doesn't have. The lint rule has the same name.</summary>
    public const string UnknownKey = "unknown-agent-key";

    /// <summary>A value that systemd or supervisor can't read. The lint rule has the same name.</summary>
    public const string InvalidDirective = "invalid-directive";

    /// <summary>A name that systemd or supervisor doesn't know. The lint rule has the same name.</summary>
    public const string MisspelledDirective = "misspelled-directive";

    /// <summary>A service that a later one with its ID replaces. The lint rule has the same name.</summary>
    public const string DuplicateServiceId = "duplicate-service-id";

    /// <summary>An unknown value or unread configuration. Lint reports it until the user deletes its comment.</summary>
    public const string Todo = "todo";

    /// <summary>A value that follows from other files.</summary>
    public const string Assumed = "assumed";

    /// <summary>The guess that files in one directory belong to different agents.</summary>
    public const string SeveralAgents = "several-agents";

    /// <summary>A secret that was replaced by a reference.</summary>
    public const string Secret = "secret-by-reference";

    /// <summary>A setting that ConsulGen creates itself.</summary>
    public const string SetHere = "set-by-consulgen";

    /// <summary>A file that no Consul agent reads.</summary>
    public const string OtherFile = "other-file";

    /// <summary>A setting that has no effect, because the agent reads another value later.</summary>
    public const string Overridden = "overridden";

    /// <summary>An agent that runs with <c>-dev</c>.</summary>
    public const string DevAgent = "dev-agent";

    /// <summary>Whether the user must resolve such a message before the inventory can be built.</summary>
    public static bool IsTodo(string rule) =>
        rule is Todo or LeftOut or IgnoredLine or UnknownKey or DuplicateServiceId
        || rule is InvalidDirective or MisspelledDirective;

    public static Severity SeverityOf(string rule) =>
        rule switch
        {
            ConfigText.SyntaxRule or Limits.Rule => Severity.Error,
            Secret or Assumed or SeveralAgents or SetHere or OtherFile or Overridden => Severity.Info,
            _ => Severity.Warning,
        };
}
