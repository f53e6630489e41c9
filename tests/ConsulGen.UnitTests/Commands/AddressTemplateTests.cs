namespace ConsulGen.Tests.Commands;

/// <summary>
/// <c>lint</c> and <c>import</c> tell Consul's address templates from those of other programs. Consul 1.22.7 accepts
/// each valid template here.
/// </summary>
[Collection(CurrentDirectory.Name)]
public sealed class AddressTemplateTests : IDisposable
{
    private readonly ScratchDirectory _scratch = new();

    public void Dispose() => _scratch.Dispose();

    [Theory]
    [InlineData("{{ GetInterfaceIP `lo` }}")]
    [InlineData("""{{ . | include "name" "^(eth0$|lo$)" | attr "address" }}""")]
    [InlineData("""{{ attr "address" (GetAllInterfaces | include `name` `^lo\d*$`) }}""")]
    [InlineData("""{{- /* it's {{ x }} */ -}} 127.0.0.1""")]
    [InlineData("""{{ if GetPublicIP }}127.0.0.1{{ else if true }}127.0.0.1{{ end }}""")]
    [InlineData("""{{ or (GetInterfaceIP "eth9") "127.0.0.1" }}""")]
    [InlineData("""{{ with $x := GetInterfaceIP "a" }}{{ $x }}{{ else with GetInterfaceIP "lo" }}{{ . }}{{ end }}""")]
    [InlineData("""{{range $i, $e := GetAllInterfaces}}{{if eq $e.MTU 9000}}{{attr `address` $e}}{{end}}{{end}}""")]
    [InlineData("""{{ range . }}{{ if eq .Interface.Name "lo" }}{{ . | attr "address" }} {{ end }}{{ end }}""")]
    [InlineData("""{{ $a := "127.0.0.1" }}{{ $a = GetInterfaceIP "lo" }}{{ $a }}""")]
    [InlineData("""{{ define "a" }}{{ GetInterfaceIP "lo" }}{{ end }}{{ template "a" . }}""")]
    [InlineData("""{{ printf "127.0.0.%c" '1' }}""")]
    [InlineData("""{{ GetAllInterfaces | offset -1 | include "name" "[a-z]" | attr "address" }}""")]
    [InlineData("{{ (index GetAllInterfaces 0).SockAddr.NetIP }}")]
    [InlineData("{{\n GetAllInterfaces\n | attr `address`\n}}")]
    public void a_valid_template_has_no_error_and_is_imported(string template)
    {
        var lint = Lint(template);
        Assert.True(lint.ExitCode == 0, lint.Out);

        CurrentDirectory.Run(_scratch.Path, "import", "agent", "-o", "prod.yml");
        var imported = Inputs.Compile(File.ReadAllText(_scratch["prod.yml"])).Topology;
        Assert.Equal(template, imported.Agents.Single(agent => agent.IsManaged).Config.Text("client_addr"));
    }

    [Theory]
    [InlineData("{{ ansible_eth0.ipv4.address }}")]
    [InlineData("{{ address | default('0.0.0.0') }}")]
    [InlineData("{{ GetPrivateIP }} {{ more_addresses }}")]
    [InlineData("""{{ GetInterfaceIP "{{ interface }}" }}""")]
    [InlineData("""{{ GetInterfaceIP "${INTERFACE}" }}""")]
    [InlineData("""{{ '{{' }} GetPrivateIP {{ '}}' }}""")]
    [InlineData("""{{ env "ADDRESS" }}""")]
    [InlineData("{{ .Values.address }}")]
    [InlineData("{{ $address }}")]
    [InlineData("{{ index }}")]
    [InlineData("{{ range GetAllInterfaces }}$ADDRESS{{ end }}")]
    [InlineData("`hostname -i`")]
    public void what_another_program_must_fill_in_is_an_error(string template) =>
        Assert.Matches("error config-syntax: `client_addr` contains", Lint(template).Out);

    [Theory]
    [InlineData("{{ GetInterfaceIp `eth1` }}", "unknown function `GetInterfaceIp`")]
    [InlineData("""{{ GetInterfaceIP "eth\d" }}""", "unknown escape sequence")]
    [InlineData("""{{ GetInterfaceIP \"eth0\" }}""", "outside quotes")]
    [InlineData("{{ GetInterfaceIP 'eth0' }}", "single quotes")]
    [InlineData("{{ GetInterfaceIP }}", "without an argument")]
    [InlineData("{{ range GetAllInterfaces }}", "block without an end")]
    [InlineData("{{ attr `address` (GetAllInterfaces }}", "unbalanced parentheses")]
    public void a_mistake_in_consuls_own_template_is_named(string template, string problem) =>
        Assert.Matches($"error address-template: .*{problem}", Lint(template).Out);

    private ProgramResult Lint(string template)
    {
        var config = new JsonObject
        {
            ["bind_addr"] = "10.0.1.1",
            ["client_addr"] = template,
            ["data_dir"] = "/opt/consul",
            ["retry_join"] = new JsonArray("10.0.0.1", "10.0.0.2"),
        };
        _scratch.Write("agent/consul.json", config.ToJsonString());
        return CurrentDirectory.Run(_scratch.Path, "lint", "agent", "--consul-version", "1.22.7");
    }
}
