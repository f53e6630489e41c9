using ConsulGen.Core.Inventories;

namespace ConsulGen.Cli;

/// <summary>Recognizes, by its content, a file that Ansible or Git would decrypt, and that ConsulGen doesn't.</summary>
internal static class EncryptedFile
{
    /// <param name="isForHosts">False for a part of the inventory, such as a base or a list of hosts.</param>
    /// <returns>Null if the bytes aren't encrypted.</returns>
    public static FileResult? Refuse(ReadOnlySpan<byte> bytes, bool isForHosts)
    {
        if (bytes.StartsWith("\0GITCRYPT\0"u8))
            return new(null, "git-crypt has encrypted it.", "Run `git-crypt unlock`.");
        if (bytes.StartsWith(Encoding.UTF8.Preamble))
            bytes = bytes[Encoding.UTF8.Preamble.Length..];
        if (!bytes.TrimStart(" \t\r\n"u8).StartsWith("$ANSIBLE_VAULT;"u8))
            return null;
        if (!isForHosts)
            return new(
                null,
                "Ansible Vault has encrypted it, and ConsulGen reads only plain inventory files.",
                "Move its secrets to another file, and run `ansible-vault decrypt` on it."
            );
        return new(
            null,
            "Ansible Vault has encrypted it, and the bundle can have neither its secrets nor its ciphertext.",
            "Remove this entry, and put the file in place with your own tools, such as Ansible's `copy`. If it has no "
                + "secret, run `ansible-vault decrypt` on it."
        );
    }
}
