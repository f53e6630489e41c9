using System.Diagnostics.CodeAnalysis;

namespace ConsulGen.Cli.Commands;

/// <summary>
/// All commands, in the order in which help, the manual page and the completions show them. To add one, write a class
/// in this directory, and add a line here.
/// </summary>
internal static class AllCommands
{
    private static readonly (Type Options, Func<object, CliContext, int> Run)[] All =
    [
        Command<AuditOptions>(AuditCommand.Run),
        Command<InitOptions>(InitCommand.Run),
        Command<ImportOptions>(ImportCommand.Run),
        Command<CheckOptions>(CheckCommand.Run),
        Command<LintOptions>(LintCommand.Run),
        Command<PlanOptions>(PlanCommand.Run),
        Command<SecretsOptions>(SecretsCommand.Run),
        Command<BuildOptions>(BuildCommand.Run),
        Command<PrepareOptions>(PrepareCommand.Run),
        Command<ExportOptions>(ExportCommand.Run),
        Command<ApplyOptions>(ApplyCommand.Run),
        Command<StatusOptions>(StatusCommand.Run),
        Command<ExecOptions>(ExecCommand.Run),
        Command<RestartOptions>(RestartCommand.Run),
        Command<RecoverOptions>(RecoverCommand.Run),
        Command<RestoreOptions>(RestoreCommand.Run),
        Command<DestroyOptions>(DestroyCommand.Run),
        Command<InspectOptions>(InspectCommand.Run),
        Command<TransitionOptions>(TransitionCommand.Run),
        Command<ExplainOptions>(ExplainCommand.Run),
        Command<TemplateOptions>(TemplateCommand.Run),
        Command<SchemaOptions>(SchemaCommand.Run),
        Command<CompletionOptions>((options, context) => CompletionCommand.Run(options, Usage(), context)),
        Command<HelpOptions>(HelpCommand.Run),
        Command<ManOptions>((_, context) => ManCommand.Run(Usage(), context)),
    ];

    /// <summary>The option classes of the commands.</summary>
    public static IEnumerable<Type> Options => All.Select(v => v.Options);

    /// <summary>
    /// Returns the option class of the command, or all classes if the command is unknown. The parser takes time for
    /// each class that it gets.
    /// </summary>
    public static Type[] FindOptions(string? command)
    {
        var named = Options.FirstOrDefault(t => t.Name.Equals($"{command}Options", StringComparison.OrdinalIgnoreCase));
        return named is null ? [.. Options] : [named];
    }

    /// <summary>The whole command line, for the completions and the manual page.</summary>
    public static ProgramUsage Usage() => ProgramUsage.FromOptions(Options);

    public static int Run(object options, CliContext context)
    {
        var run = Array.Find(All, v => v.Options == options.GetType()).Run;
        context = context with { IsQuiet = options is CommandOptions { Quiet: true } };
        return context.IsQuiet ? run(options, context) : context.Progress.Run(() => run(options, context));
    }

    /// <typeparam name="T">CommandLineParser creates it by reflection, so the native build must keep all of
    /// it.</typeparam>
    private static (Type, Func<object, CliContext, int>) Command<
        [DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.All)] T
    >(Func<T, CliContext, int> run) => (typeof(T), (options, context) => run((T)options, context));
}
