using static FedActors.Core.Pacing.PacingPolicy;

namespace FedActors.Core.Runs;

/// <summary>
/// Applies the <see cref="PacingPolicy"/> to synchronous rounds: it limits training times, closes a round that has nobody left
/// to wait for, and keeps the run from leaving a straggler behind.
/// </summary>
internal sealed class RoundPacer(RunMachine run)
{
    // The run gets at most this many rounds ahead of a straggler.
    private const int LeadMax = 6;

    // A round waits this many paces for a site that should have kept pace.
    private const double Grace = 1.2;

    // Quasi-Newton steps need whole gradients. Small steps take up to this many times as many rounds.
    private const double WholeTaskPacesMax = 20;

    private static readonly TimeSpan QuietWait = TimeSpan.FromSeconds(20);

    // The slots that cannot keep pace, and whose updates will count in a later round.
    private readonly HashSet<int> _behind = [];

    // The number of paces for which this round's sites may train.
    private double _trainingPaces = 1;

    // Whether the round began without a pace, so that its sites have no training times of their own.
    private bool _findsPace;
    private Instant _nextCheck;
    private Instant? _reported;

    private RoundOptions Options => run.Options;

    private bool Carries => Options.Late == LateUpdatePolicy.Carry && run.Committed.Next.Value < Options.RoundsMax;

    private bool RunsAhead => Carries && run.Setting.Control is not { AwaitsAll: true };

    private TimeSpan TrainingMax => Options.DeadlineMax * TrainingShareMax;

    /// <summary>
    /// Sets the pace and the training times. Until half of the cohort is measured, the round finds its own pace.
    /// </summary>
    public RoundPlan Pace(RoundPlan plan)
    {
        _behind.Clear();
        _nextCheck = plan.StartedAt;
        SiteSpeed?[] speeds = [.. plan.Slots.Select(SpeedOf)];
        SiteSpeed[] known = [.. speeds.OfType<SiteSpeed>()];
        TimeSpan? pace = known.Length == 0 || 2 * known.Length < speeds.Length ? null : ChoosePace(plan, known);
        double seconds = (pace ?? TrainingMax).TotalSeconds, work = pace is null ? 0 : WorkIn(known, seconds);
        _trainingPaces = AwaitsWholeTasks(plan, known) ? WholeTaskPacesMax : 1;
        _findsPace = pace is null;
        double rows = known.Sum(site => site.Rows);
        _behind.UnionWith(Enumerable.Range(0, speeds.Length).Where(slot => RunsAhead && speeds[slot]?.Shortest > seconds));
        if (pace is { } due)
        {
            CheckAt(plan.StartedAt, plan.StartedAt + due);
        }

        return plan with { Pace = pace, Slots = [.. plan.Slots.Zip(speeds, Limit)] };

        PlannedSlot Limit(PlannedSlot slot, SiteSpeed? speed)
        {
            SiteEstimate? site = run.Sites.Find(slot.Client);
            double level = speed is { } own ? LevelOf(own, rows, work, seconds) : 0;
            int expected = (int)(level * (site?.FullSteps > 0 ? site.FullSteps : plan.Local.StepsOn(site?.Examples ?? 0)));
            double allowed = _trainingPaces * seconds;
            double end = Math.Min(speed is { } measured ? TrainingEnd(measured, allowed) : allowed, TrainingMax.TotalSeconds);
            var budget =
                new SlotBudget(plan.StartedAt + TimeSpan.FromSeconds(end), 0) { StepsExpected = expected > 1 ? expected : null };
            return slot with { Budget = CanShorten(slot) && !plan.AsksForSums ? budget : null };
        }
    }

    /// <summary>Called after every input while the round collects updates.</summary>
    public void Watch(Instant now, RoundMachine round)
    {
        (RoundPlan plan, RoundSlots slots) = (round.Plan, round.Slots);
        TimeSpan elapsed = now - plan.StartedAt;
        if (plan.Pace is not { } pace)
        {
            // Trainers start up in their first task, so it gets twice the minimum time.
            if (slots.CountedSlots >= Math.Max(1, slots.OpenSlots))
            {
                pace = Bounded(Math.Max(Slack * elapsed.TotalSeconds, 2 * Options.DeadlineMin.TotalSeconds));
                round.Plan = plan with { Pace = pace };
                CheckAt(now, plan.StartedAt + pace);
            }
        }
        else if (now >= _nextCheck || slots.OpenSlots <= _behind.Count)
        {
            Check(now, round, pace, elapsed);
        }
    }

    /// <summary>Whether the next round must wait for a straggler. The last round waits for all of them.</summary>
    public bool HoldsNextRound(Instant now)
    {
        int lead = Carries ? Math.Min(LeadMax, Options.StalenessMax) : 0;
        (ClientId Client, TrackedTask Task)[] awaited = [.. run.Sites.Stragglers.Where(late =>
            run.Committed.Next.Value - late.Task.Round.Value >= lead && now < late.Task.AskedAt + PatienceFor(late.Client)
            && (run.Roster.IsPresent(late.Client) || run.Members.Awaited.Contains(late.Client))
            && run.Roster.Available().BinarySearch(late.Client.Value) < 0)];
        if (awaited is [var (client, task), ..])
        {
            CheckAt(now, task.AskedAt + PatienceFor(client));
            ReportWait(now, task.AskedAt, [.. awaited.Select(late => late.Client)]);
        }

        return awaited.Length > 0;
    }

