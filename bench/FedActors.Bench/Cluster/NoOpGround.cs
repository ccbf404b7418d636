using System.Collections.Concurrent;
using FedActors.Core.Clients;
using FedActors.Core.Execution;
using FedActors.Core.Identity;
using FedActors.Core.Payloads;
using FedActors.Core.Protocol;
using FedActors.Core.Vectors;

namespace FedActors.Bench.Cluster;

/// <summary>
/// Trains nothing: every update is a constant, so that the model changes with each round and the load costs no more than it must. Those of a
/// large model are all the same, made once for the whole process; others differ from round to round, as trained ones do. Each training may be
/// made to last.
/// </summary>
/// <param name="examples">How many examples each update claims.</param>
/// <param name="duration">How long a training lasts.</param>
internal sealed class NoOpGround(long examples, TimeSpan duration) : ITrainingService
{
    private const float Step = 1f / 1024;
    private const int SmallDimensionMax = 1 << 14, DifferentRounds = 1 << 10;

    private readonly Lock _making = new();
    private readonly ConcurrentDictionary<TaskKey, CancellationTokenSource> _open = new();
    private LocalUpdate.Ready? _update;
    private long _started;

    public long Started => Interlocked.Read(ref _started);

    public Action<RoundNumber, ClientId>? OnStart { get; init; }

    public Action<RoundNumber>? OnEnd { get; init; }

    /// <inheritdoc/>
    public void Start(TaskKey key, TrainingTask task, ModelVector model, IInbox<ClientInput> replyTo)
    {
        Interlocked.Increment(ref _started);
        OnStart?.Invoke(task.Round, task.Client);
        var answer = new ClientInput.Trained(key, UpdateOf(model.Dimension, task.Round));
        if (duration == TimeSpan.Zero)
        {
            replyTo.Tell(answer);
            return;
        }

        var cancellation = new CancellationTokenSource();
        _open[key] = cancellation;
        _ = LastAsync(key, answer, replyTo, cancellation);
    }

    /// <inheritdoc/>
    public void Finish(TaskKey key)
    {
        // Nothing is trained, so that nothing can be cut short; tasks are not sized here.
    }

    /// <inheritdoc/>
    public void Settle(ClientId client, RoundNumber round)
    {
        // Nothing is kept from round to round.
    }

    /// <inheritdoc/>
    public void Cancel(TaskKey key)
    {
        if (_open.TryRemove(key, out CancellationTokenSource? cancellation))
        {
            cancellation.Cancel();
        }
    }

    private async Task LastAsync(TaskKey key, ClientInput answer, IInbox<ClientInput> replyTo, CancellationTokenSource cancellation)
    {
        await Task.Delay(duration, cancellation.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _open.TryRemove(key, out _);
        if (!cancellation.IsCancellationRequested)
        {
            OnEnd?.Invoke(key.Round);
            replyTo.Tell(answer);
        }
    }

    private LocalUpdate.Ready UpdateOf(int dimension, RoundNumber round)
    {
        if (dimension <= SmallDimensionMax)
        {
            return Make(dimension, Step * (1 + ((float)(round.Value % DifferentRounds) / DifferentRounds)));
        }

        lock (_making)
        {
            return _update = _update?.Values.Length == dimension ? _update : Make(dimension, Step);
        }
    }

    private LocalUpdate.Ready Make(int dimension, float value)
    {
        var values = new float[dimension];
        Array.Fill(values, value);
        return new LocalUpdate.Ready(values, new UpdateNote(Sha256Digest.Of(values), examples, 1, null, null, null));
    }
}
