namespace ConsulGen.Core.Consul;

/// <summary>Turns an interval into a schedule for cron.</summary>
public static class CronTime
{
    /// <summary>The five fields of a crontab for an interval. Null if cron can't express it.</summary>
    public static string? FromMinutes(int minutes) =>
        minutes switch
        {
            1 => "* * * * *",
            < 60 when 60 % minutes == 0 => $"*/{minutes} * * * *",
            60 => "0 * * * *",
            1440 => "0 2 * * *",
            10080 => "0 2 * * 0",
            > 60 and < 1440 when minutes % 60 == 0 && 1440 % minutes == 0 => $"0 */{minutes / 60} * * *",
            _ => null,
        };
}
