namespace FedActors.Network.Server;

/// <summary>
/// Tracks which tasks were assigned to which clients, so that an unrequested update is refused before its body is received. It
/// observes the aggregator's outgoing messages and keeps the last few tasks per client. Thread-safe.
/// </summary>
internal sealed class AssignedTasks
{
    // The number of tasks tracked per client. No late-update policy keeps more tasks than this open for one client.
    private const int TasksPerClientMax = 8;

    private readonly ConcurrentDictionary<ClientId, List<AskedTask>> _asked = new();
    private readonly Lock _progress = new();
    private (int Round, int Attempt) _open;

    // The first round that this aggregator opened. A previous aggregator may already have assigned tasks for that round, and
    // those tasks are not tracked here.
    private int _first;
    private int _committed;
    private int _stalenessMax;

    /// <summary>The oldest round whose updates can still be counted. Updates from earlier rounds can be discarded.</summary>
    public int OldestRound
    {
        get
        {
            lock (_progress)
            {
                return _committed + 1 - _stalenessMax;
            }
        }
    }

    /// <summary>Resets the state for a new aggregator. Tasks assigned by the previous aggregator become invalid.</summary>
    /// <param name="stalenessMax">The maximum number of rounds by which an update may be late.</param>
    public void Begin(int stalenessMax)
    {
        lock (_progress)
        {
            (_open, _first, _committed, _stalenessMax) = ((0, 0), 0, 0, stalenessMax);
        }

        _asked.Clear();
    }

    /// <summary>Observes a message from the aggregator to a client.</summary>
    public void Hear(ClientId client, ClientMessage message)
    {
        switch (message)
        {
            case ClientMessage.TrainTask task: Ask(client, task.Key); break;
            case ClientMessage.Answer answer: Note(client, answer.Key, task => task.Answered(answer.Outcome)); break;
            case ClientMessage.Cancel cancel: Note(client, cancel.Key, task => task with { IsCancelled = true }); break;
            case ClientMessage.RoundCommitted committed: Commit(committed.Round.Value); break;
        }
    }

    /// <summary>
    /// Records the task that a node reports as in progress, which a previous aggregator may have assigned. If the run counts
    /// late updates, one such task per client may be uploaded, and the aggregator decides whether to use the update.
    /// </summary>
    public void Adopt(ClientId client, TaskKey working)
    {
        if (Progress() is not { StalenessMax: > 0 })
        {
            return;
        }

        List<AskedTask> tasks = _asked.GetOrAdd(client, _ => []);
        lock (tasks)
        {
            if (!tasks.Exists(task => task.Key == working))
            {
                tasks.RemoveAll(task => task.IsAdopted);
                tasks.Insert(0, new AskedTask(working, false, null, null) { IsAdopted = true });
            }
        }
    }

    public void Receive(ClientId client, UploadReceipt receipt) => Note(client, receipt.Key, task => task with { Receipt = receipt });

    /// <summary>Checks whether an update may be uploaded.</summary>
    /// <param name="receipt">The upload receipt, if this exact update was already received and answered; otherwise null.</param>
    /// <returns>The reason for refusing the update; null if it may be uploaded or already has a receipt.</returns>
    public Problem? Judge(ClientId client, TaskKey key, Sha256Digest body, out UploadReceipt? receipt)
    {
        receipt = null;
        ((int Round, int Attempt) open, int first, int committed, int stalenessMax) = Progress();
        if (open.Round == 0)
        {
            return new Problem(503, Reasons.NoRound, "No round is open yet; try again after the seed node has sent a "
                + "task.", Retryable: true, RetryAfterMilliseconds: 500);
        }

        if (Find(client, key) is not { } task)
        {
            return key.Round.Value <= first ? Void(client, key) : NotAsked(client, key, open);
        }

        if (task.Answer is { } answer)
        {
            if (task.Receipt is { } known && known.Body == body)
            {
                receipt = known;
                return null;
            }

            return answer is UpdateAnswer.Counted or UpdateAnswer.CountedLate or UpdateAnswer.RefusedSecond
                ? new Problem(409, Reasons.SecondUpdate, $"Another update from {client} for {key} has already been "
                    + "counted.", Retryable: false)
                : Stale(key, open);
        }

        // A cancelled task belongs to a round that is closing, so an update for the task is at least one round late.
        int lateBy = Math.Max(committed + 1 - key.Round.Value, task.IsCancelled ? 1 : 0);
        return lateBy > stalenessMax ? Stale(key, open) : null;
    }

