using ConsulGen.Tests.Engine;

namespace ConsulGen.Tests.Commands;

/// <summary>How a bundle's <c>deploy/run.py</c> decrypts secrets without consulgen.</summary>
public sealed class VaultCommandTests
{
    private static readonly string Script = TestScript.Read("vault/decrypt-tables.sh");

    [ConditionalFact("python3", "ansible-vault")]
    public void one_process_decrypts_all_tables_of_tokens_and_logs_none()
    {
        using var scratch = new ScratchDirectory();

        var ran = Run.Program(
            "bash",
            ["-c", Script],
            directory: scratch.Path,
            environment: [("PYTHONPATH", Repository.PathOf("src/ConsulGen.Deploy")), .. EngineFixture.BytecodeVariables]
        );

        Assert.Equal("one}\ntwo}\nthree}\n1\n", ran.Out + ran.Error);
    }
}
