namespace FedActors.Core.Execution;

/// <summary>What an executor needs of whoever gives it its turns: an actor, or the simulator. Called only during a turn.</summary>
/// <typeparam name="TInput">What the executor takes.</typeparam>
public interface IExecutorHost<TInput>
{
    /// <summary>Where the executor's own inputs go.</summary>
    IInbox<TInput> Self { get; }

    /// <summary>Brings the input once, after the due time, in place of one of the same key that has not come yet.</summary>
    void StartTimer(int key, TimeSpan due, TInput input);

    /// <summary>The input of that key does not come any more.</summary>
    void CancelTimer(int key);

    /// <summary>Does long work elsewhere. What <paramref name="toInput"/> makes of its end, during a turn, comes as an input; not where the executor has ended meanwhile.</summary>
    void RunWork<TResult>(Func<TResult> work, Func<WorkOutcome<TResult>, TInput> toInput);

    /// <summary>The executor takes no inputs after the present one.</summary>
    void Stop();
}
