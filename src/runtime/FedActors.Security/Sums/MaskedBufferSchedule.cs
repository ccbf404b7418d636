namespace FedActors.Security.Sums;

/// <summary>
/// Schedules buffered asynchronous training with secure aggregation. Masks need a fixed cohort, so sites train first and keep
/// their updates, and the first to finish form the cohort of a masked round.
/// </summary>
internal sealed class MaskedBufferSchedule(RunMachine run, VersionOptions versions) : Schedule(run)
{
    private readonly Trainees _trainees = new(run.Options, versions);

    // The sites that declined with an update of the current model. Others can train again, which renews their unmaskings.
    private readonly HashSet<ClientId> _current = [];

    public override void StartRound(Instant now)
    {
        RoundNumber round = Run.Committed.Next;
        if (Run.Roster.Count < Run.Options.MembersMin)
        {
            Run.ReportWaiting(Run.Roster.Count);
        }
        else if (_trainees.IsEnough(now, Run.CanSum))
        {
            PlannedSlot[] cohort = _trainees.Cohort(Run.Roster);
            RoundPlan plain = RoundPlanner.PlanVersion(Run.Options, versions, round, Run.NextAttempt(), Run.Model, now) with
            {
                Slots = cohort,
                UploadsWanted = cohort.Length,
                UploadsMin = Math.Min(Run.Options.UploadsMin, cohort.Length),
            };
            Run.Begin(Run.Options.Sum.Plan(plain, Run.Setting.ClipNorm, carriesMetrics: false), now);
        }
        else if (_trainees is { AreAllDone: true, AnyDeclined: true })
        {
            _trainees.ForgetDeclined();
            string reason = $"{_trainees.Done} sites have trained and the others declined, but each new model version needs "
                + $"{versions.BufferSize} updates";
            Run.Effects.Add(new RoundEffect.Report(new RunEvent.RoundFailed(round, Run.NextAttempt(), reason)));
            Run.RetryOrFail(round, reason);
        }
        else if (_trainees.AreAllDone)
        {
            Run.ReportWaiting(_trainees.Done);
        }
    }

    /// <summary>Keeps the configured number of sites training, even while a masked round is open.</summary>
    public override void OnStepEnded(Instant now)
    {
        if (!Run.MayAsk || Run.Roster.Count < Run.Options.MembersMin
            || _trainees.Idle(Run.Roster, out int wanted) is not [_, ..] idle)
        {
            return;
        }

        foreach (int client in Run.Cohorts.Draw(Run.Setting, idle, Math.Min(wanted, idle.Length), Run.Attempt + _trainees.Draws))
        {
            _trainees.Ask(new ClientId(client), Run.Roster.IncarnationOf(new ClientId(client)), Run.Effects);
        }
    }

    public override void OnTakeOver(Instant now, RoundRecord last, IReadOnlyList<RoundRecord> recent)
    {
        foreach (RoundRecord record in recent)
        {
            _trainees.Recall(record);
        }
    }

    public override void OnStarted(Instant now, RunInput.Start start)
    {
        OpenVersion(now);
        _trainees.AskUnheard(Run.Effects);
    }

    public override bool TryHandle(Instant now, RunInput input)
    {
        if (input is not RunInput.TimerDue { Timer: RunTimer.Training })
        {
            return false;
        }

        _trainees.AskUnheard(Run.Effects);
        return true;
    }

    public override bool TryHandleMessage(RunInput.FromClient input) =>
        _trainees.Hear(input.Client, input.Incarnation, input.Message, Run.Effects);

    public override void OnGreeted(Instant now, ClientId client, Incarnation incarnation, TaskKey? working, bool isNew) =>
        _trainees.Greet(client, incarnation, working, Run.Round?.Plan, Run.Effects);

    public override void OnMemberLost(ClientId client) => _trainees.Lose(client);

    public override void OnCommitted(Instant now, RoundPlan plan, RoundRecord record)
    {
        _current.Clear();
        _trainees.Settle(plan, record);
        OpenVersion(now);
    }

    public override bool CanDoWithout(IReadOnlySet<ClientId> unwilling) =>
        WillingSites.MaySuffice(Run, unwilling.Count(_current.Contains));

    public override void OnFailed(Instant now, RoundMachine failed)
    {
        _current.UnionWith(failed.Plan.Slots
            .Where((slot, index) => slot.Deferred?.Model == Run.Model && failed.OutcomeOf(index) == SlotOutcome.Declined)
            .Select(slot => slot.Client));
        _trainees.TakeBack(failed, now);
        base.OnFailed(now, failed);
    }

    private void OpenVersion(Instant now) => _trainees.Open(now, Run.Committed.Next, Run.Model, Run.Setting.Link, Run.Effects);
}
