namespace FedActors;

/// <summary>A started job. It is thread-safe.</summary>
public sealed class Run : IAsyncDisposable
{
    // Null if the run had ended when it was created.
    private readonly RunHandle? _handle;
    private readonly RoundFeed _rounds = new();
    private readonly CancellationTokenSource _disposal = new();
    private readonly Task<RunResult> _result;

    /// <summary>Creates a run that has ended with this result, for a fake <see cref="IFederation"/>.</summary>
    public Run(RunResult result)
    {
        ArgumentNullException.ThrowIfNull(result);
        (Name, _result) = (result.Name, Task.FromResult(result));
        foreach (Round round in result.Rounds)
        {
            _rounds.Add(round);
        }

        _rounds.Close();
    }

    /// <param name="cues">What the scenario scripts, by the name of its subject.</param>
    internal Run(string name, RunHandle handle, UserFailure failure, IReadOnlyList<NamedCue> cues)
    {
        (Name, _handle) = (name, handle);
        failure.Stop = () => handle.Stop();
        _disposal.Token.Register(failure.Reading.Cancel);
        _result = OwnThread.Run(() => Follow(handle, failure, cues));
    }

    /// <summary>The run's name.</summary>
    public string Name { get; }

    internal bool HasEnded => _result.IsCompleted;

    /// <summary>Returns each committed round once, in order and from the first, until the run ends.</summary>
    /// <inheritdoc cref="GetResultAsync"/>
    public async IAsyncEnumerable<Round> RoundsAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        for (int index = 0; await _rounds.WaitForAsync(index, cancellationToken).ConfigureAwait(false) is { } round; index++)
        {
            yield return round;
        }

        await GetResultAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Waits until the run has ended and its model is scored.</summary>
    /// <param name="cancellationToken">Ends the wait, but not the run.</param>
    /// <exception cref="RunFailedException">The run has failed. A local run throws your code's own exception instead.</exception>
    /// <exception cref="ClusterException">No seed node has answered for a minute.</exception>
    public Task<RunResult> GetResultAsync(CancellationToken cancellationToken = default) => _result.WaitAsync(cancellationToken);

    /// <summary>Asks the run to stop, wherever it executes. Its result then has the rounds that were committed.</summary>
    public Task StopAsync(CancellationToken cancellationToken = default) => OwnThread.Run(() => JobErrors.Translate(() =>
    {
        if (!HasEnded)
        {
            _handle!.Stop(cancellationToken);
        }

        return true;
    }));

    /// <summary>Stops a local or simulated run, and waits for its threads and processes. A cluster's run continues.</summary>
    public async ValueTask DisposeAsync()
    {
        await _disposal.CancelAsync().ConfigureAwait(false);
        await ((Task)_result).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private RunResult Follow(RunHandle handle, UserFailure failure, IReadOnlyList<NamedCue> cues)
    {
        try
        {
            return failure.Translate(() =>
            {
                Runs.Runners.RunResult ended = handle.Wait(row => _rounds.Add(new Round(row)), _disposal.Token);
                _disposal.Token.ThrowIfCancellationRequested();
                return new ResultReader(handle, _rounds.ToArray(), cues, _disposal.Token).Read(ended, failure.ListFindings());
            });
        }
        finally
        {
            _rounds.Close();
            handle.Dispose();
        }
    }
}
