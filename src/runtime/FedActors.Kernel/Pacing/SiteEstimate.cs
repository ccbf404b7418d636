namespace FedActors.Core.Pacing;

/// <summary>
/// What a run has measured of one site. Pacing, the participation report and derived scenarios all read it. Durations are in
/// seconds, and work is a fraction of the site's full task.
/// </summary>
internal sealed record SiteEstimate
{
    /// <summary>Later changes of presence, and later silences, are not recorded.</summary>
    public const int ChangesMax = 200;

    // The weight of the latest task in the moving averages.
    private const double Recency = 0.5;

    // Shrinking the floor makes the policy try shorter tasks again.
    private const double FloorDecay = 0.9;

    /// <summary>0 if the site has not disclosed the number.</summary>
    public long Examples { get; set; }

    /// <summary>The incarnation of the site's process when it last joined; null if it is unknown.</summary>
    public long? Process { get; set; }

    /// <summary>The committed rounds that include the site's work.</summary>
    public int Counted { get; set; }

    /// <summary>The part of <see cref="Counted"/> whose rounds asked for class sums instead of training.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int CountedSums { get; set; }

    /// <summary>The attempts that the site missed as a straggler.</summary>
    public int Late { get; set; }

    public int LateOnLink { get; set; }

    public int Refused { get; set; }

    /// <summary>The attempts without the site, each weighted by the chance that it would have been selected.</summary>
    public double Absent { get; set; }

    /// <summary>The part of <see cref="Absent"/> in which the node was silent, or was running without a connection.</summary>
    public double Unreachable { get; set; }

    /// <summary>The part of <see cref="Late"/>, <see cref="Refused"/> and <see cref="Absent"/> whose attempts failed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public double InFailedAttempts { get; set; }

    [JsonIgnore]
    public double MissedAttempts => Late + Refused + Absent;

    /// <summary>The sum over the counted rounds of the work that the site did.</summary>
    public double Work { get; set; }

    /// <summary>The sum over the counted rounds of the site's share of the round's work.</summary>
    public double Share { get; set; }

    public int TimedTasks { get; set; }

    public double RecentSeconds { get; set; }

    public double RecentWork { get; set; }

    public double MeanSeconds { get; set; }

    public double MeanWork { get; set; }

    /// <summary>How long the site needs however short its task is.</summary>
    public double FloorSeconds { get; set; }

    /// <summary>The part of <see cref="FloorSeconds"/> that the latest task has confirmed as a fixed delay.</summary>
    public double DelaySeconds { get; set; }

    /// <summary>The latest task that no cut could have shortened much; null if there has been none.</summary>
    public TimedTask? MinimalTask { get; set; }

    /// <summary>How long after its time limit an update has recently arrived: the last step, the upload and latency.</summary>
    public double OverrunSeconds { get; set; }

    /// <summary>The longest that the site has worked in vain since it last delivered. It bounds a task's duration.</summary>
    public double OverdueSeconds { get; set; }

    /// <summary>The steps of a full task; 0 until the site has reported one.</summary>
    public int FullSteps { get; set; }

    public double? UploadBytesPerSecond { get; set; }

    public double? DownloadBytesPerSecond { get; set; }

    /// <summary>The latest tasks as the node has timed them, oldest first; null if it has reported none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<TaskTimes>? Tasks { get; set; }

    /// <summary>What those tasks showed when the site was last a straggler.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public SlowCause? LastSlowCause { get; set; }

    /// <summary>How the site has last reduced a task to fit its memory; null if it never has.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public MemoryLimit? Limit { get; set; }

    /// <summary>Whether the site has declined a task for lack of memory, which may have passed since.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool LacksMemory { get; set; }

    /// <summary>Whether the last task that the site has declined had no examples.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool LacksExamples { get; set; }

    public double UsefulSeconds { get; set; }

    public double WastedSeconds { get; set; }

    /// <summary>When the site joined, left, joined again and so on, counted from the first round's start.</summary>
    public IReadOnlyList<double> Presence { get; set; } = [];

    /// <summary>When the site fell silent, was heard again or given up, and so on, on the same clock.</summary>
    public IReadOnlyList<double> Silences { get; set; } = [];

