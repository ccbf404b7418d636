using Akka.Actor;

namespace FedActors.Cluster.Subscriptions;

/// <summary>
/// The leader's side of subscriptions. It serves recent events from a ring buffer and older events from the store. Subscribers
/// pull events, so the leader keeps no subscriber list and a slow subscriber cannot exhaust its memory. The feed runs within
/// <c>/user/aggregator</c>.
/// </summary>
internal sealed class RunFeed(IRunHistory history, ActorBranch runs, IActorRef self)
{
    // These limits keep a reply below the frame limit of 128,000 bytes.
    private const int EventsPerReplyMax = 256, RunsMax = 500;
    private const int EventsKept = 4096, WaitingMax = 4096, ReadsPerMemberMax = 8, TicksPerEndCheck = 20;

    // Feed ids start at a random value, because a restarted actor system starts a new feed within the same leadership term.
    private readonly long _firstFeed = Random.Shared.NextInt64(1, long.MaxValue / 2);
    private readonly Dictionary<(IActorRef Asker, long Id), FeedRequest> _waiting = [];
    private readonly Dictionary<Address, int> _reads = [];
    private RunNotification[] _ring = [];
    private long _count;
    private HashSet<ListedRun> _ended = [];
    private string _revision = "";
    private int _ticksSinceEndCheck;

    public bool IsLeading => history.Term is not null;

    /// <summary>
    /// Whether any subscription request has been received. Round events are published only after the first such request.
    /// </summary>
    public bool IsActive => _ring.Length > 0;

    private long Feed => _firstFeed + history.Term.GetValueOrDefault();

    /// <summary>Handles a message received by the hosting actor. Returns false if the message is not for the feed.</summary>
    public bool Receive(object message)
    {
        switch (message)
        {
            case Published published when IsActive:
                Append(Notification(published.Run, (RunEvent)published.Event));
                return true;
            case ReadDone done: done.Continue(); return true;
            default: return false;
        }
    }

    /// <summary>
    /// Replies to a request either immediately, after a read from the store, or when the next event occurs. A standby does not
    /// reply.
    /// </summary>
    public void Answer(FeedRequest request, IActorRef asker)
    {
        if (!IsLeading)
        {
            return;
        }

        Activate();
        (long feed, long position) = (Feed, _count);
        if (request is { Run: { } run, CommitsAfter: int round and >= 0 and < int.MaxValue })
        {
            Read(asker, () => history.Commits(run, round, EventsPerReplyMax).ToArray<RunNotification>(),
                commits => asker.Tell(new FeedReply(request.Id, feed, position, commits), self));
        }
        else if (request.Feed != feed || request.Position < Math.Max(0, _count - EventsKept) || request.Position > _count)
        {
            // The feed position is captured before the store is read, so that a commit made during the read is not missed.
            Read(asker, () => Runs(request.Run), list => asker.Tell(new FeedReply(request.Id, feed, position, [], list), self));
        }
        else if (request.Position < _count)
        {
            asker.Tell(News(request, MemberName.Of(asker.Path.Address)), self);
        }
        else if (_waiting.Count < WaitingMax)
        {
            _waiting[(asker, request.Id)] = request;
        }
    }

    /// <summary>Reads the list of runs and passes it to the callback on the hosting actor's thread.</summary>
    public void List(Action<RunList> answer) => Read(self, () => new RunList(Runs(null)), answer);

    /// <summary>
    /// Polls for runs that have ended. This reads the store, because a run can end before its aggregator is created.
    /// </summary>
    public void Tick()
    {
        if (!IsActive || !IsLeading)
        {
            return;
        }

        string revision = history.Revision;
        if (++_ticksSinceEndCheck >= TicksPerEndCheck || revision != _revision)
        {
            (_revision, _ticksSinceEndCheck) = (revision, 0);
            Read(self, () => Runs(null).Where(run => run.HasEnded).ToHashSet(), AppendEnds);
        }
    }

