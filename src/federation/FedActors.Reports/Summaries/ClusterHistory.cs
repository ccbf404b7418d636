namespace FedActors.Reports.Summaries;

/// <summary>What a cluster has stored of a run's rounds. All leaders add to it, so it also covers a failover.</summary>
/// <param name="Fleet">Empty if the sites were not measured.</param>
/// <param name="Timeline">Null if privacy hides which sites were selected.</param>
internal sealed record ClusterHistory(IReadOnlyList<RoundRecord> Records, FleetEstimate Fleet, RunTimeline? Timeline)
{
    /// <summary>Fills an empty log as if it had followed the run.</summary>
    public RunLog Replay(RunLog log)
    {
        log.Recall(Records, Fleet);
        log.Timeline = new TimelineRecorder(Timeline);
        log.Recall(Timeline is null ? [] : ListTasks(Timeline));
        return log;
    }

    /// <summary>Adds the counts that a log takes from events.</summary>
    public RunSummary Complete(RunSummary summary) => summary with
    {
        FailedAttempts = Records.Sum(record => record.Attempt - 1),
        LateUpdates = Records.Sum(record => record.Accepted.Count(update => !IsOf(record, update.Key))),
        Joins = Fleet.Sites.Values.Sum(site => site.Presence.Where((at, change) => at > 0 && change % 2 == 0).Count()),
    };

    private static bool IsOf(RoundRecord record, TaskKey task) => task.Round == record.Round && task.Attempt == record.Attempt;

    /// <summary>A task that the timeline has not timed, or has merged with others, lasts until its round closes.</summary>
    private TimelineBar[] ListTasks(RunTimeline timeline)
    {
        Dictionary<(int Site, int Round), double> durations = [];
        foreach (TimelineRow row in timeline.Rows)
        {
            foreach (TimelineSpan task in row.Tasks.Where(span => !span.IsMerged))
            {
                durations[(row.Site, task.Round)] = (task.To - task.From) / 1e6;
            }
        }

        double ToSeconds(Instant moment) => (moment - Records[0].StartedAt).TotalSeconds;
        TimelineBar Describe(RoundRecord closing, (int Round, int Attempt, int Slot) task, ClientId site, SlotOutcome outcome)
        {
            double started = ToSeconds((Records.ElementAtOrDefault(task.Round - 1) ?? closing).StartedAt);
            double ended = started + durations.GetValueOrDefault((site.Value, task.Round), double.PositiveInfinity);
            return new TimelineBar(
                task.Round, task.Attempt, task.Slot, site.Value, started,
                Math.Round(Math.Min(ended, ToSeconds(closing.ClosedAt)), 6), outcome, Detail: null);
        }

        IEnumerable<TimelineBar> ListEnded(RoundRecord record)
        {
            IEnumerable<TimelineBar> ListSlots(IReadOnlyList<int> slots, SlotOutcome outcome) =>
                slots.Select(slot => Describe(record, (record.Round.Value, record.Attempt, slot), record.Cohort[slot], outcome));
            return
            [
                .. record.Accepted.Select(update => Describe(
                    record, (update.Key.Round.Value, update.Key.Attempt, update.Key.Slot), update.Client, SlotOutcome.Counted)),
                .. ListSlots(record.Stragglers, SlotOutcome.Straggler),
                .. ListSlots(record.Dropouts, SlotOutcome.DroppedOut),
                .. ListSlots(record.Refused, SlotOutcome.Refused),
            ];
        }

        // A straggler whose update a later round counts has one task.
        return [.. Records.SelectMany(ListEnded).DistinctBy(bar => (bar.Round, bar.Attempt, bar.Slot, bar.Client))];
    }
}
