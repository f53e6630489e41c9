namespace ConsulGen.Tests.Support;

/// <summary>A filter of Git that stands for git-crypt, so that a test can commit secrets without a password.</summary>
internal static class GitFilter
{
    /// <summary>Makes the repository store each file below <c>secrets</c> in Base64, except the index.</summary>
    public static void EncryptSecrets(ScratchDirectory repository)
    {
        const string Filter = "[filter \"hide\"]\nclean = base64\nsmudge = base64 -d\n";
        File.AppendAllText(repository[".git/config"], Filter);
        repository.Write(".git/info/attributes", "**/secrets/** filter=hide\nindex.json !filter\n");
    }
}
