using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace ConsulGen.Tests.Commands;

/// <summary>Runs <c>consulgen secrets</c> with its own clock, and checks what holds for every run.</summary>
public abstract partial class SecretsFixture : IDisposable
{
    protected const string Key = "pUqJrVyVRj5jsiYEkM/tFQYfWyJIv4s3XkvDwy7Cu5s=";
    protected const string Uuid = "9f2f5ba2-8d5d-4a6e-a7ee-1d2b9e4c6f01";
    protected const string Version = "consul: { version: 1.21.4 }\n";
    protected const string Presets = Version + "gossip: {}\ntls: {}\nacl: {}\n";

    protected const string Hosts = """
        datacenters:
          dc1:
            servers: { hosts: { server1: { address: 10.0.0.1 } } }
            clients: { hosts: { "web[1:2]": { address: "10.0.1.[1:2]" } } }

        """;

    protected const string Secured = Presets + Hosts;

    private protected ScratchDirectory Scratch { get; } = new();

    protected Dictionary<string, string> Variables { get; } = new(StringComparer.Ordinal);

    protected DateTimeOffset Now { get; set; } = new(2026, 12, 23, 0, 0, 0, TimeSpan.Zero);

    protected string InventoryFile { get; set; } = "prod.yml";

    protected string Keys => Scratch["keys"];

    public void Dispose()
    {
        Scratch.Dispose();
        GC.SuppressFinalize(this);
    }

    protected static void Says(string expected, string text) =>
        Assert.Contains(expected, text, StringComparison.Ordinal);

    protected static string Edit(string text, string old, string replacement)
    {
        Says(old, text);
        return text.Replace(old, replacement, StringComparison.Ordinal);
    }

    /// <summary>Creates the secrets of a new cluster, and moves them aside.</summary>
    protected string CreateElsewhere(string inventory, string name)
    {
        Succeed(inventory, "--new-cluster");
        Directory.Move(Keys, Scratch[name]);
        return Scratch[name];
    }

    private protected ProgramResult Succeed(string inventory, params string[] options)
    {
        var ran = Secrets(inventory, options);
        Assert.True(ran.ExitCode == 0, ran.Out + ran.Error);
        return ran;
    }

    protected string Fail(string inventory, params string[] options)
    {
        var ran = Secrets(inventory, [.. options, "--quiet"]);
        Assert.True(ran.ExitCode == 1, ran.Out + ran.Error);
        return ran.Error;
    }

    /// <summary>No run prints a secret, and one that fails changes nothing.</summary>
    private protected ProgramResult Secrets(string inventory, params string[] options)
    {
        var (file, before) = (Scratch.Write(InventoryFile, inventory), Files());
        using var output = new StringWriter { NewLine = "\n" };
        using var error = new StringWriter { NewLine = "\n" };
        var context = new CliContext(TextReader.Null, output, error)
        {
            Clock = new Clock(Now),
            Variable = Variables.GetValueOrDefault,
        };
        var code = CommandRunner.Run(["secrets", file, "-o", Keys, .. options], context);
        Assert.DoesNotMatch(SecretValue(), output.ToString() + error);
        if (code != 0)
            Assert.Equal(before, Files());
        return new ProgramResult(code, output.ToString(), error.ToString());
    }

    /// <summary>The text of a file, or the value of <c>GROUP#NAME</c>.</summary>
    protected string Read(string reference) => PlainSecrets.Read(Keys, reference);

    protected string FileOf(string reference) => PlainSecrets.FileOf(Keys, reference);

    /// <summary>The only file whose path starts with this text, such as <c>tokens/</c>.</summary>
    protected string FindFile(string start) =>
        Assert.Single(Files().Keys, file => file.StartsWith(start, StringComparison.Ordinal));

    protected void Write(string file, string text)
    {
        Scratch.Write("keys/" + file, text);
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(Keys, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
    }

    protected void Delete(params string[] files) => Array.ForEach(files, f => File.Delete(Path.Join(Keys, f)));

    protected SortedDictionary<string, string> Files(string? directory = null) =>
        new(
            (
                Directory.Exists(directory ??= Keys)
                    ? Directory.GetFiles(directory, "*", SearchOption.AllDirectories)
                    : []
            ).ToDictionary(f => LocalPath.GetRelativePath(directory, f), File.ReadAllText),
            StringComparer.Ordinal
        );

    protected string[] ChangedSince(SortedDictionary<string, string> before) =>
        [
            .. Files()
                .Except(before)
                .Concat(before.Except(Files()))
                .Select(f => f.Key)
                .Distinct()
                .Order(StringComparer.Ordinal),
        ];

    protected (string Certificate, string Key) CompanyCa(int fromDay = -1, int toDay = 900, bool isCa = true)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=Company CA", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(isCa, false, 0, true));
        using var ca = request.CreateSelfSigned(Now.AddDays(fromDay), Now.AddDays(toDay));
        return (ca.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
    }

    /// <summary>A token, a gossip key, or the first line of a private key.</summary>
    [GeneratedRegex(@"\w{8}(-[0-9a-f]{4}){3}-\w{12}|(?<![\w+/\n])[A-Za-z0-9+/]{43}=|(?<=KEY-----\n)\S{64}")]
    protected static partial Regex SecretValue();

    private protected sealed class Clock(DateTimeOffset now) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => now;
    }
}
