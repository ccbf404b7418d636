namespace FedActors.Core.Execution;

/// <summary>
/// The services that an executor needs from its host, which is an actor or the simulator. They may be used only while the
/// executor is processing an input.
/// </summary>
/// <typeparam name="TInput">The executor's input type.</typeparam>
internal interface IExecutorHost<TInput>
{
    /// <summary>The executor's inbox.</summary>
    IInbox<TInput> Self { get; }

    /// <summary>Delivers the input once, after the due time. Replaces a pending timer with the same key.</summary>
    void StartTimer(int key, TimeSpan due, TInput input);

    /// <summary>Cancels the pending timer with the given key.</summary>
    void CancelTimer(int key);

    /// <summary>
    /// Runs long-running work off the actor's thread. When the work ends, <paramref name="toInput"/> converts the outcome on
    /// the actor's thread and the result is delivered as an input, unless the executor has stopped.
    /// </summary>
    void RunWork<TResult>(Func<TResult> work, Func<WorkOutcome<TResult>, TInput> toInput);

    /// <summary>Stops the executor after the current input.</summary>
    void Stop();
}
