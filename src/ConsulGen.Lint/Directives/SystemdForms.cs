using System.Net;
using ConsulGen.Core.Consul;
using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;

namespace ConsulGen.Lint;

/// <summary>
/// The kinds of values in systemd's directives. Sources: systemd.exec(5), systemd.resource-control(5),
/// systemd.syntax(7), systemd.time(7) and systemd.unit(5).
/// </summary>
internal static partial class SystemdForms
{
    private const string Infinity = "infinity";
    private const string SizeUnits = "BKMGTPE";
    private const string UnitTypes = "automount|device|mount|path|scope|service|slice|socket|swap|target|timer";
    private const string Ordered = "In `SOFT:HARD`, the first can't be larger";

    /// <summary>The signals of Linux, without <c>SIG</c>.</summary>
    public static readonly string[] Signals = (
        "ABRT ALRM BUS CHLD CONT FPE HUP ILL INT IO KILL PIPE PROF PWR QUIT SEGV STKFLT STOP SYS TERM TRAP TSTP TTIN "
        + "TTOU URG USR1 USR2 VTALRM WINCH XCPU XFSZ"
    ).Split(' ');

    /// <summary>Source: <c>systemd-analyze exit-status</c>, and src/shared/exit-status.c of systemd.</summary>
    private static readonly string[] ExitStatuses = (
        "ADDRESS_FAMILIES APPARMOR BPF CACHE_DIRECTORY CANTCREAT CAPABILITIES CGROUP CHDIR CHOWN CHROOT CONFIG "
        + "CONFIGURATION_DIRECTORY CONFIRM CPUAFFINITY CREDENTIALS DATAERR EXCEPTION EXEC FAILURE FDS GROUP "
        + "INVALIDARGUMENT IOERR IOPRIO KEYRING KSM LIMITS LOGS_DIRECTORY MEMORY MEMORY_THP NAMESPACE NETWORK NICE "
        + "NOHOST NOINPUT NOPERM NOPERMISSION NOTCONFIGURED NOTIMPLEMENTED NOTINSTALLED NOTRUNNING NOUSER "
        + "NO_NEW_PRIVILEGES NUMA_POLICY OOM_ADJUST OSERR OSFILE PAM PERSONALITY PROTOCOL RUNTIME_DIRECTORY SECCOMP "
        + "SECUREBITS SELINUX_CONTEXT SETSCHEDULER SETSID SIGNAL_MASK SMACK_PROCESS_LABEL SOFTWARE STATE_DIRECTORY "
        + "STDERR STDIN STDOUT SUCCESS TEMPFAIL TIMERSLACK UNAVAILABLE USAGE USER"
    ).Split(' ');

    /// <summary>The errors of Linux. Source: errno(3).</summary>
    private static readonly string[] Errors = (
        "E2BIG EACCES EADDRINUSE EADDRNOTAVAIL EADV EAFNOSUPPORT EAGAIN EALREADY EBADE EBADF EBADFD EBADMSG EBADR "
        + "EBADRQC EBADSLT EBFONT EBUSY ECANCELED ECHILD ECHRNG ECOMM ECONNABORTED ECONNREFUSED ECONNRESET EDEADLK "
        + "EDEADLOCK EDESTADDRREQ EDOM EDOTDOT EDQUOT EEXIST EFAULT EFBIG EHOSTDOWN EHOSTUNREACH EHWPOISON EIDRM "
        + "EILSEQ EINPROGRESS EINTR EINVAL EIO EISCONN EISDIR EISNAM EKEYEXPIRED EKEYREJECTED EKEYREVOKED EL2HLT "
        + "EL2NSYNC EL3HLT EL3RST ELIBACC ELIBBAD ELIBEXEC ELIBMAX ELIBSCN ELNRNG ELOOP EMEDIUMTYPE EMFILE EMLINK "
        + "EMSGSIZE EMULTIHOP ENAMETOOLONG ENAVAIL ENETDOWN ENETRESET ENETUNREACH ENFILE ENOANO ENOBUFS ENOCSI "
        + "ENODATA ENODEV ENOENT ENOEXEC ENOKEY ENOLCK ENOLINK ENOMEDIUM ENOMEM ENOMSG ENONET ENOPKG ENOPROTOOPT "
        + "ENOSPC ENOSR ENOSTR ENOSYS ENOTBLK ENOTCONN ENOTDIR ENOTEMPTY ENOTNAM ENOTRECOVERABLE ENOTSOCK ENOTSUP "
        + "ENOTTY ENOTUNIQ ENXIO EOPNOTSUPP EOVERFLOW EOWNERDEAD EPERM EPFNOSUPPORT EPIPE EPROTO EPROTONOSUPPORT "
        + "EPROTOTYPE ERANGE EREMCHG EREMOTE EREMOTEIO ERESTART ERFKILL EROFS ESHUTDOWN ESOCKTNOSUPPORT ESPIPE ESRCH "
        + "ESRMNT ESTALE ESTRPIPE ETIME ETIMEDOUT ETOOMANYREFS ETXTBSY EUCLEAN EUNATCH EUSERS EWOULDBLOCK EXDEV "
        + "EXFULL"
    ).Split(' ');