    /// <summary>The site's speeds over time, for tasks of the present length.</summary>
    public IReadOnlyList<SpeedPhase> Phases { get; set; } = [];

    /// <param name="isMinimal">Whether a shorter task would have taken hardly less time.</param>
    public void Learn(double seconds, double work, bool isMinimal)
    {
        // The first task includes the trainer's start-up, so the second one replaces it.
        (double recent, double mean) = ++TimedTasks <= 2 ? (1, 1) : (Recency, 1.0 / (TimedTasks - 1));
        (RecentSeconds, RecentWork) = (double.Lerp(RecentSeconds, seconds, recent), double.Lerp(RecentWork, work, recent));
        (MeanSeconds, MeanWork) = (double.Lerp(MeanSeconds, seconds, mean), double.Lerp(MeanWork, work, mean));
        var task = new TimedTask(work, seconds);
        if (isMinimal && TimedTasks > 1)
        {
            (FloorSeconds, DelaySeconds, MinimalTask) = (seconds, 0, task);
            return;
        }

        // A full task shows what the last cut has saved. The work of any other task also follows changes in the site's speed.
        DelaySeconds = work >= 1 && MinimalTask is { } cut ? CutRule.FindDelay(cut, task) : 0;
        FloorSeconds = Math.Min(Math.Max(FloorSeconds * FloorDecay, DelaySeconds), seconds);
    }

    /// <summary>Has the site's tasks timed anew, because their length has changed.</summary>
    public void ForgetTimes()
    {
        (TimedTasks, FullSteps, FloorSeconds, DelaySeconds, OverrunSeconds, MinimalTask) = (0, 0, 0, 0, 0, null);
        Phases = [];
    }

    /// <summary>Keeps a decaying maximum, because the overrun depends on where in a step the limit falls.</summary>
    public void LearnOverrun(double seconds) => OverrunSeconds = Math.Max(OverrunSeconds * FloorDecay, seconds);
}

/// <summary>The estimates of all sites of a run, keyed by site number.</summary>
internal sealed record FleetEstimate
{
    public SortedDictionary<int, SiteEstimate> Sites { get; set; } = [];

    /// <summary>What has happened to each site, oldest first. See <see cref="IncidentBook"/>.</summary>
    public Dictionary<int, IReadOnlyList<Incident>> Incidents { get; set; } = [];

    /// <summary>The seed nodes' own standstills during the rounds, oldest first; null if there were none.</summary>
    public IReadOnlyList<Standstill>? Standstills { get; set; }

    /// <summary>The round of the model that the run would export now; null if that is the last one.</summary>
    public int? BestRound { get; set; }

    /// <summary>When the first round started, in microseconds.</summary>
    public long? Origin { get; set; }

    public int Rounds { get; set; }

    /// <summary>The last committed round that the estimates include.</summary>
    public int LastRound { get; set; }

    /// <summary>What <see cref="SiteEstimate.Absent"/> is for a site that has never joined.</summary>
    public double Opportunities { get; set; }

    /// <summary>The part of <see cref="Opportunities"/> whose attempts failed.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public double FailedOpportunities { get; set; }

    /// <summary>The number of values in the model.</summary>
    public int Dimension { get; set; }

    /// <summary>The bits for a value in the last round; null if the run's settings fix them.</summary>
    public double? UploadBits { get; set; }

    public double? DownloadBits { get; set; }

    /// <summary>The sum of those bits over the committed rounds' updates.</summary>
    public double UploadBitsSum { get; set; }

    public double DownloadBitsSum { get; set; }

    /// <summary>The steps of the long tasks, or of a user's loop, that the estimates describe; null for other tasks.</summary>
    public int? LongSteps { get; set; }

    /// <summary>Returns the seconds since the first round's start; 0 before it.</summary>
    public double ToSeconds(Instant moment) => (moment.Microseconds - Origin) / 1e6 ?? 0;

    public FleetEstimate Copy() => this with
    {
        Sites = new(Sites.ToDictionary(site => site.Key, site => site.Value with { })), Incidents = new(Incidents),
    };
}
