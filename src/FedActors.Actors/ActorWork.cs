namespace FedActors.Actors;

/// <summary>
/// Long work that an executor has requested. Its outcome is reported exactly once, even if it fails or is discarded.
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