    public static ValueForm? Find(string name) =>
        name switch
        {
            "assignments" => new(
                AreAssignments,
                "`NAME=VALUE` in quotes, and `%%` for a percent sign. An inventory's key `environment` adds both"
            )
            {
                HasParts = true,
            },
            "boolean" => new(Flag().IsMatch, "`true` or `false`") { Words = ["true", "false"] },
            "command" => new(
                IsCommand,
                "a program's name or absolute path first. Close each quote, and write `%%` for a percent sign"
            )
            {
                HasParts = true,
            },
            "cpus" => new(AreCpus, "numbers and rising ranges, such as `0-3 8`"),
            "errno" => new(IsError, "an error's name, such as `EPERM`")
            {
                Repair = text => [Suggestion.For(text, Errors)],
            },
            "exit-status" => new(ExitStatuses.Contains, "the name of an exit status, such as `TEMPFAIL`")
            {
                Repair = text => [Suggestion.For(text, ExitStatuses)],
            },
            "limits" => CreateLimits(ParseInteger, $"`infinity`, or a whole number without a unit. {Ordered}"),
            "mode" => new(Mode().IsMatch, "an octal mode, such as `0750`"),
            "name" => new(HasValidSpecifiers, "a name"),
            "network" => new(IsNetwork, "an IP address with an optional prefix length"),
            "number" => new(text => ParseInteger(text) >= 0, "a whole number"),
            "path" => new(IsAbsolutePath, "an absolute path without `..`")
            {
                Placeholder = "PATH",
                Repair = text => [text],
            },
            "percentage" => new(text => ParsePercentage(text) <= 100, "a percentage such as `50%`"),
            "quota" => new(text => ParsePercentage(text) > 0, "a percentage of one CPU, such as `200%` for two")
            {
                Repair = RepairQuota,
            },
            "relative-path" => new(IsRelativePath, "a relative path without `..`")
            {
                Repair = text => [StandardDirectory().Replace(text, "")],
            },
            "signal" => new(IsSignal, "a signal such as `SIGTERM`")
            {
                Words = ["SIGTERM", "SIGINT"],
                Repair = text => [text.ToUpperInvariant(), Suggestion.For(text, Signals.Select(s => "SIG" + s))],
            },
            "size" => new(text => ParseSize(text) is not null, "bytes with K, M, G or T") { Repair = RepairSize },
            "size-limits" => CreateLimits(ParseSize, $"`infinity`, or bytes with K, M, G or T. {Ordered}") with
            {
                Repair = RepairSize,
            },
            "slice" => new(text => IsUnit(text) && Slice().IsMatch(text), "a name that ends with `.slice`")
            {
                Repair = text => [text + ".slice"],
            },
            "syscall" => new(SystemCall().IsMatch, "the name of a system call"),
            "text" => new(HasValidSpecifiers, "a text with `%%` for each percent sign"),
            "time" => new(TimeSpan().IsMatch, "`infinity`, or a time such as `90s` or `1min 30s`")
            {
                Words = [Infinity],
                Repair = text => [text.ToLowerInvariant(), text.TrimEnd('s')],
            },
            "time-limits" => CreateLimits(text => TimeSpan().IsMatch(text) ? 0 : null, "`infinity`, or a time"),
            "unit" => new(IsUnit, "a unit's name with its suffix, such as `time-sync.target`") { Repair = RepairUnit },
            "url" => new(IsLink, "a URL that starts with http://, https://, file:/, info: or man:"),
            "variable" => new(Variable().IsMatch, "the name of a variable"),
            _ => null,
        };

    /// <summary>Null for other texts. As in C, a number with a leading zero is octal.</summary>
    public static double? ParseInteger(string text)
    {
        if (Integer().Match(text) is not { Success: true } match)
            return null;
        var radix = match.Groups["base"].Value.ToUpperInvariant() switch
        {
            "" => 10,
            "0X" => 16,
            "0B" => 2,
            _ => 8,
        };
        var digits = match.Groups["digits"].Value.Select(digit => Convert.ToInt32($"{digit}", 16)).ToList();
        if (digits.Exists(digit => digit >= radix))
            return null;
        var number = digits.Aggregate(0d, (sum, digit) => (sum * radix) + digit);
        return number < ulong.MaxValue ? (text[0] == '-' ? -number : number) : null;
    }

