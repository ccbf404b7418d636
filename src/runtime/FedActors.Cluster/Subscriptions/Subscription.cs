namespace FedActors.Cluster.Subscriptions;

/// <summary>
/// One subscriber's read position. It tracks the last commit of each run, so that after a failover it can drop duplicates and
/// fetch missed commits from the journal.
/// </summary>
/// <param name="deliver">Receives the subscriber's events.</param>
/// <param name="confirm">Called once, when the subscription's starting position is known.</param>
internal sealed class Subscription(SubscribeToRuns wanted, Action<RunNotification> deliver, Action confirm)
{
    private const long NoFeed = 0;

    private readonly Dictionary<string, int> _committed = [];
    private readonly HashSet<string> _ended = [];
    private Queue<ListedRun> _behind = [];
    private long _feed = NoFeed, _position;

    public SubscribeToRuns Wanted => wanted;

    public bool IsConfirmed { get; private set; }

    /// <summary>Creates the request for the next events.</summary>
    public FeedRequest Request(long id) => _behind.TryPeek(out ListedRun? run)
        ? new FeedRequest(id, run.Run, _feed, _position, CommitsAfter: Committed(run.Run))
        : new FeedRequest(id, wanted.Run, _feed, _position);

    /// <summary>Handles the reply to the last request.</summary>
    public void Take(FeedReply reply)
    {
        if (reply.Runs is { } runs)
        {
            (_feed, _position, _behind) = (reply.Feed, reply.Position, new Queue<ListedRun>(runs));
            Confirm(runs);
        }
        else if (_behind.TryPeek(out ListedRun? run))
        {
            TakeFromJournal(run, reply.Events);
        }
        else
        {
            _position = reply.Position;
            _feed = reply.Events.All(TryDeliver) ? _feed : NoFeed;
        }

        while (_behind.TryPeek(out ListedRun? run) && run.Committed <= Committed(run.Run))
        {
            _behind.Dequeue();
            if (run.HasEnded)
            {
                TryDeliver(new RunEnded(run.Run, run.Committed, run.HasFailed));
            }
        }
    }

    private int Committed(string run) => _committed.GetValueOrDefault(run, wanted.AfterRound ?? 0);

    private void Confirm(IReadOnlyList<ListedRun> runs)
    {
        if (IsConfirmed)
        {
            return;
        }

        foreach (ListedRun run in wanted.AfterRound is null ? runs : [])
        {
            _committed[run.Run] = run.Committed;

            // A subscriber to one specific run is notified of the run's end even if the run ended before the subscription
            // began.
            if (run.HasEnded && wanted.Run is null)
            {
                _ended.Add(run.Run);
            }
        }

        IsConfirmed = true;
        confirm();
    }

    /// <summary>
    /// Delivers commits from the journal. Commits missing from the journal, for example after a restore from backup, are
    /// skipped.
    /// </summary>
    private void TakeFromJournal(ListedRun run, RunNotification[] commits)
    {
        int before = Committed(run.Run);
        if (!commits.All(TryDeliver) || Committed(run.Run) == before)
        {
            _committed[run.Run] = Math.Max(run.Committed, Committed(run.Run));
        }
    }

    /// <summary>Delivers an event, or drops it if it is a duplicate. Returns false if an earlier commit is missing.</summary>
    private bool TryDeliver(RunNotification happened)
    {
        int roundsBefore = happened switch
        {
            RoundStarted started => started.Round - 1,
            SiteStraggled straggled => straggled.Round - 1,
            SiteDroppedOut dropped => dropped.Round - 1,
            RoundFailed failed => failed.Round - 1,
            ModelCommitted commit => commit.Round - 1,
            RunEnded end => end.Committed,
            _ => -1,
        };
        int committed = Committed(happened.Run);
        if (roundsBefore > committed)
        {
            return false;
        }

        bool isNew = happened switch
        {
            RunEnded => _ended.Add(happened.Run),

            // In an asynchronous run, a site can drop out of a task that began several model versions ago.
            SiteStraggled or SiteDroppedOut => true,
            _ => roundsBefore == committed,
        };
        if (isNew)
        {
            if (happened is ModelCommitted)
            {
                // An ended run can be resumed and end again, so a new commit also clears the run's ended state.
                _committed[happened.Run] = committed + 1;
                _ended.Remove(happened.Run);
            }

            deliver(happened);
        }

        return true;
    }
}
