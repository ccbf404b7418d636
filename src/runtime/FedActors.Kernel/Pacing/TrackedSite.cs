namespace FedActors.Core.Pacing;

/// <summary>One site's tasks and silences, from which <see cref="SiteTracker"/> updates its estimate.</summary>
internal sealed class TrackedSite(SiteEstimate estimate, FleetEstimate fleet)
{
    // A task that takes this much longer than its time limit has ignored the limit.
    private const double OverrunFactor = 1.5;

    // Whether the site has been silent since its last slot ended.
    private bool _wasSilent;

    public SiteEstimate Estimate => estimate;

    public MissedAttempts Missed { get; } = new(estimate);

    public bool IsPresent { get; set; }

    /// <summary>Whether the site was absent when the current attempt began.</summary>
    public bool HasMissedStart { get; set; }

    public bool IsSilent { get; private set; }

    public TrackedTask? Open { get; set; }

    public TrackedTask? Late { get; set; }

    /// <summary>The outcome of the site's slot in the current attempt.</summary>
    public SlotOutcome? Outcome { get; set; }

    /// <summary>Why a computation keeps the site out of its cohort although it is present; otherwise null.</summary>
    public SlotOutcome? Exclusion { get => IsPresent ? field : null; set; }

    public bool WasTransferring { get; set; }

    public double Work { get; private set; } = estimate.TimedTasks > 0 ? estimate.RecentWork : 1;

    public double Rows => Work * Math.Max(1, estimate.Examples);

    /// <summary>A silence is noticed late, so it counts from the task that the site has left unanswered.</summary>
    public void BeginSilence(Instant now)
    {
        IsSilent = true;
        if (estimate.Silences.Count % 2 == 0 && estimate.Silences.Count < SiteEstimate.ChangesMax)
        {
            double since = fleet.ToSeconds((Open ?? Late)?.AskedAt ?? now);
            estimate.Silences = [.. estimate.Silences, Math.Max(since, estimate.Silences is [.., var last] ? last : 0)];
        }
    }

    public void EndSilence(Instant now)
    {
        IsSilent = false;
        if (estimate.Silences.Count % 2 == 1)
        {
            estimate.Silences = [.. estimate.Silences, fleet.ToSeconds(now)];
        }
    }

    public void Follow(Incident incident)
    {
        Missed.Follow(incident);
        if (incident.Cause != IncidentCause.Silence)
        {
            return;
        }

        _wasSilent = true;
        Late = Late is { } late ? late with { IsTimed = false } : null;
    }

    /// <summary>A task during or just after a silence waits for the link, so its time is not the site's speed.</summary>
    public TrackedTask? TakeOpenTask()
    {
        TrackedTask? task = _wasSilent && Open is { } open ? open with { IsTimed = false } : Open;
        (Open, _wasSilent) = (null, false);
        return task;
    }

    /// <summary>A task that was open during a standstill of the seed node says nothing about the site's speed.</summary>
    public void Postpone(Instant now, TimeSpan delay)
    {
        TrackedTask? Move(TrackedTask? task) => task is null ? null : task with
        {
            AskedAt = task.AskedAt + delay < now ? task.AskedAt + delay : now, IsTimed = false,
        };
        (Open, Late) = (Move(Open), Move(Late));
    }

    public void Abandon(Instant now)
    {
        if (Late is { } task)
        {
            End(now, task, steps: null);
            Late = null;
        }
    }

    /// <param name="steps">Null if the task's update was not counted.</param>
    public void End(Instant now, TrackedTask task, int? steps)
    {
        double seconds = (now - task.AskedAt).TotalSeconds;
        if (steps is not { } done)
        {
            estimate.WastedSeconds += seconds;
            estimate.OverdueSeconds = Math.Max(estimate.OverdueSeconds, seconds);
            return;
        }

        double allowed = task.TrainUntil is { } until ? (until - task.AskedAt).TotalSeconds : double.PositiveInfinity;
        estimate.FullSteps = task is { IsTimed: true, IsSized: false } && seconds < allowed ? done : estimate.FullSteps;
        int planned = task.IsSized || task.TrainUntil is not null ? task.Steps : 0;
        int full = estimate.FullSteps > 0 ? estimate.FullSteps : planned;
        Work = done <= 0 || done >= full ? task.Share : (double)done / full;
        (estimate.UsefulSeconds, estimate.OverdueSeconds) = (estimate.UsefulSeconds + seconds, 0);
        if (task.IsTimed)
        {
            double overrun = seconds - allowed;
            bool hasIgnoredLimit = Work == 1 && seconds > OverrunFactor * allowed;
            bool isMostlyDelay = overrun > CutRule.DelayShareMax * seconds;
            estimate.Learn(seconds, Work, isMinimal: (overrun > 0 && done == 1) || hasIgnoredLimit || isMostlyDelay);
            if (estimate.TimedTasks > 1)
            {
                estimate.Phases = SpeedPhase.Add(estimate.Phases, new(fleet.ToSeconds(task.AskedAt), Tasks: 1, seconds, Work));
            }

            // An earlier limit cannot make up for a longer overrun, and would only cost work.
            estimate.LearnOverrun(task.Pace is { } pace && CutRule.CanKeepPace(overrun, pace.TotalSeconds) ? overrun : 0);
        }
    }
}

/// <param name="Steps">The steps of a full task according to the run's settings.</param>
internal sealed record TrackedTask(RoundNumber Round, Instant AskedAt, int Steps)
{
    public Instant? TrainUntil { get; init; }

    public TimeSpan? Pace { get; init; }

    /// <summary>The share of its work that a task without steps does.</summary>
    public double Share { get; init; } = 1;

    public bool IsSized { get; init; }

    public bool IsTimed { get; init; }
}
