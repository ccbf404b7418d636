using System.Collections.Concurrent;
using FedActors.Core.Clients;
using FedActors.Core.Execution;
using FedActors.Core.Identity;
using FedActors.Core.Payloads;
using FedActors.Core.Protocol;
using FedActors.Core.Vectors;

namespace FedActors.Bench.Cluster;

/// <summary>
/// A training service that returns constant updates, so that the model changes every round at minimal cost. For a large model,
/// one update is shared by the whole process. For a small model, the update differs between rounds, as a trained update would.
/// </summary>
/// <param name="examples">The number of examples that each update reports.</param>
/// <param name="duration">The simulated duration of a training task.</param>
internal sealed class NoOpGround(long examples, TimeSpan duration) : ITrainingService
{
    private const float Step = 1f / 1024;
    private const int SmallDimensionMax = 1 << 14, DifferentRounds = 1 << 10;

    private readonly Lock _making = new();
    private readonly ConcurrentDictionary<TaskKey, CancellationTokenSource> _open = new();
    private LocalUpdate.Ready? _update;
    private long _started;

    public TimeSpan Duration { get; set; } = duration;

    public long Started => Interlocked.Read(ref _started);

    public Action<RoundNumber, ClientId>? OnStart { get; init; }

    public Action<RoundNumber>? OnEnd { get; init; }

    /// <inheritdoc/>
    public void Start(TaskKey key, TrainingTask task, ModelVector model, IInbox<ClientInput> replyTo)
    {
        Interlocked.Increment(ref _started);
        OnStart?.Invoke(task.Round, task.Client);
        var answer = new ClientInput.Trained(key, UpdateOf(model.Dimension, task.Round));
        if (Duration == TimeSpan.Zero)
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
        // There is no training to shorten, and these benchmarks do not size tasks.
    }

    /// <inheritdoc/>
    public void Settle(ClientId client, RoundNumber round)
    {
        // No state is kept between rounds.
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
        await Task.Delay(Duration, cancellation.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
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