    private void Check(Instant now, RoundMachine round, TimeSpan pace, TimeSpan elapsed)
    {
        (RoundPlan plan, int[] open) = (round.Plan, [.. round.Slots.Open()]);
        bool isDue = _findsPace && elapsed >= pace * _trainingPaces;
        int[] unlimited = Array.FindAll(open, slot => isDue && plan.Slots[slot].Budget?.TrainUntil > now);
        run.StepRound(now, new RoundInput.TrainingDue(unlimited));

        // A round without most of its data is not worth closing.
        long RowsOf(int slot) => Math.Max(1, run.Sites.Find(plan.Slots[slot].Client)?.Examples ?? 0);
        bool lacksData = open.Where(slot => IsResponsive(now, plan.Slots[slot].Client)).Sum(RowsOf)
            > round.Slots.Where(outcome => outcome == SlotOutcome.Counted).Sum(RowsOf);
        bool lacksQuorum = round.Slots.CountedSlots < Math.Max(plan.UploadsMin, plan.Masked?.Setting.SurvivorsMin ?? 0);
        int[] awaited = Array.FindAll(open, IsAwaited);
        if (awaited.Length == 0 && open.Length > 0)
        {
            run.StepRound(now, new RoundInput.DeadlineDue());
        }
        else if (now >= _nextCheck)
        {
            CheckAt(now, plan.StartedAt + (elapsed < pace * Grace ? pace * Grace : elapsed * Grace));
            ReportWait(now, plan.StartedAt, elapsed <= 2 * pace ? []
                : [.. awaited.Where(slot => !round.WaitsForOthers(slot)).Select(slot => plan.Slots[slot].Client)]);
        }

        bool IsAwaited(int slot)
        {
            ClientId client = plan.Slots[slot].Client;
            bool isNew = run.Sites.Find(client) is not { Counted: > 0 };
            return lacksQuorum || Options.Freedom == PacingFreedom.Wait || (elapsed < pace * Grace && !_behind.Contains(slot))
                || (elapsed < PatienceFor(client)
                    && (!Carries || plan.AsksForSums || (IsResponsive(now, client) && (lacksData || isNew || !RunsAhead))));
        }
    }

    private TimeSpan ChoosePace(RoundPlan plan, SiteSpeed[] known)
    {
        double workMin = WorkMin(Options.RoundsMax);
        double pace = PaceOf(known, RunsAhead ? plan.UploadsMin : plan.UploadsWanted, workMin);

        // Outside a sample, other sites may have the same class.
        bool asksAll = Options.SelectsAll || Options.CohortSize >= run.Sites.Fleet.Sites.Count;
        double ofHolders = plan.Control?.LastLayer is { AwaitsHolders: true } ? 1 : workMin;
        return Bounded(asksAll ? ExtendForClasses(known, pace, ofHolders) : pace);
    }

    private bool AwaitsWholeTasks(RoundPlan plan, SiteSpeed[] known) =>
        plan.Control is { TakesConvexSteps: true, AwaitsAll: true } && (known is []
            || known.Max(site => site.Full) <= WholeTaskPacesMax * Bounded(PaceOf(known, needed: 1, workMin: 0)).TotalSeconds);

    private SiteSpeed? SpeedOf(PlannedSlot slot) =>
        run.Sites.Find(slot.Client) is { TimedTasks: > 0 } site && run.CapabilitiesOf(slot.Client) is var node
            ? SiteSpeed.Of(site, run.Setting.Rules.LinkSeconds(node), run.Setting.Rules.UploadSeconds(node), CanShorten(slot))
                with { Classes = node?.Classes }
            : null;

    private bool CanShorten(PlannedSlot slot) => slot.Region is null && WorkMin(Options.RoundsMax) < 1
        && (Options.Freedom == PacingFreedom.ShortenTasks
            || (Options.Freedom == PacingFreedom.ShortenKnownTasks && run.Sites.Find(slot.Client)?.FullSteps > 0));

    private TimeSpan PatienceFor(ClientId client) => ChoosePatience(run.Sites.Find(client), Options.DeadlineMax);

    /// <summary>If the run tolerates silence, <see cref="SilentMembers"/> decides when to stop waiting.</summary>
    private bool IsResponsive(Instant now, ClientId client) => Options.ToleratesSilence
        || Options.HeartbeatInterval == TimeSpan.Zero || now - run.Roster.HeardAt(client) < 1.5 * Options.HeartbeatInterval;

    private TimeSpan Bounded(double seconds) => TimeSpan.FromMilliseconds(
        Math.Ceiling(1000 * Math.Min(Math.Max(seconds, Options.DeadlineMin.TotalSeconds), TrainingMax.TotalSeconds)));

    /// <summary>The timer is set slightly late, because one that fires early would not be repeated.</summary>
    private void CheckAt(Instant now, Instant due)
    {
        _nextCheck = due;
        run.Effects.Add(
            new RoundEffect.SetTimer(RunTimer.Pace, (due > now ? due - now : default) + TimeSpan.FromMilliseconds(5)));
    }

    private void ReportWait(Instant now, Instant since, ClientId[] sites)
    {
        if (sites.Length > 0 && now - since > QuietWait && _reported != since)
        {
            _reported = since;
            run.Effects.Add(new RoundEffect.Report(new RunEvent.Held(sites, since + Options.DeadlineMax)));
        }
    }
}