    /// <summary>One limit, or a soft and a hard one.</summary>
    private static ValueForm CreateLimits(Func<string, double?> parse, string expected)
    {
        return new(Accepts, expected) { Words = [Infinity] };

        bool Accepts(string text)
        {
            var limits = text.Split(':').Select(part => part == Infinity ? double.MaxValue : parse(part)).ToList();
            return limits.Count <= 2 && limits[0] >= 0 && limits[0] <= limits[^1];
        }
    }

    /// <summary>In bytes. A size can have several parts with falling units, such as <c>1G 512M</c>.</summary>
    private static double? ParseSize(string text)
    {
        if (Size().Match(text) is not { Success: true } size)
            return null;
        var exponents = size.Groups["unit"].Captures.Select(unit => unit.Length == 0 ? -1 : Exponent(unit)).ToList();
        if (exponents.Zip(exponents.Skip(1)).Any(pair => pair.First <= pair.Second))
            return null;
        var numbers = size.Groups["number"].Captures.Select(n => double.Parse(n.Value, CultureInfo.InvariantCulture));
        var bytes = numbers.Zip(exponents, (number, exponent) => number * Math.Pow(1024, Math.Max(0, exponent))).Sum();
        return bytes < ulong.MaxValue ? bytes : null;

        static int Exponent(Capture unit) => SizeUnits.IndexOf(unit.Value, StringComparison.Ordinal);
    }

    private static double? ParsePercentage(string text) =>
        Percentage().IsMatch(text)
            ? double.Parse(text[..^1], CultureInfo.InvariantCulture)
                / (text[^1] switch { '%' => 1, '‰' => 10, _ => 100 })
            : null;

    private static IEnumerable<string> RepairSize(string text) =>
        [text.ToUpperInvariant().TrimEnd('B').TrimEnd('I')];

