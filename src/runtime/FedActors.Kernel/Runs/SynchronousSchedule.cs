namespace FedActors.Core.Runs;

/// <summary>
/// Runs one round after another. Once enough members are free, a cohort is selected and all its tasks are sent at once.
/// </summary>
internal class SynchronousSchedule(RunMachine run) : Schedule(run)
{
    // How long to wait for all sites to join. Nodes poll for the next run every five seconds.
    private static readonly TimeSpan PopulationWait = TimeSpan.FromSeconds(10);

    private readonly RoundPacer _pacer = new(run);
    private Reconvening? _reconvening;
    private bool _hasWaitedForPopulation;

    // The last round for which a user's selection has chosen too few sites.
    private RoundNumber? _postponed;

    // The last round for which the app's server has been asked.
    private RoundNumber? _requested;

    public override void OnTakeOver(Instant now, RoundRecord last, IReadOnlyList<RoundRecord> recent)
    {
        if (last.Awaited is { } loading)
        {
            WaitFor(loading, now, PopulationWait);
        }
        else if (Run.Options.ReconveneMax > TimeSpan.Zero)
        {
            WaitFor(last.Cohort, now, Run.Options.ReconveneMax);
        }
    }

    public override void StartRound(Instant now)
    {
        if (PlanRound(now) is { } plan)
        {
            Run.Begin(plan, now);
        }
    }

    public override void OnCollecting(Instant now, RoundMachine round)
    {
        if (Run.Options.IsAutoPaced)
        {
            _pacer.Watch(now, round);
        }
    }

    public override void OnPostponed(TimeSpan delay) => _reconvening = _reconvening?.Postpone(delay);

    /// <summary>Sites that are away may return, so a run that does not know all of its sites keeps trying.</summary>
    public override bool CanDoWithout(IReadOnlySet<ClientId> unwilling) =>
        Run.Options.Population < Math.Max(Run.Roster.Count, unwilling.Count)
        || Run.Options.Population - unwilling.Count >= Run.Options.UploadsMin;

    /// <summary>Moves the open round's deadline, unless a parent run has set it.</summary>
    public override void OnDeadlineChanged(Instant now)
    {
        if (Run.Round is { Phase: RoundPhase.Collecting, Plan: { Ending: null } plan } open)
        {
            Instant due = plan.StartedAt + Run.Options.TaskTimeMax;
            open.Plan = plan with { Deadline = due > now ? due : now };
            Run.Effects.Add(new RoundEffect.SetTimer(RunTimer.Deadline, open.Plan.Deadline - now));
        }
    }

    /// <summary>
    /// Selects the cohort and builds the plan of the next attempt. Returns null while the run is waiting for members.
    /// </summary>
    protected RoundPlan? PlanRound(Instant now)
    {
        if (IsReconvening(now) || (Run.Options.IsAutoPaced && _pacer.HoldsNextRound(now)))
        {
            return null;
        }

        _reconvening = null;
        Run.ShiftQuorum.Review(now);
        RoundOptions options = Run.Options;
        ReadOnlySpan<int> available = ListCandidates();
        int slots = SlotsFor(available.Length);
        Run.Members.Small.Expire(Run.Committed.Next);
        int able = Run.Members.Small.CountAble(available);
        if (slots == 0 || able < Run.UploadsMin)
        {
            Run.ReportWaiting(able);
            return null;
        }

        if (options.WaitsForPopulation && !_hasWaitedForPopulation && Run.Roster.Count < options.Population)
        {
            _hasWaitedForPopulation = true;
            WaitFor([.. Enumerable.Range(0, options.Population).Select(number => new ClientId(number))], now, PopulationWait);
            return null;
        }

        if (options.IsLedByApp && Run.Instruction is null)
        {
            RequestInstruction(available);
            return null;
        }

        int attempt = Run.NextAttempt();
        TimeSpan deadline = options.IsAutoPaced ? options.DeadlineMax : Run.Deadlines.Next();
        PlannedSlot[] cohort = Run.Cohorts.Select(Run.Setting, available, slots, attempt, now, deadline);
        RoundPlan plan = RoundPlanner.Plan(
            Run.Setting, cohort, attempt, Run.Model, now, deadline,
            Run.Sites.Stragglers.Select(late => Run.Roster.ExamplesOf(late.Client)).Where(examples => examples > 0));
        plan = plan with { UploadsMin = Run.ShiftQuorum.Value ?? plan.UploadsMin, Instruction = Run.Instruction };
        plan = Run.Members.Small.Narrow(plan, Run.Setting, Run.CanSum);
        return options.IsAutoPaced ? _pacer.Pace(plan) : plan;
    }

    /// <summary>
    /// Returns how many members to select, given the number of free members, or 0 if there are too few for a round.
    /// </summary>
    protected int SlotsFor(int available)
    {
        RoundOptions options = Run.Options;
        int slots = Math.Min(options.SelectedMax, available);
        return Run.Members.Responsive >= Run.MembersMin && available >= Run.UploadsMin && Run.CanSum(slots) ? slots : 0;
    }

    protected bool IsReconvening(Instant now) => _reconvening?.Waits(Run.Roster, now) == true;

    private void RequestInstruction(ReadOnlySpan<int> available)
    {
        if (_requested != Run.Committed.Next)
        {
            _requested = Run.Committed.Next;
            var request = new InstructionRequest(Run.Committed.Next.Value, [.. available.ToArray().Order()]);
            Run.Effects.Add(new RoundEffect.Report(new RunEvent.InstructionAwaited(request)));
        }
    }

    /// <summary>Returns the available members, or those of them that a user's selection or an app's server wants.</summary>
    private ReadOnlySpan<int> ListCandidates()
    {
        ReadOnlySpan<int> available = Run.Roster.Available();
        if (Run.Instruction is { } instruction)
        {
            return Array.FindAll(available.ToArray(), instruction.Chooses);
        }

        if (Run.Options.Selection.Own is not { } own || SlotsFor(available.Length) == 0)
        {
            return available;
        }

        int[] wanted = Run.Cohorts.AskOwn(own, Run.Setting, available);
        if (SlotsFor(wanted.Length) > 0)
        {
            return wanted;
        }

        if (_postponed != Run.Setting.Committed.Next)
        {
            _postponed = Run.Setting.Committed.Next;
            Run.Effects.Add(new RoundEffect.Report(new RunEvent.SelectionTooSmall(own.Name, wanted.Length, available.Length)));
        }

        Run.Effects.Add(new RoundEffect.SetTimer(RunTimer.Reconvene, OwnSelection.RetryDelay));
        return wanted;
    }

    private void WaitFor(IReadOnlyList<ClientId> clients, Instant now, TimeSpan wait)
    {
        _reconvening = new Reconvening(clients, now + wait);
        Run.Effects.Add(new RoundEffect.SetTimer(RunTimer.Reconvene, wait));
    }
}
