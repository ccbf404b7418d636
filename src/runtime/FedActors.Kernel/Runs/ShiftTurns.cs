namespace FedActors.Core.Runs;

/// <summary>
/// Keeps a run from ending or using up its rounds before every shift has had its turn. A shift lasts hours, and a whole run may
/// take seconds. A site that has had its turn is never waited for here.
/// </summary>
internal sealed class ShiftTurns(RunMachine run)
{
    private readonly SortedSet<ClientId> _served = [];

    // Members without rows, or without the hardware for the tasks. They cannot take a turn.
    private readonly HashSet<ClientId> _excused = [];
    private bool _isHistoryLost, _hasResult;

    /// <inheritdoc cref="RunInput.Steer.TurnsMax"/>
    public int? TurnsMax { get; set; }

    public ShiftHandover Handover { get; } = new();

    public IReadOnlyCollection<ClientId> Served => _served;

    /// <summary>The number of sites that should have a turn.</summary>
    public int Expected
    {
        get
        {
            int excused = _excused.Count(site => !_served.Contains(site));
            return Math.Max(_served.Count, CountExpected(run.Options, _served.Count + excused, TurnsMax) - excused);
        }
    }

    /// <summary>Whether the run has begun, and has rounds left for a site that is owed a turn.</summary>
    public bool AreOwed => _served.Count > 0 && !_isHistoryLost && !_hasResult
        && _served.Count < Expected && run.Committed.Value < run.Options.RoundsMax;

    /// <summary>Whether a site that is owed a turn is present.</summary>
    public bool IsNextShiftPresent => AreOwed && !run.Roster.ListPresent().All(_served.Contains);

    /// <summary>Whether the sites so far have used their share of the rounds.</summary>
    public bool IsShareSpent => (run.Committed.Value + 1L) * Expected > (long)run.Options.RoundsMax * _served.Count;

    /// <summary>Whether a run may still owe a turn after this record, so that only its aggregator can end it.</summary>
    public static bool MayBeOwed(RoundOptions options, RoundRecord? last) => options.SmallestShift is not null
        && last?.Control?.Seen.Count is > 0 and var served && served < CountExpected(options, served, turnsMax: null);

    public void ExcuseUnableMembers()
    {
        if (run.Options.SmallestShift is not null)
        {
            _excused.UnionWith(run.Roster.ListUnable());
        }
    }

    public void Enter(RoundRecord committed)
    {
        if (run.Options.SmallestShift is not null)
        {
            _served.UnionWith(Handover.Enter(committed));
            _hasResult = HoldsResult(committed);
        }
    }

    /// <summary>Only the records of automatic training and of computations list the sites of all earlier rounds.</summary>
    public void Recall(RoundRecord last)
    {
        if (run.Options.SmallestShift is not null)
        {
            _served.UnionWith((last.Control?.Seen ?? []).Select(site => new ClientId(site)));
            _served.UnionWith(last.Attendance?.Served ?? []);
            _hasResult = HoldsResult(last);
            _isHistoryLost = !_served.IsSupersetOf(last.Cohort);
        }
    }

    /// <summary>A computation's last record has no state, so no further round can follow it.</summary>
    private static bool HoldsResult(RoundRecord record) => record is { Attendance: not null, ServerVectors: null };

    /// <summary>Beyond <c>run.members-min</c>, absent sites are expected only if they could reach the quorum alone.</summary>
    private static int CountExpected(RoundOptions options, int served, int? turnsMax)
    {
        int first = options.MembersNeeded(hasRounds: false);
        int known = Math.Min(Math.Max(options.Population, first), turnsMax ?? int.MaxValue);
        return known - served >= options.UploadsMin ? known : Math.Min(known, first);
    }
}
