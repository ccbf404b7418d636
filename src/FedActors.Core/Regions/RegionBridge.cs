namespace FedActors.Core.Regions;

/// <summary>
/// Connects a region's two roles. In the parent run, the region is a client, and each training task becomes one round of the
/// region. For its own sites, the region is an aggregator that receives each next model from the parent run. Each leader of the
/// region has its own bridge. Thread-safe.
/// </summary>
internal sealed class RegionBridge : ITrainingService
{
    private readonly Lock _lock = new();
    private IInbox<RunInput>? _aggregator;
    private IInbox<ClientInput>? _client;
    private ClientInput.Resized? _size;
    private Question? _question;
    private RoundNumber _counted;

    /// <summary>
    /// Connects the region's aggregator and client, and forwards the region's size if it has already been announced.
    /// </summary>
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

    // The methods below handle requests from the region's client in the parent run.

    public void Start(TaskKey key, TrainingTask task, ModelVector model, IInbox<ClientInput> replyTo)
    {
        lock (_lock)
        {
            // The task's last counted round takes precedence over the locally recorded one, which may come from an attempt that
            // has since failed.
            _counted = task.Region!.LastCounted ?? _counted;
            RegionTask region = task.Region with { LastCounted = _counted, ExamplesMax = _size!.Examples };
            _question = new Question(key, region, replyTo);
            _aggregator?.Tell(new ParentTask(region, model));
        }
    }

    /// <summary>
    /// Closes the region's round with the updates received so far, because the parent run's time limit has expired.
    /// </summary>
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

    /// <summary>
    /// Records that the parent's round includes this region's sum. This is provisional, because the parent's attempt may still
    /// fail.
    /// </summary>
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

    /// <summary>Ends the region's run because the parent run has ended.</summary>
    /// <param name="last">The parent run's final model, which also becomes the region's final model.</param>
    /// <param name="counted">
    /// The last parent round that includes a sum from this region; null if the parent does not report it, in which case the
    /// locally recorded round is used.
    /// </param>
    /// <param name="reason">A description of why the run ended.</param>
    public void End(RoundNumber rounds, Sha256Digest digest, ModelVector last, RoundNumber? counted, string reason)
    {
        lock (_lock)
        {
            _question = null;
            _counted = counted ?? _counted;
            _aggregator?.Tell(new ParentTask(new RegionTask(rounds.Next, digest, 0, new LocalTraining(), Order: null) { LastCounted = _counted, End = reason }, last));
        }
    }

    /// <summary>
    /// Ends the region's run because the parent's computation has ended. The result is stored only in the parent run.
    /// </summary>
    public void EndQueries(string reason)
    {
        lock (_lock)
        {
            _question = null;
            _aggregator?.Tell(new ParentTask(new RegionTask(default, default, 0, new LocalTraining(), Order: null) { End = reason }, null));
        }
    }

    // The methods below handle replies from the region's aggregator.

    /// <summary>Reports the region's example count and size to the parent run.</summary>
    public void Announce(long examples, RegionSize size)
    {
        lock (_lock)
        {
            _size = new ClientInput.Resized(examples, size);
            _client?.Tell(_size);
        }
    }

    public void Answer(RegionTask task, LocalUpdate.Ready sum) => Answer(task, key => new ClientInput.Trained(key, sum));

    /// <summary>Reports that the region will not deliver a sum for the given task.</summary>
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