    private ((int Round, int Attempt) Open, int First, int Committed, int StalenessMax) Progress()
    {
        lock (_progress)
        {
            return (_open, _first, _committed, _stalenessMax);
        }
    }

    private static Problem NotAsked(ClientId client, TaskKey key, (int Round, int Attempt) open)
    {
        int order = (key.Round.Value, key.Attempt).CompareTo(open);
        return order < 0 ? Stale(key, open)
            : order > 0 ? new Problem(409, Reasons.FutureRound, string.Create(CultureInfo.InvariantCulture,
                $"The update is for {key}; the open round is {open.Round}, attempt {open.Attempt}."), Retryable: true)
            : new Problem(403, Reasons.NotSelected, $"{client} was not assigned the task for {key}.", Retryable: false);
    }

    private static Problem Void(ClientId client, TaskKey key) => new(
        410, Reasons.StaleRound, $"This aggregator has not assigned {client} the task for {key}. Tasks from a previous "
            + "aggregator are no longer valid; the task will be sent again if it is still needed.", Retryable: false);

    private static Problem Stale(TaskKey key, (int Round, int Attempt) open) => new(
        410, Reasons.StaleRound, $"The update is for {key}, which accepts no more updates; the open round is {open.Round}, "
            + $"attempt {open.Attempt}.", Retryable: false);

    private void Ask(ClientId client, TaskKey key)
    {
        lock (_progress)
        {
            _open = (key.Round.Value, key.Attempt).CompareTo(_open) > 0 ? (key.Round.Value, key.Attempt) : _open;
            _first = _first == 0 ? key.Round.Value : _first;
            _committed = Math.Max(_committed, key.Round.Value - 1);
        }

        List<AskedTask> tasks = _asked.GetOrAdd(client, _ => []);
        lock (tasks)
        {
            // A new aggregator can reuse the key of its predecessor's task. Its refusal of that task must not apply to this one.
            tasks.RemoveAll(task => task.IsAdopted && task.Key == key);
            if (tasks.Exists(task => task.Key == key))
            {
                return;
            }

            if (tasks.Count >= TasksPerClientMax)
            {
                tasks.RemoveAt(0);
            }

            tasks.Add(new AskedTask(key, false, null, null));
        }
    }

    private void Commit(int round)
    {
        lock (_progress)
        {
            _committed = Math.Max(_committed, round);
            _open = (round + 1, 0).CompareTo(_open) > 0 ? (round + 1, 0) : _open;
        }
    }

    private AskedTask? Find(ClientId client, TaskKey key)
    {
        if (!_asked.TryGetValue(client, out List<AskedTask>? tasks))
        {
            return null;
        }

        lock (tasks)
        {
            return tasks.Find(task => task.Key == key);
        }
    }

    private void Note(ClientId client, TaskKey key, Func<AskedTask, AskedTask> change)
    {
        if (!_asked.TryGetValue(client, out List<AskedTask>? tasks))
        {
            return;
        }

        lock (tasks)
        {
            int index = tasks.FindIndex(task => task.Key == key);
            if (index >= 0)
            {
                tasks[index] = change(tasks[index]);
            }
        }
    }

    private sealed record AskedTask(TaskKey Key, bool IsCancelled, UploadReceipt? Receipt, UpdateAnswer? Answer)
    {
        /// <summary>Whether the task is known only from the node's own report.</summary>
        public bool IsAdopted { get; init; }

        /// <summary>
        /// Records the aggregator's answer. If the aggregator did not find the update's content, the same update may be
        /// uploaded again.
        /// </summary>
        public AskedTask Answered(UpdateAnswer answer) => answer == UpdateAnswer.BodyMissing
            ? this with { Answer = null, Receipt = null }
            : this with { Answer = answer };
    }
}
