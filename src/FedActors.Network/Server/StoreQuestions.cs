using System.Diagnostics;

namespace FedActors.Network.Server;

/// <summary>Asks the store what operators want to know: a few questions at a time, and nobody waits for a store that is away.</summary>
internal sealed class StoreQuestions(ISeedView view)
{
    private const int AtOnceMax = 4;

    // A hanging store is noticed by the leadership within two seconds; whoever waits for it is then told. The rest is a bound below the 10 s that clients wait.
    private static readonly TimeSpan LookEvery = TimeSpan.FromMilliseconds(250), AnswerMax = TimeSpan.FromSeconds(8);

    // The view may ask the store, which must not be flooded from here.
    private readonly SemaphoreSlim _asking = new(AtOnceMax);

    /// <summary>Asks one.</summary>
    /// <param name="longer">How much longer than usual the answer may take.</param>
    /// <returns>The answer, or why there is none; neither where there is no such thing.</returns>
    public async Task<(TAnswer? Answer, Problem? Problem)> Ask<TAnswer>(
        Func<(TAnswer? Answer, Problem? Problem)> ask, CancellationToken cancellation, TimeSpan longer = default)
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
                // What has not had its turn must not be done after it was refused; what the store has been asked cannot be taken back.
                await turn.CancelAsync();
                return (null, problem);
            }
        }

        return await asked;
    }

    /// <summary>How long a store has been silent, as the beginning of a sentence.</summary>
    public static string Silence(StoreStatus store) => $"The {store.Kind} store has not answered{(store.Since is { } moment ? $" since {moment:u}" : "")}";

    public static Problem Unavailable(string detail) => new(503, Reasons.StoreUnavailable, detail, Retryable: true, RetryAfterMilliseconds: 1000);

    /// <summary>Asks when there is a place, and keeps the place until the store has answered, however long somebody waits for it.</summary>
    private async Task<(TAnswer? Answer, Problem? Problem)> InTurn<TAnswer>(Func<(TAnswer? Answer, Problem? Problem)> ask, CancellationToken cancellation)
        where TAnswer : class
    {
        await _asking.WaitAsync(cancellation);
        try
        {
            return await Task.Run(ask, CancellationToken.None);
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            return (null, Unavailable($"The seed cannot find out now: {error.Message}"));
        }
        finally
        {
            _asking.Release();
        }
    }

    /// <summary>Nodes may hear this too, so that the reason is left to the status.</summary>
    private Problem? StoreAway() => view.Status().Store is { IsReachable: false } store
        ? Unavailable($"{Silence(store)}; the seed's status says why.")
        : null;

    private static Problem? Late(TimeSpan waited) =>
        waited < AnswerMax ? null : Unavailable($"The store has not answered within {AnswerMax.TotalSeconds:0} s; what was asked of it may still be done.");
}
