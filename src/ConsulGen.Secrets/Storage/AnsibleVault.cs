using System.Buffers.Binary;
using System.Security.Cryptography;
using ConsulGen.Core.Text;

namespace ConsulGen.Secrets;

/// <summary>
/// Reads and writes the files of Ansible Vault. Source: "Ansible Vault payload format 1.1 - 1.2" in Ansible's
/// documentation, and <c>VaultAES256</c> in its code.
/// </summary>
public sealed class AnsibleVault(IVaultPasswords passwords, IProgressReporter? progress = null)
{
    /// <summary>The vault ID of a password that has none of its own.</summary>
    public const string DefaultLabel = "default";

    private const int Iterations = 10_000;
    private const int KeyBytes = 32;
    private const int BlockBytes = 16;
    private const int LineLength = 80;

    private readonly IVaultPasswords _passwords = passwords;

    /// <summary>The password that was right last. Trying it first saves a key derivation for each wrong one.</summary>
    private volatile byte[]? _lastPassword;

    public static bool IsEncrypted(string text) => text.StartsWith("$ANSIBLE_VAULT;", StringComparison.Ordinal);

    /// <summary>Whether an encrypted file has all its parts. Only the password shows other damage.</summary>
    internal static bool IsComplete(string text) => Parse(text) is not null;

    /// <summary>Tries each password, whatever vault ID the file has.</summary>
    /// <param name="vault">Null if no password is known.</param>
    /// <param name="file">For messages.</param>
    /// <exception cref="SecretsException">No password is right, or the file is damaged.</exception>
    public static string Decrypt(AnsibleVault? vault, string text, string file)
    {
        if (vault is null)
            throw new SecretsException(
                $"{file} is encrypted. Add --vault-password-file FILE, or set vault_password_file in ansible.cfg."
            );
        if (Parse(text) is not var (salt, signature, data))
            throw SecretsException.Damaged(file);
        foreach (var password in vault.ListPasswords())
        {
            var (cipherKey, signingKey, counter) = DeriveKeys(password, salt);
            if (!CryptographicOperations.FixedTimeEquals(HMACSHA256.HashData(signingKey, data), signature))
                continue;
            vault._lastPassword = password;
            var padded = ApplyCounterMode(data, cipherKey, counter);
            return Encoding.UTF8.GetString(padded, 0, Math.Max(0, padded.Length - padded[^1]));
        }

        throw new SecretsException($"Can't decrypt {file}. The Vault password is wrong, or the file is damaged.");
    }

    /// <summary>Like <see cref="Decrypt"/>, on all processors. Returns the texts in the same order.</summary>
    /// <exception cref="SecretsException">No password is right, or a file is damaged.</exception>
    public static string[] DecryptAll(AnsibleVault? vault, List<(string File, string Text)> files)
    {
        var texts = new string[files.Count];
        if (files.Count == 0)
            return texts;
        // The first file may ask for the password, and shows which one is right.
        texts[0] = Decrypt(vault, files[0].Text, files[0].File);
        ParallelWork.For(files.Count - 1, portion: 1, action: i =>
            texts[i + 1] = Decrypt(vault, files[i + 1].Text, files[i + 1].File)
        );
        return texts;
    }

    /// <summary>The encrypted texts, in the same order. Each takes about 10 ms of one processor.</summary>
    /// <exception cref="SecretsException">The password can't be read.</exception>
    internal string[] Encrypt(List<string> texts)
    {
        if (texts.Count == 0)
            return [];
        var (label, password) = _passwords.ReadForEncryption();
        var header = label == DefaultLabel ? "1.1;AES256" : "1.2;AES256;" + label;
        var encrypted = new string[texts.Count];
        progress?.Begin("Encrypting file", texts.Count);
        ParallelWork.For(texts.Count, portion: 1, action: i =>
        {
            progress?.Count();
            var lines = CreatePayload(texts[i], password).Chunk(LineLength).Select(line => new string(line) + "\n");
            encrypted[i] = $"$ANSIBLE_VAULT;{header}\n{string.Concat(lines)}";
        });
        return encrypted;
    }

    private IEnumerable<byte[]> ListPasswords() =>
        _lastPassword is { } last ? _passwords.ReadAll().Prepend(last).Distinct() : _passwords.ReadAll();

    private static string CreatePayload(string text, byte[] password)
    {
        var plain = Encoding.UTF8.GetBytes(text);
        var salt = RandomNumberGenerator.GetBytes(KeyBytes);
        var (cipherKey, signingKey, counter) = DeriveKeys(password, salt);
        var padding = BlockBytes - (plain.Length % BlockBytes); // PKCS #7
        var data = ApplyCounterMode([.. plain, .. Enumerable.Repeat((byte)padding, padding)], cipherKey, counter);
        byte[][] parts = [salt, HMACSHA256.HashData(signingKey, data), data];
        var payload = string.Join('\n', parts.Select(part => Convert.ToHexStringLower(part)));
        return Convert.ToHexStringLower(Encoding.ASCII.GetBytes(payload));
    }

    /// <summary>Null unless the file has a salt, an HMAC of 32 bytes, and whole AES blocks.</summary>
    private static (byte[] Salt, byte[] Signature, byte[] Data)? Parse(string text)
    {
        try
        {
            var payload = Convert.FromHexString(string.Concat(text.Split('\n', StringSplitOptions.TrimEntries)[1..]));
            var parts = Array.ConvertAll(Encoding.ASCII.GetString(payload).Split('\n'), Convert.FromHexString);
            return parts is [_, { Length: KeyBytes }, [_, ..] data] && data.Length % BlockBytes == 0
                ? (parts[0], parts[1], data)
                : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    private static (byte[] CipherKey, byte[] SigningKey, UInt128 Counter) DeriveKeys(byte[] password, byte[] salt)
    {
        const int BothKeys = 2 * KeyBytes;
        var keys = new byte[BothKeys + BlockBytes];
        Rfc2898DeriveBytes.Pbkdf2(password, salt, keys, Iterations, HashAlgorithmName.SHA256);
        var counter = BinaryPrimitives.ReadUInt128BigEndian(keys.AsSpan(BothKeys));
        return (keys[..KeyBytes], keys[KeyBytes..BothKeys], counter);
    }

    /// <summary>AES-CTR, which .NET lacks. It both encrypts and decrypts whole blocks.</summary>
    private static byte[] ApplyCounterMode(byte[] data, byte[] key, UInt128 counter)
    {
        var counters = new byte[data.Length];
        for (var offset = 0; offset < data.Length; offset += BlockBytes)
            BinaryPrimitives.WriteUInt128BigEndian(counters.AsSpan(offset), counter++);
        using var aes = Aes.Create();
        aes.Key = key;
        var result = aes.EncryptEcb(counters, PaddingMode.None);
        for (var i = 0; i < result.Length; i++)
            result[i] ^= data[i];
        return result;
    }
}
