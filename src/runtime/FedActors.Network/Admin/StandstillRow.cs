namespace FedActors.Network.Admin;

/// <summary>A time in which a seed node's own process did not run.</summary>
internal sealed record StandstillRow(DateTimeOffset EndedAt, double Seconds)
{
    public static StandstillRow Create(Standstill standstill) =>
        new(RunLife.Moment(standstill.To), Math.Round(standstill.Length.TotalSeconds, 3));

    /// <summary>Returns the words of the log, <c>status</c> and the dashboard.</summary>
    public static string Describe(double seconds, string when = "") =>
        $"the seed node stood still for {Figures.Seconds(seconds)}{when} (its process or machine was paused); "
        + "no site is at fault";

    /// <summary>Returns one line for all standstills, which describes the last, or no line.</summary>
    public static string[] Summarise(IReadOnlyList<StandstillRow>? all, DateTimeOffset now)
    {
        if (all is not [.., var last])
        {
            return [];
        }

        string age = Figures.Seconds(Math.Max(1, (now - last.EndedAt).TotalSeconds));
        string earlier = all.Count > 1 ? $", and {Figures.Count(all.Count - 1, "time")} before" : "";
        return [Describe(last.Seconds, $" until {age} ago{earlier}")];
    }
}
