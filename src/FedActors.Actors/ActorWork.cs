namespace FedActors.Actors;

/// <summary>
/// Long-running work requested by an executor. The outcome is reported exactly once, even if the work fails or is discarded.
/// </summary>
internal sealed class ActorWork<TResult>(Func<TResult> work, Action<WorkOutcome<TResult>> report) : IWorkItem
{
    public void Execute()
    {
        WorkOutcome<TResult> outcome;
        try
        {
            outcome = new WorkOutcome<TResult>(WorkStatus.Completed, work(), null);
        }
        catch (Exception error)
        {
            outcome = new WorkOutcome<TResult>(WorkStatus.Failed, default, error);
        }

        report(outcome);
    }

    public void Discard() => report(new WorkOutcome<TResult>(WorkStatus.Rejected, default, null));
}
