using ConsulGen.Tests.Consumers;

namespace ConsulGen.Tests.Fuzzing;

/// <summary>
/// Real programs accept the files of random inventories if lint has no errors. Few of their hostile texts pass lint, so
/// <c>ReadBackTests</c> checks that programs read such texts as values.
/// </summary>
public sealed class ReaderTests
{
    private const string Module = "/usr/lib/nginx/modules/ngx_stream_module.so";
    private const string NginxFile = "/etc/nginx/stream.d/consul.conf";
    private const string HaproxyFile = "/etc/haproxy/consul/haproxy.cfg";

    private const string HaproxyScript = """
        for file; do haproxy -c -f "$file" 2>&1 | grep -E 'ALERT|WARN' | grep -v resolve | sed "s,^,$file: ,"; done
        """;

    private const string NftablesScript = """for file; do nft -c -f "$file" 2>&1 | sed "s,^,$file: ,"; done""";

    private static string NginxScript => TestScript.Read("nginx/test-files.sh");

    [ConditionalFact(Needs.Namespaces, "nginx", Module)]
    public void nginx_accepts_the_files_of_random_inventories() =>
        BundleReader.Read(NginxFile, NginxScript, key: RandomInventory.Listeners);

    [ConditionalFact(Needs.Namespaces, "nginx", Module)]
    public void nginx_reads_special_characters_in_the_header_as_a_comment() =>
        BundleReader.ReadHeaders(NginxFile, NginxScript);

    [ConditionalFact(Needs.Namespaces, "haproxy")]
    public void haproxy_accepts_the_files_of_random_inventories() => BundleReader.Read(HaproxyFile, HaproxyScript);

    [ConditionalFact(Needs.Namespaces, "haproxy")]
    public void haproxy_reads_special_characters_in_the_header_as_a_comment() =>
        BundleReader.ReadHeaders(HaproxyFile, HaproxyScript);

    [ConditionalFact(Needs.Namespaces, "nft")]
    public void nftables_accepts_the_files_of_random_inventories() => BundleReader.Read(".nft", NftablesScript);

    [ConditionalFact(Needs.Namespaces, "nft")]
    public void nftables_reads_special_characters_in_the_header_as_a_comment() =>
        BundleReader.ReadHeaders(".nft", NftablesScript);

    /// <summary>systemd ignores invalid lines and prints a warning.</summary>
    [ConditionalTheory(Needs.Namespaces, "systemd-analyze")]
    [InlineData("/etc/systemd/system/consul.service")]
    public void systemd_accepts_the_files_of_random_inventories(string file) =>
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
    public void supervisor_accepts_the_files_of_random_inventories(string file) =>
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
    public void each_line_of_install_conf_is_a_comment_or_a_setting(string file) =>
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
    public void consul_accepts_the_files_of_random_inventories(string version) =>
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
