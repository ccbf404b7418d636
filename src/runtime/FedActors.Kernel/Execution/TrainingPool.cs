namespace FedActors.Core.Execution;

/// <summary>Runs training tasks in FIFO order on a fixed number of threads.</summary>
internal sealed class TrainingPool : ITrainingService, IDisposable
{
    private readonly Func<ClientId, ISiteWork> _centreOf;
    private readonly WorkPool _pool;
    private readonly ConcurrentDictionary<TaskKey, Training> _open = new();

    // Counts the tasks in progress. The counter is never disposed, because a client may still request training after shutdown.
    // Such a request is rejected, because the count has then reached zero.
    private readonly CountdownEvent _atWork = new(1);

    /// <summary>Creates a pool with dedicated threads.</summary>
    /// <param name="centreOf">Returns the object that does a given site's work. May be called from any thread.</param>
    /// <param name="threads">The number of tasks that train concurrently.</param>
    /// <param name="waitingMax">The maximum number of queued tasks. One task per client is enough.</param>
    public TrainingPool(Func<ClientId, ISiteWork> centreOf, int threads, int waitingMax)
    {
        _centreOf = centreOf;
        _pool = new WorkPool(threads, waitingMax);
    }

    /// <summary>
    /// The pool of training threads. Any other work that is queued on this pool waits for the training tasks ahead of it.
    /// </summary>
    public IWorkPool Threads => _pool;

    public void Start(TaskKey key, TrainingTask task, ModelVector model, IInbox<ClientInput> replyTo)
    {
        var training = new Training(this, key, task, model, replyTo);
        if (_atWork.TryAddCount())
        {
            _open[key] = training;
            _pool.Queue(training);
        }
    }

    public void Finish(TaskKey key)
    {
        if (_open.TryGetValue(key, out Training? training))
        {
            training.Finish();
        }
    }

    public void Cancel(TaskKey key)
    {
        if (_open.TryGetValue(key, out Training? training))
        {
            training.Stop();
        }
    }

    public void Settle(ClientId client, RoundNumber round) => _centreOf(client).Settle(round);

    /// <summary>Cancels all training and waits for it to stop. Each thread checks for cancellation at its next batch.</summary>
    public void Dispose()
    {
        _pool.Dispose();
        foreach (Training training in _open.Values)
        {
            training.Stop();
        }

        _atWork.Signal();
        _atWork.Wait();
    }

    private void Ended(TaskKey key)
    {
        _open.TryRemove(key, out _);
        _atWork.Signal();
    }

    /// <summary>One client's training task for one round.</summary>
    private sealed class Training(
        TrainingPool pool, TaskKey key, TrainingTask task, ModelVector model, IInbox<ClientInput> replyTo) : IWorkItem
    {
        // This token source is never disposed: it holds no timer or handle, and a late Cancel call may still use it.
        private readonly CancellationTokenSource _cancellation = new();
        private readonly CancellationTokenSource _enough = new();

        public void Finish() => _enough.Cancel();

        public void Stop() => _cancellation.Cancel();

        public void Execute()
        {
            ClientInput answer = Train();
            pool.Ended(key);
            replyTo.Tell(answer);
        }

        public void Discard()
        {
            pool.Ended(key);
            replyTo.Tell(new ClientInput.TrainingFailed(key, "the training pool is full or has been shut down"));
        }

        private ClientInput Train()
        {
            try
            {
                LocalUpdate update = pool._centreOf(task.Client).Run(task with { Enough = _enough.Token }, model, _cancellation.Token);
                GC.KeepAlive(model);
                return update is LocalUpdate.None none
                    ? new ClientInput.TrainingFailed(key, none.Reason) { Failure = none.Failure }
                    : new ClientInput.Trained(key, (LocalUpdate.Ready)update);
            }
            catch (OperationCanceledException)
            {
                return new ClientInput.TrainingFailed(key, "training was cancelled");
            }
            catch (Exception error) when (NodeFailures.FindShortage(error) is { } shortage)
            {
                string reason = $"Training of {task.Client} in round {task.Round} failed: {shortage.Describe()}.";
                return new ClientInput.TrainingFailed(key, reason) { Failure = shortage };
            }
            catch (Exception error)
            {
                // An exception in a trainer fails only that site's task, not the run. Do not change the start of this message:
                // the node's outgoing message filter matches it in order to withhold the exception text.
                return new ClientInput.TrainingFailed(key, $"Training of {task.Client} in round {task.Round} broke: "
                    + $"{error.Message}") { Failure = NodeFailure.Other };
            }
        }
    }
}
