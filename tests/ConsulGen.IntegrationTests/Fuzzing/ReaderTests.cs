using ConsulGen.Tests.Consumers;

namespace ConsulGen.Tests.Fuzzing;

/// <summary>Real programs accept the files of random inventories with hostile texts if lint has no errors.</summary>
public sealed class ReaderTests
{
    private const string Module = "/usr/lib/nginx/modules/ngx_stream_module.so";

    [ConditionalTheory(Needs.Namespaces, "nginx", Module)]
    [InlineData("/etc/nginx/stream.d/consul.conf")]
    public void nginx_reads_special_characters_as_values(string file) =>
        BundleReader.Read(file, TestScript.Read("nginx/test-files.sh"));

    [ConditionalTheory(Needs.Namespaces, "haproxy")]
    [InlineData("/etc/haproxy/haproxy.cfg")]
    public void haproxy_reads_special_characters_as_values(string file) =>
        BundleReader.Read(
            file,
            "for file; do haproxy -c -q -f \"$file\" 2>&1 | grep -E 'ALERT|WARN' | grep -v resolve | sed \"s,^,$file: "
                + ",\"; done"
        );

    [ConditionalTheory(Needs.Namespaces, "nft")]
    [InlineData(".nft")]
    public void nftables_reads_special_characters_as_values(string file) =>
        BundleReader.Read(file, "for file; do nft -c -f \"$file\" 2>&1 | sed \"s,^,$file: ,\"; done");

    /// <summary>systemd ignores invalid lines and prints a warning.</summary>
    [ConditionalTheory(Needs.Namespaces, "systemd-analyze")]
    [InlineData("/etc/systemd/system/consul.service")]
    public void systemd_reads_special_characters_as_values(string file) =>
        BundleReader.Read(
            file,
            """
            units=()
            for file; do ln -s "$file" "${file%/*}/$(tr / _ <<<"${file#/tmp/}")"
                units+=("${file%/*}/$(tr / _ <<<"${file#/tmp/}")"); done
            systemd-analyze --recursive-errors=no --man=no verify "${units[@]}" 2>&1 |
                grep -vE 'is not executable|Command /|Failed to (create|open) .*/manager|strict user/group name' |
                    grep -F _consul.service:
            """
        );

    [ConditionalTheory(Needs.Namespaces, "python3:supervisor.options")]
    [InlineData("/etc/supervisor/conf.d/consul.conf")]
    public void supervisor_reads_special_characters_as_values(string file) =>
        BundleReader.Read(
            file,
            $$"""
            exec {{Programs.Path("python3:supervisor.options")}} -W ignore - "$@" <<'EOF'
            import re, sys
            from supervisor.options import ServerOptions
            for path in sys.argv[1:]:
                text = re.sub(r'(?m)^(std(?:out|err)_logfile=)/.*/', r'\1/tmp/',
                              re.sub(r'(?m)^user=.*$', 'user=root', open(path).read()))
                open(path + '.all', 'w').write('[supervisord]\n' + text)
                options = ServerOptions()
                options.usage = lambda problem: (_ for _ in ()).throw(ValueError(problem))
                try: options.realize(['-c', path + '.all'])
                except BaseException as problem: print(path + ':', repr(problem))
            EOF
            """,
            key: "consul"
        );

    /// <summary>install.sh reads a setting from each line.</summary>
    [ConditionalTheory(Needs.Namespaces, "bash")]
    [InlineData("/install.conf")]
    public void grep_reads_special_characters_as_values(string file) =>
        BundleReader.Read(
            file,
            """
            for file; do
                grep -nvE '^(#|[a-z_]+=.)' "$file" | while IFS= read -r line; do echo "$file: $line"; done
            done
            """
        );

    [ConditionalTheory(Needs.Namespaces, "bash")]
    [ConsulSince("1.6.5")]
    public void consul_reads_special_characters_as_values(string version) =>
        BundleReader.Read(
            "/etc/consul.d/consul.",
            $$"""
            for file; do
                said=$({{ConsulBinaries.Path(version)}} validate "${file%/*}" 2>&1) ||
                    echo "$file: $(tail -n 2 <<<"$said" | tr '\n' ' ')"
            done
            """,
            version
        );
}
