namespace FedActors.Core.Pacing;

/// <summary>
/// The rule of <c>run.deadline = auto</c>: a pure function from the sites' estimates to a round's duration, its pace, and to
/// each site's training time. Decision record 36 gives the reasons for the constants.
/// </summary>
internal static class PacingPolicy
{
    /// <summary>A round lasts this much longer than the median site's full task, so that similar sites all finish.</summary>
    public const double Slack = 1.1;

    // A round does at least this share of its cohort's work, and a run at least the work of this many full rounds.
    private const double WorkShareMin = 0.1, FullRoundsMin = 3;

    private const double PaceStep = 1.05;

    // A sample makes a study's sums inexact, so a site may take this many times as long as the median site.
    private const double SumLagMax = 3;

    // A site is given up after this multiple of its longest known task. Each miss therefore lengthens the next wait.
    private const double PatienceFactor = 10, PatienceMinSeconds = 60;

    /// <summary>Training ends at this share of run.deadline-max at the latest, which leaves time for the upload.</summary>
    public const double TrainingShareMax = 0.8;

    /// <summary>A site that has used up run.deadline-max is not waited for again until it delivers or rejoins.</summary>
    /// <param name="expected">The least that this task is known to take.</param>
    public static TimeSpan ChoosePatience(SiteEstimate? site, TimeSpan deadlineMax, TimeSpan expected = default)
    {
        if (site?.OverdueSeconds >= (deadlineMax * TrainingShareMax).TotalSeconds)
        {
            return TimeSpan.Zero;
        }

        if (site is not { TimedTasks: > 0 })
        {
            return deadlineMax;
        }

        double longest = Math.Max(Math.Max(site.RecentSeconds, site.OverdueSeconds), expected.TotalSeconds);
        return TimeSpan.FromSeconds(Math.Min(Math.Max(PatienceMinSeconds, PatienceFactor * longest), deadlineMax.TotalSeconds));
    }

    /// <summary>A run of few rounds cannot make up for shortened tasks.</summary>
    public static double WorkMin(int rounds) => Math.Clamp(FullRoundsMin / rounds, WorkShareMin, 1);

    /// <param name="needed">The number of sites without which the round cannot close.</param>
    /// <returns>The round's duration in seconds.</returns>
    public static double PaceOf(IReadOnlyList<SiteSpeed> sites, int needed, double workMin)
    {
        double median = sites.Select(site => site.Full).Order().ElementAt((sites.Count - 1) / 2);
        double slowest = sites.Select(site => site.Shortest).Order().ElementAt(Math.Clamp(needed, 1, sites.Count) - 1);
        double pace = Math.Max(Math.Max(Slack * median, slowest), 1e-3), longest = sites.Max(site => site.Full);
        while (pace < longest && WorkIn(sites, pace) < workMin)
        {
            pace *= PaceStep;
        }

        return pace;
    }

    /// <summary>
    /// Lengthens a round until the holders of each class do as much of their work as the whole cohort must. The other sites
    /// erase a class from the model in every round that lacks it, so a site that cannot keep pace does not count.
    /// </summary>
    public static double ExtendForClasses(IReadOnlyList<SiteSpeed> sites, double pace, double workMin)
    {
        ILookup<int, SiteSpeed> holders = sites.SelectMany(site => site.Classes ?? [], (site, label) => (site, label))
            .ToLookup(each => each.label, each => each.site);
        foreach (SiteSpeed[] group in holders.Where(group => group.Count() < sites.Count).Select(group => group.ToArray()))
        {
            double needed = workMin * group.Sum(site => site.Rows), longest = group.Max(site => site.Full);
            while (pace < longest && group.Where(site => site.Shortest <= pace).Sum(site => site.CountRowsIn(pace)) < needed)
            {
                pace *= PaceStep;
            }
        }

        return pace;
    }

    /// <summary>Returns the pace of one sum of a study. Queries differ in size, so only that sum's times can give it.</summary>
    public static TimeSpan ChooseSumPace(IReadOnlyList<TimeSpan> times, TimeSpan paceMin)
    {
        TimeSpan pace = SumLagMax * times.Order().ElementAt((times.Count - 1) / 2);
        return pace > paceMin ? pace : paceMin;
    }

    /// <summary>Returns the share of the cohort's work that gets done in the given time.</summary>
    public static double WorkIn(IReadOnlyList<SiteSpeed> sites, double seconds) =>
        sites.Sum(site => site.CountRowsIn(seconds)) / sites.Sum(site => site.Rows);

    /// <summary>
    /// Returns the share of its task to which a site's update is scaled up: the cohort's share. The update never gets more
    /// weight than it would have alone, because the model would overshoot.
    /// </summary>
    public static double LevelOf(SiteSpeed site, double rows, double work, double pace) =>
        Math.Min(work, (TrainingEnd(site, pace) + site.Upload - site.Fixed) / site.Compute * rows / site.Rows);

    /// <summary>Returns when a site stops training. One that cannot keep pace trains for at least a round's duration.</summary>
    public static double TrainingEnd(SiteSpeed site, double pace) => site.Shortest > pace
        ? site.Fixed + Math.Max(pace, CutRule.ChooseComputeSeconds(site.Fixed, pace)) - site.Upload
        : site.Delay + CutRule.ChooseComputeSeconds(site.Delay, pace) - Math.Max(site.Upload, MarginOf(site, pace));

    /// <summary>A shortened task stops early enough for its update to arrive within the round's slack.</summary>
    private static double MarginOf(SiteSpeed site, double pace) =>
        site.Full <= pace ? 0 : Math.Min(site.Overrun, CutRule.DelayShareMax * pace) - ((Slack - 1) * pace);

    /// <summary>The predicted durations of a site's task, in seconds.</summary>
    /// <param name="Fixed">Transfers, and overhead that a shorter task does not save.</param>
    /// <param name="Compute">The rest of a full task.</param>
    internal readonly record struct SiteSpeed(double Rows, double Fixed, double Compute, double Upload)
    {
        /// <inheritdoc cref="SiteEstimate.OverrunSeconds"/>
        public double Overrun { get; init; }

        /// <inheritdoc cref="SiteEstimate.DelaySeconds"/>
        public double Delay { get; init; }

        /// <inheritdoc cref="Capabilities.Classes"/>
        public IReadOnlyList<int>? Classes { get; init; }

        public double Full => Fixed + Compute;

        /// <summary>The shortest round in which the site does useful work.</summary>
        public double Shortest => Math.Min(Full, Fixed / CutRule.DelayShareMax);

        public double CountRowsIn(double seconds) => Rows * Math.Clamp((seconds - Fixed) / Compute, 0, 1);

        /// <summary>A site's reported link speeds only divide the time that the aggregator has measured.</summary>
        public static SiteSpeed Of(SiteEstimate site, double transfers, double upload, bool canShorten)
        {
            double taken = Math.Max(site.RecentSeconds, 1e-6), most = 0.99 * taken;
            double overhead = canShorten ? Math.Min(Math.Max(site.FloorSeconds, transfers), most) : most;
            return new(Math.Max(1, site.Examples), overhead, (taken - overhead) / site.RecentWork, Math.Min(upload, overhead))
            {
                Overrun = site.OverrunSeconds,
                Delay = site.DelaySeconds,
            };
        }
    }
}
