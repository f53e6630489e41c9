namespace ConsulGen.Secrets;

/// <summary>Why a host can't use its certificate.</summary>
/// <param name="Reason">The end of a sentence, such as "it has expired".</param>
internal sealed record CertificateError(CertificateFault Fault, string Reason);

internal enum CertificateFault
{
    /// <summary>The certificate or its key doesn't exist.</summary>
    Missing,

    OtherIssuer,
    WrongNames,
    InvalidChain,
    WrongUsage,
    WeakSignature,

    /// <summary>It has expired, or isn't valid yet.</summary>
    OutsideValidity,
}
