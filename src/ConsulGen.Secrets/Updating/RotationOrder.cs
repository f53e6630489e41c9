using ConsulGen.Core.Formats;
using ConsulGen.Core.Topologies;

namespace ConsulGen.Secrets;

/// <summary>
/// Refuses a step of a rotation that is out of order. A repeated step passes and changes nothing, except for
/// <c>--rotate</c>: whoever repeats that may want to replace a new value that has leaked too.
/// </summary>
/// <param name="name">As the user has typed it.</param>
/// <param name="secrets">All that the name stands for.</param>
/// <param name="command">The <c>consulgen secrets</c> command for this directory, for messages.</param>
internal sealed class RotationOrder(string name, List<SelectedSecret> secrets, string command)
{
    private bool IsAll => name == SecretsRequest.All;

    private bool HasNextCa => secrets.Exists(secret => secret.IsCa && secret.Cluster.HasNextCa);

    /// <exception cref="SecretsException">The step is out of order. The message has the right one.</exception>
    public void Check(RotationStep step)
    {
        if (secrets.Count == 0)
            throw new SecretsException("This inventory has no secrets to rotate.");
        var error = step switch
        {
            RotationStep.Rotate => FindRotateError(),
            RotationStep.Activate => FindActivateError(),
            RotationStep.Cancel => FindCancelError(),
            _ => FindDropError(),
        };
        if (error is not null)
            throw new SecretsException($"{error}\n{DescribeNextStep()}");
    }

    private string? FindRotateError()
    {
        // For a single secret, --rotate also accepts a file that was replaced by hand, and replaces a lost one.
        if (!secrets.Exists(secret => secret.IsRotating && (IsAll || IsIntact(secret))))
            return null;
        var subject = IsAll ? "each secret" : name;
        return $"The current value of {subject} wasn't replaced, because the last rotation isn't finished. "
            + "If that value has leaked too, finish the rotation, and then rotate again.";
    }

    private string? FindActivateError()
    {
        if (!IsAll && !secrets[0].IsCa)
            throw new SecretsException("Only a CA has this step. Use --activate with ca or all.", isUsageError: true);
        return secrets.Exists(secret => secret.IsCa && secret.IsRotating) ? null : "There is no new CA to activate.";
    }

    private string? FindCancelError()
    {
        if (IsAll || secrets is not [{ IsCa: true } ca])
            throw new SecretsException("Only a new CA can be cancelled. Use --cancel with ca.", isUsageError: true);
        if (HasNextCa || ca.Cluster.HasCancelledCa)
            return null;
        return ca.IsRotating ? "The new CA is already active, so you can't cancel it." : "There is no CA to cancel.";
    }

    private string? FindDropError()
    {
        if (HasNextCa)
            return CaUpdater.NotActiveError;
        if (secrets.Exists(WasRotated))
            return null;
        return IsAll ? "No secret has a previous value." : $"{name} has no previous value.";
    }

    private string DescribeNextStep()
    {
        if (!secrets.Exists(secret => secret.IsRotating))
            return $"  To start a rotation, run: {FormatCommand(RotationStep.Rotate, name)}";
        var nextStep = HasNextCa ? RotationStep.Activate : RotationStep.DropPrevious;
        List<string> lines = [$"  When the last step is deployed, run: {FormatCommand(nextStep, name)}"];
        foreach (var ca in secrets.Where(secret => secret.IsCa && secret.Cluster.HasNextCa))
        {
            var cancel = FormatCommand(RotationStep.Cancel, ca.Cluster.Required.PathOf("ca"));
            lines.Add($"  If you don't want the new CA, run: {cancel}");
        }

        return string.Join('\n', lines);
    }

    private string FormatCommand(RotationStep step, string secret) =>
        $"{command} {Shell.Line(step.ToOption(), secret)}";

    private static bool WasRotated(SelectedSecret secret)
    {
        if (secret.IsCa && secret.Cluster.HasCancelledCa)
            return false;
        return secret.IsRotating || secret.Cluster.Store.Entries.GetValueOrDefault(secret.Reference)?.Replaces != null;
    }

    private static bool IsIntact(SelectedSecret secret)
    {
        var store = secret.Cluster.Store;
        var hasOtherKey = secret.IsCa && store.HasFile(SecretReference.CaKey) && !store.IsIntact(SecretReference.CaKey);
        return store.IsIntact(secret.Reference) && !hasOtherKey;
    }
}
