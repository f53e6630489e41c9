using ConsulGen.Core.Text;

namespace ConsulGen.Audit;

internal static class Expiry
{
    /// <summary>A certificate with a shorter life is renewed by a program.</summary>
    private const int ShortLifeDays = 7;

    /// <summary>How urgent it is, and words such as "expires in 9 days". Null if there is enough time.</summary>
    /// <param name="isRenewed">Whether a program renews it, so that only the last quarter of its life counts.</param>
    public static (Severity Severity, string When)? Find(
        Certificate certificate,
        DateTimeOffset now,
        bool isRenewed = false
    )
    {
        var left = (certificate.NotAfter - now).TotalDays;
        var lifetimeDays = (certificate.NotAfter - certificate.NotBefore).TotalDays;
        // Replacing a CA takes several rounds of restarts.
        var (error, warning) = certificate.IsCa ? (30, 90) : (14, 30);
        var isRenewedOften = isRenewed || lifetimeDays < ShortLifeDays;
        if (left > warning || (isRenewedOften && left > lifetimeDays / 4))
            return null;
        var when = left switch
        {
            < 0 => "has expired",
            < 1 => "expires within a day",
            _ => $"expires in {Quantity.Format((long)left, "day")}",
        };
        return (left > error ? Severity.Warning : Severity.Error, when);
    }
}
