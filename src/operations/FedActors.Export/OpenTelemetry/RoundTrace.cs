using System.Diagnostics;

namespace FedActors.Export.OpenTelemetry;

/// <summary>
/// Traces each attempt at a round: a span for the round, a child span for each site's task, and the node's spans as children of
/// the task's span. The cost is negligible if <see cref="Source"/> has no listener. Spans may be started, ended and looked up
/// on three different threads.
/// </summary>
internal sealed class RoundTrace
{
    /// <summary>The source of all FedActors traces.</summary>
    public static readonly ActivitySource Source = new(Telemetry.Name);

    private readonly ConcurrentDictionary<(int Round, int Attempt), Activity> _rounds = new();
    private readonly ConcurrentDictionary<TaskKey, Activity> _tasks = new();
    private Activity? _last;

    /// <summary>
    /// Starts the spans for a run event. The caller then sends each task's trace context to its node together with the task.
    /// </summary>
    public void Begin(ExportedRun run, RunEvent happened)
    {
        switch (happened)
        {
            case RunEvent.RoundStarted { Plan: var plan }:
                _last = Begin("round", default, ("fedactors.run", run.Options.Name), ("fedactors.round", plan.Round.Value), ("fedactors.attempt", plan.Attempt));
                if (_last is { } round)
                {
                    _rounds[(plan.Round.Value, plan.Attempt)] = round;
                    Ask(run, plan, 0);
                }

                break;
            case RunEvent.ClientsInvited invited: Ask(run, invited.Plan, invited.FirstSlot); break;
            case RunEvent.ClientAsked asked: Ask(run, asked.Key, asked.Client); break;
        }
    }

    /// <summary>Ends the spans that the event completes.</summary>
    public void End(ExportedRun run, DateTimeOffset at, RunEvent happened)
    {
        switch (happened)
        {
            case RunEvent.RoundStarted { Plan: var plan }: EndBefore((plan.Round.Value, plan.Attempt), at,
                "replaced by another attempt"); break;
            case RunEvent.SlotEnded ended: EndTask(ended, at); break;
            case RunEvent.RoundCommitted { Record: var record }:
                if (_rounds.TryGetValue((record.Round.Value, record.Attempt), out Activity? round))
                {
                    foreach (Figure figure in RoundFigures.Of(run, record).Figures)
                    {
                        round.SetTag($"fedactors.{figure.Name}", figure.Value);
                    }
                }

                EndBefore((record.Round.Value, record.Attempt + 1), at, null);
                break;
            case RunEvent.RoundFailed failed: EndBefore((failed.Round.Value, failed.Attempt + 1), at, failed.Reason); break;
        }
    }

    /// <summary>Ends all open spans.</summary>
    public void End(string trouble) => EndBefore((int.MaxValue, 0), TimeProvider.System.GetUtcNow(), trouble);

    /// <summary>
    /// Returns the trace context to send to the node that executes a task, or null if there is no listener or the run hides
    /// which sites were selected.
    /// </summary>
    public string? ContextOf(TaskKey task) => _tasks.TryGetValue(task, out Activity? activity) ? activity.Id : null;

    /// <summary>Ends the spans of all attempts before the given one, and of their tasks.</summary>
    /// <param name="trouble">The failure reason, or null if the last of these attempts was committed.</param>
    private void EndBefore((int Round, int Attempt) attempt, DateTimeOffset at, string? trouble)
    {
        foreach ((TaskKey key, Activity task) in _tasks)
        {
            if ((key.Round.Value, key.Attempt).CompareTo(attempt) < 0 && _tasks.TryRemove(key, out _))
            {
                End(task, at, null);
            }
        }

        foreach (((int, int) key, Activity round) in _rounds)
        {
            if (key.CompareTo(attempt) < 0 && _rounds.TryRemove(key, out _))
            {
                End(round, at, trouble);
            }
        }
    }

    private void Ask(ExportedRun run, RoundPlan plan, int firstSlot)
    {
        for (int slot = firstSlot; _last is not null && slot < plan.Slots.Count; slot++)
        {
            Ask(run, plan.KeyOf(slot), plan.Slots[slot].Client);
        }
    }

    private void Ask(ExportedRun run, TaskKey key, ClientId client)
    {
        if (run.TellsSites && Begin("task", _last?.Context ?? default, ("fedactors.site", run.NameOf(client)), ("fedactors.round", key.Round.Value)) is { } task)
        {
            _tasks[key] = task;
        }
    }

    private void EndTask(RunEvent.SlotEnded ended, DateTimeOffset at)
    {
        if (_tasks.TryRemove(ended.Key, out Activity? task))
        {
            task.SetTag("fedactors.outcome", $"{ended.Outcome}");
            End(task, at, ended.Outcome == SlotOutcome.Counted ? null : ended.Detail ?? "");
        }
    }

    private static void End(Activity activity, DateTimeOffset at, string? trouble)
    {
        if (trouble is not null)
        {
            activity.SetStatus(ActivityStatusCode.Error, trouble);
        }

        activity.SetEndTime(at.UtcDateTime);
        activity.Dispose();
    }

    /// <summary>Starts a span without making it current: the thread may next process an unrelated actor message.</summary>
    private static Activity? Begin(string name, ActivityContext parent, params ReadOnlySpan<(string Name, object Value)> tags)
    {
        if (!Source.HasListeners())
        {
            return null;
        }

        Activity? present = Activity.Current;
        Activity.Current = null;
        Activity? begun = Source.StartActivity(name, ActivityKind.Server, parent);
        Activity.Current = present;
        foreach ((string tag, object value) in tags)
        {
            begun?.SetTag(tag, value);
        }

        return begun;
    }
}
