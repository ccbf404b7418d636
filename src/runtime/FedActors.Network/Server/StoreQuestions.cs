using System.Diagnostics;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http;

namespace FedActors.Network.Server;

/// <summary>
/// Runs store queries for operator requests with limited concurrency, and fails fast if the store is unreachable.
/// </summary>
internal sealed class StoreQuestions(ISeedView view)
{
    private const int AtOnceMax = 4;

    // Leader election detects a hung store within two seconds, and waiting requests poll the store's status. The overall
    // timeout is shorter than the clients' 10-second timeout.
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(250), AnswerMax = TimeSpan.FromSeconds(8);

    // Limits concurrency, so that operator requests cannot flood the store.
    private readonly SemaphoreSlim _asking = new(AtOnceMax);

    /// <summary>Runs one query.</summary>
    /// <param name="longer">Additional time to allow beyond the usual timeout.</param>
    /// <returns>The answer or the problem; both are null if the requested item does not exist.</returns>
    public Task<(TAnswer? Answer, Problem? Problem)> Ask<TAnswer>(
        Func<(TAnswer? Answer, Problem? Problem)> ask, CancellationToken cancellation, TimeSpan longer = default)
        where TAnswer : class => Perform(() => Task.FromResult(ask()), cancellation, longer);

    /// <summary>Runs one query and sends its answer. Returns the problem if there is no answer.</summary>
    public Task<Problem?> Answer<TAnswer>(
        HttpContext context, Func<(TAnswer? Answer, Problem? Problem)> ask, JsonTypeInfo<TAnswer> type)
        where TAnswer : class => AnswerCommand(context, () => Task.FromResult(ask()), type);

    /// <summary>Runs a command that may wait for the leader, and sends its answer. Returns the problem if there is none.</summary>
    public async Task<Problem?> AnswerCommand<TAnswer>(
        HttpContext context, Func<Task<(TAnswer? Answer, Problem? Problem)>> command, JsonTypeInfo<TAnswer> type)
        where TAnswer : class
    {
        (TAnswer? answer, Problem? problem) = await Perform(command, context.RequestAborted, longer: default);
        return problem ?? (answer is not null ? await AdminEndpoint.Tell(context, answer, type)
            : new Problem(404, Reasons.NotFound, "There is no such run, round or resource; `fedactors runs` (/v1/runs) lists "
                + "the runs.", Retryable: false));
    }

    /// <summary>Returns the opening clause of an error message, which states when the store stopped responding.</summary>
    public static string Silence(StoreStatus store)
    {
        string failure = store.IsUnconfirmed ? "has not had its commits confirmed by replication" : "has not answered";
        return $"The {store.Kind} store {failure}{(store.Since is { } moment ? $" since {moment:u}" : "")}";
    }

    public static Problem Unavailable(string detail) => new(503, Reasons.StoreUnavailable, detail, Retryable: true, RetryAfterMilliseconds: 1000);

    private async Task<(TAnswer? Answer, Problem? Problem)> Perform<TAnswer>(
        Func<Task<(TAnswer? Answer, Problem? Problem)>> ask, CancellationToken cancellation, TimeSpan longer)
        where TAnswer : class
    {
        if (StoreAway() is { } known)
        {
            return (null, known);
        }

        using var turn = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task<(TAnswer? Answer, Problem? Problem)> asked = InTurn(ask, turn.Token);
        long begun = Stopwatch.GetTimestamp();
        while (await Task.WhenAny(asked, Task.Delay(LookEvery, cancellation)) != asked)
        {
            cancellation.ThrowIfCancellationRequested();
            if ((StoreAway() ?? Late(Stopwatch.GetElapsedTime(begun) - longer)) is { } problem)
            {
                // Cancel a query that has not started, so that it cannot run after the request has been refused. A running
                // query cannot be cancelled.
                await turn.CancelAsync();
                return (null, problem);
            }
        }

        return await asked;
    }

    /// <summary>Waits for a free slot and holds it until the store answers, even if the caller has stopped waiting.</summary>
    private async Task<(TAnswer? Answer, Problem? Problem)> InTurn<TAnswer>(
        Func<Task<(TAnswer? Answer, Problem? Problem)>> ask, CancellationToken cancellation)
        where TAnswer : class
    {
        await _asking.WaitAsync(cancellation);
        try
        {
            return await Task.Run(ask, CancellationToken.None);
        }
        catch (Exception error) when (error is ArgumentException or ArithmeticException or OutOfMemoryException)
        {
            // The store has not failed, and the same request would fail again.
            return (null, new Problem(
                500, Reasons.InternalError, $"The seed node cannot answer this request: {error.Message}", Retryable: false));
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            return (null, Unavailable($"The seed node cannot answer now: {error.Message}"));
        }
        finally
        {
            _asking.Release();
        }
    }

    /// <summary>
    /// Nodes can also receive this problem response, so it omits the cause of the failure. The cause appears only in the seed
    /// node's status.
    /// </summary>
    private Problem? StoreAway() => view.Status().Store is { IsReachable: false } store
        ? Unavailable($"{Silence(store)}; see the seed node's status for the reason.")
        : null;

    private static Problem? Late(TimeSpan waited) =>
        waited < AnswerMax ? null : Unavailable($"The store has not answered within {AnswerMax.TotalSeconds:0} s; the request "
            + "may still take effect.");
}
