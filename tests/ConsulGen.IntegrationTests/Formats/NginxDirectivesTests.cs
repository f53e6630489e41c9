namespace ConsulGen.Tests.Formats;

/// <summary>Compares the tables of directives and parameters with Debian 12's nginx 1.22.</summary>
public class NginxDirectivesTests
{
    private const string Module = "/usr/lib/nginx/modules/ngx_stream_module.so";

    [ConditionalFact("nginx", Module)]
    public void nginx_takes_a_directive_unless_the_table_names_another_block_or_build()
    {
        using var directory = new ScratchDirectory();
        var isOld = IsAsOldAsTheTable();
        Parallel.ForEach(
            NginxDirectives.All,
            new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount },
            directive =>
            {
                // nginx reports only the first error, so each directive is tried alone.
                Compare(directive, NginxContext.Server, $"server {{ {directive} }}");
                Compare(directive, NginxContext.Upstream, $"upstream u {{ {directive} }}");
            }
        );

        void Compare(string directive, NginxContext context, string block)
        {
            var requirement = NginxDirectives.FindRequirement(directive, context);
            if (requirement is not null && !isOld)
                return;
            var refusal = Refusal(directory, directive, block);
            var isTaken = !Regex.IsMatch(refusal, "unknown directive|directive is not allowed here");
            var isListed = NginxDirectives.SpansOf(directive).Contains(context) && requirement is null;
            Assert.True(isListed == isTaken, $"{block}: {refusal}");
        }
    }

    [ConditionalTheory("nginx", Module)]
    [InlineData("listen", "server { return x; listen 127.0.0.1:18500 PARAMETER }")]
    [InlineData("server", "upstream u { server 127.0.0.1:1; server 127.0.0.1:2 PARAMETER }")]
    public void nginx_takes_a_parameter_unless_the_table_names_another_build(string directive, string block)
    {
        using var directory = new ScratchDirectory();
        var isOld = IsAsOldAsTheTable();
        foreach (var name in NginxParameters.NamesOf(directive))
        {
            var isListed = NginxParameters.FindRequirement(directive, name) is null;
            if (isListed || isOld)
                Assert.True(isListed == ((string[])["", "=1", "=on"]).Any(value => IsKnown(name + value)), name);
        }

        bool IsKnown(string parameter)
        {
            var text = block.Replace("PARAMETER", parameter, StringComparison.Ordinal);
            var refusal = Refusal(directory, parameter, text);
            return !Regex.IsMatch(refusal, $"invalid (parameter \"{parameter}\"|\"{parameter}\" parameter)");
        }
    }

    private static bool IsAsOldAsTheTable() =>
        Run.Program(Programs.Path("nginx"), ["-v"]).Error.Contains("nginx/1.22.", StringComparison.Ordinal);

    /// <param name="block">The block that contains the directive. It is incomplete, so nginx always reports an
    /// error.</param>
    private static string Refusal(ScratchDirectory directory, string directive, string block)
    {
        var config = directory.Write(
            $"{directive}-{block.Length}.conf",
            $"load_module {Module};\npid {directory["pid"]};\nerror_log stderr;\nevents {{}}\n"
                + $"stream {{ {block.Replace(" }", "; }", StringComparison.Ordinal)} }}\n"
        );
        return Run.Program(
            Programs.Path("nginx"),
            ["-t", "-q", "-p", directory.Path, "-c", config, "-e", "stderr"]
        ).Error;
    }
}
