namespace ConsulGen.Tests;

/// <summary>For tests that start the engine's Python code.</summary>
internal static class EnginePython
{
    public static string TestDirectory { get; } = Repository.PathOf("tests/engine");

    /// <summary>The tests share Python's bytecode. Compiling takes longer than most runs of the engine.</summary>
    public static IReadOnlyList<(string, string)> BytecodeVariables { get; } =
        [("PYTHONPYCACHEPREFIX", Repository.PathOf("artifacts/pycache")), ("PYTHONDONTWRITEBYTECODE", "")];
}
