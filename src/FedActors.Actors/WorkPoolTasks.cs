namespace FedActors.Actors;

internal static class WorkPoolTasks
{
    /// <summary>Runs work on the pool. The task never fails: its outcome says if the work has failed or was discarded.</summary>
    public static Task<WorkOutcome<T>> RunAsync<T>(this IWorkPool pool, Func<T> work)
    {
        var item = new Item<T>(work);
        pool.Queue(item);
        return item.Task;
    }

    private sealed class Item<T>(Func<T> work) : TaskCompletionSource<WorkOutcome<T>>, IWorkItem
    {
        public void Execute()
        {
            try
            {
                SetResult(new WorkOutcome<T>(WorkStatus.Completed, work(), null));
            }
            catch (Exception error)
            {
                SetResult(new WorkOutcome<T>(WorkStatus.Failed, default, error));
            }
        }

        public void Discard() => SetResult(new WorkOutcome<T>(WorkStatus.Rejected, default, null));
    }
}
