namespace ConsulGen.Tests.Commands;

/// <summary>How a bundle's <c>deploy/run.py</c> decrypts secrets without consulgen.</summary>
public sealed class VaultCommandTests
{
    private static readonly string Script = TestScript.Read("vault/decrypt-tables.sh");

    [ConditionalFact("python3", "ansible-vault")]
    public void one_process_decrypts_all_tables_after_the_first_few_and_logs_none()
    {
        using var scratch = new ScratchDirectory();

        var ran = Run.Program(
            "bash",
            ["-c", Script],
            directory: scratch.Path,
            environment: [("PYTHONPATH", Repository.PathOf("src/engine")), .. EnginePython.BytecodeVariables]
        );

        Assert.Equal("one} 1\ntwo} 2\nthree} 3\nfour} 4\nfive} 4\n", ran.Out + ran.Error);
    }

    [ConditionalFact("python3", "ansible-vault")]
    public void the_engine_finds_the_accessor_of_a_token_without_decrypting_it()
    {
        using var scratch = new ScratchDirectory();

        var ran = Run.Program(
            "bash",
            ["-euc", TestScript.Read("vault/find-accessor.sh"), "bash", .. Tool.Program],
            directory: scratch.Path,
            environment: [("PYTHONPATH", Repository.PathOf("src/engine")), .. EnginePython.BytecodeVariables]
        );

        Assert.Equal("decrypted: state.key\nis right: True\n", ran.Out + ran.Error);
    }
}
