namespace FedActors.Core.Pacing;

/// <summary>
/// The rule by which training rounds and studies shorten a site's work. A task takes a fixed delay, plus a time that grows with
/// its work. A cut saves only the second part. Decision record 81 gives the reasons for the constants.
/// </summary>
internal static class CutRule
{
    /// <summary>The delay takes no more than this share of a shortened task.</summary>
    public const double DelayShareMax = 0.75;

    // Tasks that differ less in their work differ mainly by chance.
    private const double WorkRatioMin = 1.5;

    // If a task takes less than this share of what no cut could save, the site itself has changed.
    private const double SecondsRatioMin = 0.75;

    /// <summary>Whether the delay leaves the site enough of the pace for useful work.</summary>
    public static bool CanKeepPace(double delay, double pace) => delay <= DelayShareMax * pace;

    /// <summary>Returns how long a site may compute: for the rest of the pace, unless its delay leaves too little.</summary>
    public static double ChooseComputeSeconds(double delay, double pace) =>
        Math.Max(pace, delay / DelayShareMax) - delay;

    /// <summary>Returns the seconds of the later task that no cut can save; 0 if the two tasks do not show them.</summary>
    public static double FindDelay(TimedTask earlier, TimedTask later)
    {
        bool areAlike = Math.Max(earlier.Work, later.Work) < WorkRatioMin * Math.Min(earlier.Work, later.Work);
        bool hasSpedUp = later.Work > earlier.Work && later.Seconds < SecondsRatioMin * earlier.Seconds;
        if (areAlike || hasSpedUp)
        {
            return 0;
        }

        double secondsPerWork = (later.Seconds - earlier.Seconds) / (later.Work - earlier.Work);
        return Math.Clamp(later.Seconds - (secondsPerWork * later.Work), 0, later.Seconds);
    }

    /// <summary>Returns what remains of a known delay after a further task; 0 if the site has changed.</summary>
    public static double ReviseDelay(double delay, double seconds) =>
        seconds < SecondsRatioMin * delay ? 0 : Math.Min(delay, seconds);
}

/// <param name="Work">The share of the full task that the site did.</param>
internal sealed record TimedTask(double Work, double Seconds);
