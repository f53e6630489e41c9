using ConsulGen.Core.Text;

namespace ConsulGen.Audit;

internal static class Expiry
{
    /// <summary>A certificate that is valid for fewer days is assumed to be renewed automatically.</summary>
    private const int ShortLifeDays = 7;

    /// <summary>How urgent it is, and words such as "expires in 9 days". Null if there is enough time.</summary>
    /// <param name="isRenewed">Whether a program renews it, so that only the last quarter of its life counts.</param>
    public static (Severity Severity, string When)? Find(
        Certificate certificate,
        DateTimeOffset now,
        bool isRenewed = false
    )
    {
        var daysLeft = (certificate.NotAfter - now).TotalDays;
        var lifetimeDays = (certificate.NotAfter - certificate.NotBefore).TotalDays;
        // A CA is reported earlier, because replacing it takes several rounds of restarts.
        var (errorDays, warningDays) = certificate.IsCa ? (30, 90) : (14, 30);
        var isRenewedOften = isRenewed || lifetimeDays < ShortLifeDays;
        if (daysLeft > warningDays || (isRenewedOften && daysLeft > lifetimeDays / 4))
            return null;
        var when = daysLeft switch
        {
            < 0 => "has expired",
            < 1 => "expires within a day",
            _ => $"expires in {Quantity.Format((long)daysLeft, "day")}",
        };
        return (daysLeft > errorDays ? Severity.Warning : Severity.Error, when);
    }
}
