namespace FedActors.Core.Execution;

/// <summary>Trains on a fixed number of threads, first asked first trained.</summary>
internal sealed class TrainingPool : ITrainingService, IDisposable
{
    private readonly Func<ClientId, ISiteWork> _centreOf;
    private readonly WorkPool _pool;
    private readonly ConcurrentDictionary<TaskKey, Training> _open = new();

    // Not disposed: a client's turn may still ask to train after the end, and is then turned away by the count that has reached zero.
    private readonly CountdownEvent _atWork = new(1);

    /// <summary>A pool with threads of its own.</summary>
    /// <param name="centreOf">What a centre brings, from any thread.</param>
    /// <param name="threads">How many train at the same time.</param>
    /// <param name="waitingMax">How many may wait: one for each client is enough.</param>
    public TrainingPool(Func<ClientId, ISiteWork> centreOf, int threads, int waitingMax)
    {
        _centreOf = centreOf;
        _pool = new WorkPool(threads, waitingMax);
    }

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

    /// <summary>Stops all training and waits until the last thread has noticed, which it does at its next batch.</summary>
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

    /// <summary>One client's training of one round.</summary>
    private sealed class Training(
        TrainingPool pool, TaskKey key, TrainingTask task, ModelVector model, IInbox<ClientInput> replyTo) : IWorkItem
    {
        // Not disposed: it holds no timer and no handle, and a late Cancel may still reach it.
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
            replyTo.Tell(new ClientInput.TrainingFailed(key, "the training threads are busy or gone"));
        }

        private ClientInput Train()
        {
            try
            {
                LocalUpdate update = pool._centreOf(task.Client).Run(task with { Enough = _enough.Token }, model, _cancellation.Token);
                GC.KeepAlive(model);
                return update is LocalUpdate.Ready ready
                    ? new ClientInput.Trained(key, ready)
                    : new ClientInput.TrainingFailed(key, ((LocalUpdate.None)update).Reason);
            }
            catch (OperationCanceledException)
            {
                return new ClientInput.TrainingFailed(key, "training was cancelled");
            }
            catch (Exception error)
            {
                // Whatever a trainer throws is its centre's misfortune, not the run's.
                return new ClientInput.TrainingFailed(key, $"Training of {task.Client} in round {task.Round} broke: {error.Message}");
            }
        }
    }
}
