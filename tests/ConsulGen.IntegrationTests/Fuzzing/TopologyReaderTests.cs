namespace ConsulGen.Tests.Fuzzing;

/// <summary>Like <see cref="ReaderTests"/>, for files that belong to no host.</summary>
public sealed class TopologyReaderTests
{
    /// <summary>Debian's promtool lacks Consul's discovery.</summary>
    [ConditionalTheory(Needs.Namespaces, "promtool")]
    [InlineData("prometheus/prometheus.yml")]
    public void promtool_accepts_the_files_of_random_inventories(string file) =>
        BundleReader.Read(
            file,
            """
            for file; do
                awk '
                    match($0, /^ *consul_sd_configs:/) { match($0, /^ */); depth = RLENGTH;
                        print substr($0, 1, depth) "static_configs: []"; inside = 1; next }
                    inside && match($0, /^ */) && RLENGTH > depth { next }
                    { inside = 0; print }
                ' "$file" >"$file.all"
                said=$(promtool check config --syntax-only "$file.all" 2>&1) || echo "$file: ${said//$'\n'/ }"
            done
            """
        );

    [ConditionalTheory(Needs.Namespaces, "promtool")]
    [InlineData(".rules.yml")]
    public void promtool_accepts_the_alert_rules_of_random_inventories(string file) =>
        BundleReader.Read(
            file,
            "for file; do said=$(promtool check rules --lint-fatal \"$file\" 2>&1) || echo \"$file: ${said//$'\\n'/ "
                + "}\"; done",
            key: "prometheus"
        );

    [ConditionalTheory(Needs.Namespaces, "keepalived")]
    [InlineData("/etc/keepalived/consul/keepalived.conf")]
    public void keepalived_accepts_the_files_of_random_inventories(string file) =>
        BundleReader.Read(
            file,
            """
            for file; do
                # What the host says when it starts: its interface. Here no user is there whom it may trust.
                : >"${file%/*}/vip"
                sed "s,/run/keepalived-consul.conf,${file%/*}/vip," "$file" >"$file.all"
                keepalived --config-test --use-file "$file.all" --log-console 2>&1 |
                    grep -vE 'insecure|Unknown interface' | sed "s,^,$file: ,"
            done
            """
        );

    /// <summary>Texts must not be treated as Jinja templates.</summary>
    [ConditionalTheory(Needs.Namespaces, "python3:ansible")]
    [InlineData("deploy/inventory.yml")]
    public void ansible_reads_special_characters_as_values(string file) =>
        BundleReader.Read(
            file,
            $$"""
            exec {{Programs.Find("python3:ansible")}} -W ignore - "$@" <<'EOF'
            import re, sys
            from ansible.inventory.manager import InventoryManager
            from ansible.parsing.dataloader import DataLoader
            from ansible.template import Templar
            from ansible.vars.manager import VariableManager
            for path in sys.argv[1:]:
                try:
                    loader = DataLoader()
                    inventory = InventoryManager(loader=loader, sources=[path])
                    text = open(path[:path.index('/deploy/')] + '/text', newline='').read()
                    assert inventory.get_hosts(), 'no hosts'
                    for host in inventory.get_hosts():
                        for name, value in host.get_vars().items():
                            read = Templar(loader=loader, variables={}).template(value)
                            assert read == value, f'{name}: {value!r} becomes {read!r}'
                            if 'zq' in str(value): assert text in value, f'{name}: {value!r} has not {text!r}'
                except Exception as problem: print(path + ':', repr(problem))
            EOF
            """
        );
}
