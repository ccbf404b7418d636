namespace FedActors.Simulation.Chaos;

/// <summary>
/// Checks that every counted late update eventually appears in a record, even after a failover. An update is exempt if its site
/// crashed, still holds it, dropped it in favour of newer updates, or received a refusal.
/// </summary>
internal sealed class LateUpdateChecker : WorldChecker
{
    private readonly Dictionary<(TaskKey Key, ClientId Client), Promise> _promises = [];
    private readonly Dictionary<TaskKey, Epoch> _refused = [];
    private readonly Dictionary<TaskKey, Incarnation> _asked = [];
    private int _committed;

    public LateUpdateChecker(SimulatedRun run, Action<Violation> report)
        : base(run, report)
    {
        run.Observed += (aggregator, _, happened) =>
        {
            Note((happened as RunEvent.RoundStarted)?.Plan ?? (happened as RunEvent.ClientsInvited)?.Plan);

            _committed = happened is RunEvent.RoundCommitted committed ? committed.Record.Round.Value : _committed;

            // Track each late update that was counted, with two exceptions. Updates for the open round are skipped, because
            // sites resend them whenever that round is requested. An update is also skipped if a stale leader, resuming from a
            // pause, counted it after a newer leader had refused it.
            if (happened is RunEvent.UpdateLate { Counted: true } late && late.Key.Round.Value <= _committed
                && !(_refused.TryGetValue(late.Key, out Epoch refused) && refused.CompareTo(aggregator.Epoch) > 0) && ProcessOf(late) is { } centre)
            {
                _promises[(late.Key, late.Client)] = new Promise(centre, centre.Machine.LentGivenUp, _committed);
            }
        };
        run.Speaks += (aggregator, message) =>
        {
            // A stopped concurrent run commits no further records, and its sites discard the updates that they still hold.
            if (message is ClientMessage.RunEnded && Cluster.HasConcurrentRuns)
            {
                _promises.Clear();
            }

            if (message is ClientMessage.Answer { Outcome: UpdateAnswer.RefusedLate or UpdateAnswer.RefusedUnknownTask, Key: var key })
            {
                _refused[key] = aggregator.Epoch;
                foreach ((TaskKey Key, ClientId Client) told in _promises.Keys.Where(promise => promise.Key == key).ToArray())
                {
                    _promises.Remove(told);
                }
            }
        };
    }

    public override void Finish()
    {
        HashSet<(int Round, ClientId Client)> counted = [.. Run.Journal.ReadDisk().SelectMany(record => record.Accepted).Select(update => (update.TrainedFor.Value, update.Client))];
        foreach (((TaskKey key, ClientId client), Promise promise) in _promises)
        {
            // A real session never reorders messages, but the simulated network may. A client may then learn of an earlier
            // commit after learning that its update was counted, so the check does not apply.
            bool isOpen = promise.Committed == _committed || Cluster.Options.Network.Reorder > 0;
            bool isKept = promise.Centre.Machine.Keeps(key) || promise.Centre.Machine.LentGivenUp > promise.GivenUp;
            Require(
                "late-work-is-kept", isOpen || counted.Contains((key.Round.Value, client)) || !promise.Centre.IsAlive || isKept,
                $"the update of {client} for {key} was counted in an uncommitted round and appears in no later record");
        }
    }

    /// <summary>Records which incarnation of each site was given each task.</summary>
    private void Note(RoundPlan? plan)
    {
        for (int slot = 0; slot < plan?.Slots.Count; slot++)
        {
            _asked[plan.KeyOf(slot)] = plan.Slots[slot].Incarnation;
        }
    }

    /// <summary>
    /// Returns the site process that holds the update or, if none does, the process that received the task. Returns null if the
    /// process that received the task has died and no newer process holds the update.
    /// </summary>
    private SiteClient? ProcessOf(RunEvent.UpdateLate late)
    {
        SiteClient[] living = [.. Run.Clients.Where(process => process.Client == late.Client)];
        return Array.Find(living, process => process.Machine.Keeps(late.Key))
            ?? Array.Find(living, process => _asked.TryGetValue(late.Key, out Incarnation asked) && process.Incarnation == asked);
    }

    private sealed record Promise(SiteClient Centre, int GivenUp, int Committed);
}
