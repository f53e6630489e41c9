namespace ConsulGen.Tests.Formats;

/// <summary>Compares the table of directives with a real nginx. Directives that it doesn't know are skipped.</summary>
public class NginxDirectivesTests
{
    private const string Module = "/usr/lib/nginx/modules/ngx_stream_module.so";

    /// <summary>Allowed in streams only after 1.22.</summary>
    private static readonly HashSet<string> Newer =
    [
        "resolver",
        "resolver_timeout",
        "server_name",
        "ssl_ocsp",
        "ssl_ocsp_cache",
        "ssl_ocsp_responder",
        "ssl_reject_handshake",
        "ssl_stapling",
        "ssl_stapling_file",
        "ssl_stapling_responder",
        "ssl_stapling_verify",
    ];

    [ConditionalFact("nginx", Module)]
    public void nginx_accepts_each_directive_in_its_listed_contexts()
    {
        using var directory = new ScratchDirectory();
        var tried = 0;
        Parallel.ForEach(
            NginxDirectives.All.Except(Newer),
            new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount },
            directive =>
            {
                // nginx reports only the first error, so each directive is tried alone.
                var places = NginxDirectives.SpansOf(directive).ToList();
                var server = Refusal(directory, directive, $"server {{ {directive} }}");
                if (server.Contains("unknown directive", StringComparison.Ordinal))
                    return;
                Interlocked.Increment(ref tried);
                Assert.Equal(places.Contains(NginxContext.Server), !IsMisplaced(server));
                Assert.Equal(
                    places.Contains(NginxContext.Upstream),
                    !IsMisplaced(Refusal(directory, directive, $"upstream u {{ {directive} }}"))
                );
            }
        );

        Assert.True(tried > 80, $"nginx knows {tried} of them only");
    }

    private static bool IsMisplaced(string refusal) =>
        refusal.Contains("directive is not allowed here", StringComparison.Ordinal);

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