    /// <summary>A small number probably counts CPUs.</summary>
    private static IEnumerable<string> RepairQuota(string text) =>
        double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number)
            ? [string.Create(CultureInfo.InvariantCulture, $"{(number < 10 ? number * 100 : number):0.##}%")]
            : [];

    private static IEnumerable<string> RepairUnit(string text)
    {
        var dot = text.LastIndexOf('.');
        if (dot > 0)
            return Suggestion.For(text[(dot + 1)..], UnitTypes.Split('|')) is { } type ? [$"{text[..dot]}.{type}"] : [];
        var isTarget = text is "network" or "network-online" or "multi-user" or "time-sync" or "local-fs";
        return [text + (isTarget ? ".target" : ".service")];
    }

    private static bool IsSignal(string text)
    {
        var name = text is ['S', 'I', 'G', .. var rest] ? rest : text;
        return ParseInteger(text) is >= 1 and <= 64 || Signals.Contains(name) || RealTimeSignal().IsMatch(name);
    }

    private static bool IsError(string text) =>
        ParseInteger(text) is >= 1 and <= 4095 || Errors.Contains(text, StringComparer.OrdinalIgnoreCase);

    private static bool AreCpus(string text) =>
        Cpus().IsMatch(text)
        && text.Split([' ', ','], StringSplitOptions.RemoveEmptyEntries)
            .Select(range => Array.ConvertAll(range.Split('-'), ParseInteger))
            .All(ends => ends[0] <= ends[^1] && ends[^1] < 8192);

    private static bool IsNetwork(string text) =>
        text.Split('/') switch
        {
            [var address] => Address.IsIP(address),
            [var address, var length] => Address.IsIP(address)
                && ParseInteger(length) is >= 0 and var bits
                && bits <= IPAddress.Parse(address).GetAddressBytes().Length * 8,
            _ => false,
        };

    private static bool HasValidSpecifiers(string text) => TextWithSpecifiers().IsMatch(text);

    /// <summary>A specifier at the start can stand for a directory, as <c>%t</c> does.</summary>
    private static bool IsAbsolutePath(string text) =>
        (text.StartsWith('/') || (text is ['%', var letter, ..] && char.IsAsciiLetter(letter))) && IsNormalized(text);

    private static bool IsRelativePath(string text) => !text.StartsWith('/') && IsNormalized(text);

    private static bool IsNormalized(string path) => HasValidSpecifiers(path) && !path.Split('/').Contains("..");

    private static bool IsUnit(string text) => HasValidSpecifiers(text) && UnitName().IsMatch(text);

    private static bool IsLink(string text) => HasValidSpecifiers(text) && Link().IsMatch(text);

    private static bool IsCommand(string text) =>
        HasValidSpecifiers(text)
        && ClosedQuotes().IsMatch(text)
        && Systemd.SplitWords(text.Replace('\t', ' ')).FirstOrDefault() is { } first
        && first.TrimStart('-', '@', ':', '+', '!', '|') is var program
        && (program == "" ? first.Contains('|', StringComparison.Ordinal) : IsProgram(program));

    private static bool IsProgram(string path) =>
        !path.EndsWith('/') && (path[0] is '/' or '%' || !path.Contains('/', StringComparison.Ordinal));

    /// <summary>Also rejects what looks like a URL's escape, such as <c>%C3</c>, but has a specifier in it.</summary>
    private static bool AreAssignments(string text) =>
        HasValidSpecifiers(text)
        && !UrlEscape().IsMatch(text.Replace("%%", "", StringComparison.Ordinal))
        && QuotedText().IsMatch(text)
        && Systemd.SplitWords(text).All(Assignment().IsMatch);

    [GeneratedRegex(
        @"^(1|yes|y|true|t|on|0|no|n|false|f|off)\z",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant
    )]
    private static partial Regex Flag();

    [GeneratedRegex(@"^[-+]?(?<base>0[xXbBoO]?)?(?<digits>[0-9a-fA-F]{1,64})\z")]
    private static partial Regex Integer();

    [GeneratedRegex(@"^(\+?(?<number>(?>[0-9]{1,20}(\.[0-9]*)?)) *(?<unit>[BKMGTPE]?) *){1,8}\z")]
    private static partial Regex Size();

    [GeneratedRegex(@"^\+?[0-9]{1,7}((\.[0-9]{1,2})?%|(\.[0-9])?‰|‱)\z")]
    private static partial Regex Percentage();

    [GeneratedRegex(@"^0*[0-7]{1,4}\z")]
    private static partial Regex Mode();

    [GeneratedRegex(@"^,*((?>\+?[0-9]+(-[0-9]+)?)[ ,]*)+\z")]
    private static partial Regex Cpus();

    [GeneratedRegex(@"^RT(MIN(\+[0-9]{1,2})?|MAX(-[0-9]{1,2})?)\z")]
    private static partial Regex RealTimeSignal();

    /// <summary>A call, or anything with the error that it returns. The kernel decides which calls exist.</summary>
    [GeneratedRegex(@"^([a-z_][a-z0-9_]*|@?[a-z0-9_-]+:[A-Za-z0-9]+)\z")]
    private static partial Regex SystemCall();

    [GeneratedRegex(@"^([A-Za-z_][A-Za-z0-9_]*|.*%[A-Za-z].*)\z")]
    private static partial Regex Variable();

    [GeneratedRegex("^/(run|var/(run|lib|cache|log)|etc)/")]
    private static partial Regex StandardDirectory();

    [GeneratedRegex(
        @"^(infinity|((?>\+?[0-9]{1,12}(\.[0-9]+)?|\.[0-9]+)(?![0-9.]) *(seconds?|sec|s|minutes?|min|months?|M|msec|ms"
            + @"|m|hours?|hr|h|days?|d|weeks?|w|years?|y|usec|us|µs|μs)? *)+)\z",
        RegexOptions.ExplicitCapture
    )]
    private static partial Regex TimeSpan();

    /// <summary>systemd keeps a percent sign unless a letter or a digit follows it.</summary>
    [GeneratedRegex(@"^([^%]|%[%aAbBcCdDEfgGhHiIjJlLmMnNopPqrRsStTuUvVwWyY]|%(?![%A-Za-z0-9]))*\z")]
    private static partial Regex TextWithSpecifiers();

    /// <summary>A specifier at the end can contain the suffix, as <c>%n</c> does.</summary>
    [GeneratedRegex($@"^(?!@)[A-Za-z0-9:_.\\%@-]{{0,245}}((?<=.)\.({UnitTypes})|%[A-Za-z])\z")]
    private static partial Regex UnitName();

    [GeneratedRegex(@"(\.slice|%[A-Za-z])\z")]
    private static partial Regex Slice();

    [GeneratedRegex(@"^(https?://|file:/|info:|man:)[ -~]+\z")]
    private static partial Regex Link();

    [GeneratedRegex("%[0-9A-F]{2}")]
    private static partial Regex UrlEscape();

    [GeneratedRegex("""^(?:[^"'\\]|\\.|"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*')*\\?\z""")]
    private static partial Regex ClosedQuotes();

    /// <summary>Each quote is closed, and each backslash starts an escape of C.</summary>
    [GeneratedRegex(
        """^(?:[^"'\\]|\\[abfnrtvsx\\"'0-7uU]|"(?:[^"\\]|\\[abfnrtvsx\\"'0-7uU])*"|"""
            + """'(?:[^'\\]|\\[abfnrtvsx\\"'0-7uU])*')*\z"""
    )]
    private static partial Regex QuotedText();

    [GeneratedRegex("^[A-Za-z_][A-Za-z0-9_]*=")]
    private static partial Regex Assignment();
}
