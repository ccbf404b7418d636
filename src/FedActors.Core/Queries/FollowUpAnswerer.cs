namespace FedActors.Core.Queries;

/// <summary>
/// Decides a site's follow-up queries. They are covered by the checks of their round's task, so the site answers them only after
/// it has sent its histograms for its newest task, and only with further histograms.
/// </summary>
/// <param name="runWork">Runs work off the session's thread. Decision 38 says why the client's actor does not.</param>
internal sealed class FollowUpAnswerer(IQueryAnswerer answerer, QueryClient client, IFollowUpExit exit, Action<Action> runWork)
{
    private volatile ClientMessage.TrainTask? _task, _answered;
    private bool _isBusy;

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

    /// <summary>Answers one follow-up at a time, and declines those that arrive meanwhile.</summary>
    public void Take(FollowUpQuery query)
    {
        if (Interlocked.Exchange(ref _isBusy, true))
        {
            query.Reply(default);
            return;
        }

        runWork(() =>
        {
            ReadOnlyMemory<byte> values = Answer(query);
            Volatile.Write(ref _isBusy, false);
            query.Reply(values);
        });
    }

    private ReadOnlyMemory<byte> Answer(FollowUpQuery query)
    {
        try
        {
            // A task holds the same lock while it computes, so a delayed follow-up cannot run in the middle of a later round.
            lock (answerer)
            {
                ReadOnlyMemory<byte> body = Covers(query.Key) && exit.Histograms(answerer, query.Query) is { } values
                    ? client.EncodeFollowUp(query.Key.Round, query.Number, query.Query.Span, values) : default;
                return !body.IsEmpty && Covers(query.Key) && exit.RecordFollowUp(body.Length) ? body : default;
            }
        }
        catch (Exception)
        {
            // The task that repeats the query reports the failure.
            return default;
        }
    }

    private bool Covers(TaskKey key) => (_task, _answered) is ({ Terms.Receipts: ReceiptDemand.Off } newest, { } answered)
        && newest.Key == key && answered.Key == key && answered.Model == newest.Model;
}

/// <param name="Reply">Sends the answer on the session that brought the query. An empty one asks for a task instead.</param>
internal sealed record FollowUpQuery(TaskKey Key, int Number, ReadOnlyMemory<byte> Query, Action<ReadOnlyMemory<byte>> Reply);

/// <summary>A site's disclosure rules and log, as they apply to follow-ups.</summary>
internal interface IFollowUpExit
{
    /// <summary>Computes an answer. Returns null if it holds anything but histograms.</summary>
    long[]? Histograms(IQueryAnswerer answerer, ReadOnlyMemory<byte> query);

    /// <returns>Whether the answer may be sent.</returns>
    bool RecordFollowUp(long bytes);
}
