namespace FedActors.Core.Regions;

/// <summary>
/// Where a region's two halves meet. From above it is a client, whose training is one round of the region; from below it is an
/// aggregator, whose next models come from above. Both belong to the process that leads the region: another leader has another
/// bridge. Safe for many threads.
/// </summary>
internal sealed class RegionBridge : ITrainingService
{
    private readonly Lock _lock = new();
    private IInbox<RunInput>? _aggregator;
    private IInbox<ClientInput>? _client;
    private ClientInput.Resized? _size;
    private Question? _question;
    private RoundNumber _counted;

    /// <summary>Joins the halves; what was said before is heard now.</summary>
    public void Connect(IInbox<RunInput> aggregator, IInbox<ClientInput> client)
    {
        lock (_lock)
        {
            (_aggregator, _client) = (aggregator, client);
            if (_size is { } size)
            {
                client.Tell(size);
            }
        }
    }

    // The client above asks.

    public void Start(TaskKey key, TrainingTask task, ModelVector model, IInbox<ClientInput> replyTo)
    {
        lock (_lock)
        {
            // What was heard of an attempt that has failed since does not hold.
            _counted = task.Region!.LastCounted ?? _counted;
            RegionTask region = task.Region with { LastCounted = _counted, ExamplesMax = _size!.Examples };
            _question = new Question(key, region, replyTo);
            _aggregator?.Tell(new ParentTask(region, model));
        }
    }

    /// <summary>The run above waits no longer: what the region has by now is its sum.</summary>
    public void Finish(TaskKey key)
    {
        lock (_lock)
        {
            if (_question?.Key == key)
            {
                _aggregator?.Tell(new RunInput.TimerDue(RunTimer.Deadline));
            }
        }
    }

    /// <summary>That round above has this region's sum in it, unless its attempt fails.</summary>
    public void Settle(ClientId client, RoundNumber round)
    {
        lock (_lock)
        {
            _counted = round;
        }
    }

    public void Cancel(TaskKey key)
    {
        lock (_lock)
        {
            if (_question?.Key == key)
            {
                _question = null;
                _aggregator?.Tell(new ParentTask(null, null));
            }
        }
    }

    /// <summary>The run above is over.</summary>
    /// <param name="last">The model that it ends with, and so does the region's.</param>
    /// <param name="counted">
    /// The last round above with a sum of this region in it; null where the seeds there do not say it, and what this leader has
    /// heard holds.
    /// </param>
    /// <param name="reason">A sentence that says why.</param>
    public void End(RoundNumber rounds, Sha256Digest digest, ModelVector last, RoundNumber? counted, string reason)
    {
        lock (_lock)
        {
            _question = null;
            _counted = counted ?? _counted;
            _aggregator?.Tell(new ParentTask(new RegionTask(rounds.Next, digest, 0, new LocalTraining(), Order: null) { LastCounted = _counted, End = reason }, last));
        }
    }

    /// <summary>The computation above is over. Its result stays there.</summary>
    public void EndQueries(string reason)
    {
        lock (_lock)
        {
            _question = null;
            _aggregator?.Tell(new ParentTask(new RegionTask(default, default, 0, new LocalTraining(), Order: null) { End = reason }, null));
        }
    }

    // The region's aggregator answers.

    /// <summary>Says what the region's centres are.</summary>
    public void Announce(long examples, RegionSize size)
    {
        lock (_lock)
        {
            _size = new ClientInput.Resized(examples, size);
            _client?.Tell(_size);
        }
    }

    public void Answer(RegionTask task, LocalUpdate.Ready sum) => Answer(task, key => new ClientInput.Trained(key, sum));

    /// <summary>There is no sum for that task.</summary>
    public void Decline(RegionTask task, string reason) => Answer(task, key => new ClientInput.TrainingFailed(key, reason));

    private void Answer(RegionTask task, Func<TaskKey, ClientInput> answer)
    {
        lock (_lock)
        {
            if (_question is { } open && open.Task.AsksTheSameAs(task))
            {
                _question = null;
                open.ReplyTo.Tell(answer(open.Key));
            }
        }
    }

    private sealed record Question(TaskKey Key, RegionTask Task, IInbox<ClientInput> ReplyTo);
}
