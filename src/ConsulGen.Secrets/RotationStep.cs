namespace ConsulGen.Secrets;

/// <summary>The steps of a rotation. Each has its own option, so that repeating one never takes the next.</summary>
public enum RotationStep
{
    /// <summary>Creates a new value, and keeps the old one. A new CA is trusted, but issues nothing yet.</summary>
    Rotate,

    /// <summary>Lets the new CA issue the certificates.</summary>
    Activate,

    /// <summary>Removes a new CA that isn't active yet, which ends its rotation.</summary>
    Cancel,

    /// <summary>Forgets the old value.</summary>
    DropPrevious,
}

/// <summary>Names the steps in messages.</summary>
public static class RotationStepExtensions
{
    /// <summary>The step's option of <c>consulgen secrets</c>, such as <c>--rotate</c>.</summary>
    public static string ToOption(this RotationStep step) =>
        step switch
        {
            RotationStep.Rotate => "--rotate",
            RotationStep.Activate => "--activate",
            RotationStep.Cancel => "--cancel",
            _ => "--drop-previous",
        };
}
