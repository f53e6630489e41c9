using ConsulGen.Core.Formats;
using ConsulGen.Core.Text;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Secrets;

/// <summary>Finds the files that one branch has added while another one has changed the Vault password.</summary>
internal static class RekeyCheck
{
    /// <exception cref="SecretsException">A file has an old password, or can have one.</exception>
    public static void Run(SecretStore store)
    {
        var files = store.ListFilesWithoutRekey();
        if (files.Count == 0)
            return;
        if (!store.Files.HasPassword)
            throw new SecretsException(
                $"{store.Describe(SecretReference.StateKey)} was encrypted again, so these files can have an old "
                    + $"Vault password: {HostNames.Short(files)}. To check them, update the secrets with the password."
            );
        // This fails if the user's own password is the old one.
        store.Get(SecretReference.StateKey);
        files.RemoveAll(file => CanDecrypt(store, file));
        if (files.Count > 0)
            throw new SecretsException(
                $"Some files in {store.Directory} still have an old Vault password. Run this with your password files:"
                    + "\n    ansible-vault rekey --vault-password-file OLD --new-vault-password-file NEW "
                    + Shell.Line([.. files.Select(store.Files.Describe)])
            );
    }

    private static bool CanDecrypt(SecretStore store, string file)
    {
        try
        {
            return store.Files.ReadText(file) is not null;
        }
        catch (SecretsException)
        {
            return false;
        }
    }
}
