namespace FedActors.Core.Runs;

/// <summary>
/// Lets a shift train although it is smaller than the run's quorum. Sites are known to work in shifts if enough of them have
/// come during one wait, but not at the same time. Sites that only leave therefore never lower the quorum.
/// </summary>
internal sealed class ShiftQuorum(RunMachine run)
{
    /// <summary>A shift is taken to be complete if no site has come or gone for this long.</summary>
    public static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(3);

    // The same, for a shift that is smaller than the earlier ones while further sites are expected.
    private static readonly TimeSpan LongSettleTime = TimeSpan.FromSeconds(30);

    // The sites that have been present since the run last had enough of them.
    private readonly HashSet<ClientId> _visitors = [];
    private ClientId[] _present = [];
    private Instant? _settlesAt, _waitsSince;

    // The smallest shift that has been admitted, and the largest lowered quorum that a site has refused.
    private int _admitted = int.MaxValue, _refused;

    /// <summary>The quorum of the present shift; null if the run's own minimums apply.</summary>
    public int? Value { get; private set; }

    /// <remarks>A round that grows the model has no cohort, and admits no shift.</remarks>
    public void Recall(RoundRecord last) =>
        _admitted = last.IsGrowth ? int.MaxValue : last.Attendance?.Cohort.Count ?? last.Cohort.Count;

    /// <summary>A site whose approval names the run's quorum refuses a lower one.</summary>
    public void NoteFailure(RoundMachine failed)
    {
        bool isRefused = failed.Slots.Where(outcome => outcome == SlotOutcome.Declined)
            .Any(slot => TaskRefusal.Decode(failed.Slots.DetailOf(slot) ?? "") is { IsOfPolicy: true });
        if (isRefused && failed.Plan.UploadsMin < run.Options.UploadsMin)
        {
            _refused = failed.Plan.UploadsMin;
        }
    }

    /// <summary>Determines <see cref="Value"/> before a round is planned.</summary>
    public void Review(Instant now)
    {
        Value = null;
        if (run.Options.SmallestShift is not { } smallest)
        {
            return;
        }

        ClientId[] present = run.Roster.ListPresent();
        if (!present.SequenceEqual(_present))
        {
            if (now - _waitsSince >= LongSettleTime && _present.Length >= smallest)
            {
                run.Turns.Handover.NoteWait(_present);
            }

            (_present, _settlesAt) = (present, null);
            _waitsSince = null;
        }

        int needed = Math.Max(run.Options.UploadsMin, run.Options.MembersNeeded(run.Committed.Value > 0));
        if (present.Length >= needed)
        {
            EndWait();
            return;
        }

        _waitsSince ??= now;
        _visitors.UnionWith(present.Union(run.Turns.Handover.ListRelieved(present)));
        int least = present.Select(site => run.CapabilitiesOf(site)?.UploadsMin ?? 1).Append(smallest).Append(_refused + 1).Max();
        if (present.Length < least || (present.Length < _admitted && !(AreTakingTurns(needed) && HasSettled(now))))
        {
            return;
        }

        _admitted = Math.Min(_admitted, present.Length);
        EndWait();
        Value = Math.Min(run.Options.UploadsMin, Math.Max(least, (present.Length / 2) + 1));
    }

    private void EndWait()
    {
        _visitors.Clear();
        _waitsSince = null;
    }

    private bool AreTakingTurns(int needed) =>
        _visitors.Count >= needed || run.Turns.IsNextShiftPresent || (run.Options.BeginsInShifts && run.Committed.Value == 0);

    private bool HasSettled(Instant now)
    {
        if (_settlesAt is null)
        {
            bool expectsMore = run.Turns.AreOwed && run.Turns.Served.Union(_present).Count() < run.Turns.Expected;
            TimeSpan wait = expectsMore ? LongSettleTime : SettleTime;
            _settlesAt = now + wait;
            run.Effects.Add(new RoundEffect.SetTimer(RunTimer.Reconvene, wait));
        }

        return now >= _settlesAt;
    }
}
