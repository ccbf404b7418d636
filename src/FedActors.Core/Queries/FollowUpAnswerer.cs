namespace FedActors.Core.Queries;

/// <summary>
/// Decides a site's follow-up queries. They are covered by the checks of their round's task, so the site answers them only after
/// it has sent its histograms for its newest task, and only with further histograms.
/// </summary>
internal sealed class FollowUpAnswerer(IQueryAnswerer answerer, QueryClient client, IFollowUpExit exit)
{
    private volatile ClientMessage.TrainTask? _task, _answered;

    public void OnTask(ClientMessage.TrainTask task)
    {
#if FEDACTORS_PLANTED_BUG
        if (PlantedBugs.Selected == PlantedBug.FollowUpOfOlderTask && _answered is not null) return;
#endif
        _task = task;
    }

    /// <summary>Notes that the answer to a task has left the site.</summary>
    public void OnSent(TaskKey key, bool isHistogram) => _answered = isHistogram && _task is { } task && task.Key == key
        ? task : null;

    /// <summary>Returns the logged answer, or no bytes if the query must come as a task.</summary>
    public ReadOnlyMemory<byte> Answer(ClientInput.FollowUp query)
    {
        // A task holds the same lock while it computes, so a delayed follow-up cannot run in the middle of a later round.
        lock (answerer)
        {
            ReadOnlyMemory<byte> body = Covers(query.Key) && exit.Histograms(answerer, query.Query) is { } values
                ? client.EncodeFollowUp(query.Key.Round, query.Number, query.Query.Span, values) : default;
            return !body.IsEmpty && Covers(query.Key) && exit.RecordFollowUp(body.Length) ? body : default;
        }
    }

    private bool Covers(TaskKey key) => (_task, _answered) is ({ Terms.Receipts: ReceiptDemand.Off } newest, { } answered)
        && newest.Key == key && answered.Key == key && answered.Model == newest.Model;
}

/// <summary>A site's disclosure rules and log, as they apply to follow-ups.</summary>
internal interface IFollowUpExit
{
    /// <summary>Computes an answer. Returns null if it holds anything but histograms.</summary>
    long[]? Histograms(IQueryAnswerer answerer, ReadOnlyMemory<byte> query);

    /// <returns>Whether the answer may be sent.</returns>
    bool RecordFollowUp(long bytes);
}