    /// <summary>Redacts an event before it is sent to a member, so that a node never learns another site's name.</summary>
    internal static RunNotification For(MemberName? member, RunNotification happened) => (member, happened) switch
    {
        ({ IsSeed: false } node, SiteStraggled late) when late.Site != node.Name => late with { Site = null },
        ({ IsSeed: false } node, SiteDroppedOut lost) when lost.Site != node.Name => lost with { Site = null },
        _ => happened,
    };

    private void Activate()
    {
        if (!IsActive)
        {
            _ring = new RunNotification[EventsKept];
            runs.Listener = Published.To(self, happened => happened
                is RunEvent.RoundStarted or RunEvent.RoundCommitted or RunEvent.RoundFailed
                or RunEvent.SlotEnded { Outcome: SlotOutcome.Straggler or SlotOutcome.DroppedOut or SlotOutcome.Declined });
        }
    }

    private RunNotification Notification(string run, RunEvent happened) => happened switch
    {
        RunEvent.RoundStarted started => new RoundStarted(run, started.Plan.Round.Value),
        RunEvent.RoundCommitted { Record: var record } => new ModelCommitted(run, record.Round.Value, $"{record.NextModel}"),
        RunEvent.RoundFailed failed => new RoundFailed(run, failed.Round.Value),
        RunEvent.SlotEnded { Outcome: SlotOutcome.Straggler } slot =>
            new SiteStraggled(run, slot.Key.Round.Value, history.SiteName(run, slot.Client)),
        RunEvent.SlotEnded slot => new SiteDroppedOut(run, slot.Key.Round.Value, history.SiteName(run, slot.Client)),
        _ => throw new InvariantBrokenException($"The feed received an unexpected {happened.GetType().Name}."),
    };

    private void AppendEnds(HashSet<ListedRun> ended)
    {
        foreach (ListedRun run in ended.Except(_ended))
        {
            Append(new RunEnded(run.Run, run.Committed, run.HasFailed));
        }

        _ended = ended;
    }

    private void Append(RunNotification happened)
    {
        _ring[_count++ % EventsKept] = happened;
        foreach (((IActorRef asker, _), FeedRequest request) in _waiting)
        {
            asker.Tell(News(request, MemberName.Of(asker.Path.Address)), self);
        }

        _waiting.Clear();
    }

    private FeedReply News(FeedRequest request, MemberName? member)
    {
        int count = (int)Math.Min(_count - request.Position, EventsPerReplyMax);
        IEnumerable<RunNotification> events = Enumerable.Range(0, count).Select(i => _ring[(request.Position + i) % EventsKept])
            .Where(happened => request.Run is null || request.Run == happened.Run).Select(happened => For(member, happened));
        return new FeedReply(request.Id, request.Feed, request.Position + count, [.. events]);
    }

    private ListedRun[] Runs(string? name)
    {
        ListedRun[] all = [.. history.Runs().Where(run => name is null || run.Run == name)];
        HashSet<ListedRun> leftOut = [.. all.Where(run => run.HasEnded).Take(all.Length - RunsMax)];
        return [.. all.Where(run => !leftOut.Contains(run)).Take(RunsMax)];
    }

    /// <summary>
    /// Reads the store on a background thread. If the read is skipped or fails, no reply is sent and the requester retries.
    /// </summary>
    private void Read<T>(IActorRef asker, Func<T> read, Action<T> then)
    {
        Address member = asker.Path.Address;
        if (_reads.GetValueOrDefault(member) == ReadsPerMemberMax)
        {
            return;
        }

        long feed = Feed;
        _reads[member] = _reads.GetValueOrDefault(member) + 1;
        _ = Task.WhenAny(Task.Run(read)).PipeTo(self, success: task => new ReadDone(() => Finish(task)));

        void Finish(Task<T> task)
        {
            _reads[member]--;

            // Reply only if this seed node is still the leader, because only the leader knows the runs' phases.
            if (task.Exception is null && IsLeading && feed == Feed)
            {
                then(task.Result);
            }
        }
    }

    private sealed record ReadDone(Action Continue) : LocalMessage;
}
