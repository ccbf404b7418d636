using Microsoft.Extensions.Logging;

namespace FedActors;

/// <summary>
/// Runs jobs on a standing cluster, as <c>fedactors start</c> does. A run continues whether or not this program follows it,
/// and following it survives a failover. It is thread-safe.
/// </summary>
/// <example>
/// <code>
/// await using var cluster = await ClusterFederation.ConnectAsync("kits/operator");
/// await using Run run = await cluster.StartAsync(job);
/// await foreach (Round round in run.RoundsAsync()) Console.WriteLine(round);
/// (await run.GetResultAsync()).Model.Save("model.safetensors");
/// </code>
/// </example>
public sealed class ClusterFederation : IFederation, IAsyncDisposable
{
    private readonly ClusterConnection _connection;
    private readonly List<Run> _followed = [];
    private bool _isDisposed;

    private ClusterFederation(ClusterConnection connection) => _connection = connection;

    /// <summary>Opens a kit, and checks that one of its seed nodes answers.</summary>
    /// <param name="kit">The directory of an operator's, a researcher's or a seed node's kit.</param>
    /// <param name="logger">Receives warnings and what a run waits for. If it is null, they go to standard error.</param>
    /// <param name="cancellationToken">Cancels the attempt.</param>
    /// <exception cref="ClusterException">The kit is unusable, or no seed node answers.</exception>
    public static Task<ClusterFederation> ConnectAsync(
        string kit, ILogger? logger = null, CancellationToken cancellationToken = default) =>
        OwnThread.Run(() => Connect(kit, LoggedMessages.For(logger), cancellationToken));

    /// <summary>
    /// Sends the job, with the assembly of your own network if it has one. It starts when earlier runs have ended.
    /// </summary>
    /// <inheritdoc/>
    public Task<Run> StartAsync(Job job, CancellationToken cancellationToken = default) => OwnThread.Run(() =>
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        var failure = new UserFailure();
        return Follow(failure.Translate(
            () => new ClusterRunner(_connection).Start(RunJobs.ForCluster(job, failure), cancellationToken)));
    });

    /// <summary>
    /// Repeats a run on today's rows, and compares its model with the last accepted one, as <c>fedactors retrain</c> does.
    /// </summary>
    /// <param name="run">A run that has trained a model, or any of its successors.</param>
    /// <param name="cancellationToken">Ends the wait, but not the run. The next call continues with that run.</param>
    /// <exception cref="InvalidJobException">The run has no model that another could succeed.</exception>
    /// <exception cref="RunFailedException">The new run has no model, for example because a site lacks a column.</exception>
    /// <exception cref="ClusterException">The cluster has no such run, or no seed node answers.</exception>
    public Task<RetrainResult> RetrainAsync(string run, CancellationToken cancellationToken = default) => OwnThread.Run(() =>
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        return JobErrors.Translate(() => Retrain(run, cancellationToken));
    });

    /// <summary>Follows a run that was started earlier, from its first round.</summary>
    /// <exception cref="ClusterException">The cluster has no such run.</exception>
    public Task<Run> AttachAsync(string name, CancellationToken cancellationToken = default) => OwnThread.Run(() =>
    {
        ObjectDisposedException.ThrowIf(_isDisposed, this);
        var run = new ClusterRun(_connection, name);
        JobErrors.Translate(() => run.FetchStatus(cancellationToken));
        return Follow(run);
    });

    /// <summary>Stops following all runs, and closes the connections. The runs continue on the cluster.</summary>
    public async ValueTask DisposeAsync()
    {
        Run[] followed;
        lock (_followed)
        {
            if (_isDisposed)
            {
                return;
            }

            (followed, _isDisposed) = ([.. _followed], true);
        }

        await Task.WhenAll(followed.Select(run => run.DisposeAsync().AsTask())).ConfigureAwait(false);
        _connection.Dispose();
    }

    private static ClusterFederation Connect(string kit, MessageSink messages, CancellationToken cancellation)
    {
        ClusterConnection? connection = null;
        try
        {
            connection = ClusterConnection.OpenKit(kit, messages);
            connection.AskAny(client => client.StatusAsync(cancellation));
            return new ClusterFederation(connection);
        }
        catch (Exception error)
        {
            connection?.Dispose();
            if (JobErrors.FindPublic(error) is { } known)
            {
                throw new ClusterException(known.Message, error);
            }

            throw;
        }
    }

    private RetrainResult Retrain(string run, CancellationToken cancellation)
    {
        RetrainedRun retrained = new Retraining(_connection, cancellation).Repeat(run);
        RunResult result = Follow(retrained.Run).GetResultAsync(cancellation).GetAwaiter().GetResult();
        RetrainVerdict verdict = retrained.Verdict.Kind switch
        {
            VerdictKind.Accepted => RetrainVerdict.Accepted,
            VerdictKind.Rejected => RetrainVerdict.Rejected,
            _ => RetrainVerdict.NotJudged,
        };
        return new RetrainResult(result, retrained.Predecessor, verdict, retrained.Verdict.Reason)
        {
            Loss = retrained.Verdict.Loss is { } loss
                ? new(loss.Measure, loss.Rows, loss.New, loss.Earlier, new Score(loss.New - loss.Earlier, loss.Lower, loss.Upper))
                : null,
        };
    }

    private Run Follow(ClusterRun handle)
    {
        lock (_followed)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            _followed.RemoveAll(earlier => earlier.HasEnded);
            _followed.Add(new Run(handle.Name, handle, new UserFailure(), cues: []));
            return _followed[^1];
        }
    }
}
