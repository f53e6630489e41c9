namespace ConsulGen.Secrets;

/// <summary>The passwords of Ansible Vault. They are read only if a file must be decrypted or encrypted.</summary>
public interface IVaultPasswords
{
    /// <summary>The passwords to try for a decryption. Several threads can call it at once.</summary>
    /// <exception cref="SecretsException">A password can't be read.</exception>
    IEnumerable<byte[]> ReadAll();

    /// <summary>The password for new files, with its vault ID.</summary>
    /// <exception cref="SecretsException">The password can't be read, or the settings don't choose one.</exception>
    (string Label, byte[] Password) ReadForEncryption();
}
