namespace FedActors.Core.Lifecycle;

/// <summary>
/// A run of <c>run</c> or <c>simulate</c>, driven by the same <see cref="RunScheduler"/> as in a cluster. Its sites are in this
/// process and decide nothing, so the life cycle needs no roster, store or timer.
/// </summary>
internal sealed class LocalLifecycle
{
    private readonly RunScheduler _scheduler;
    private readonly Dictionary<string, LocalLifecycle> _runs;

    /// <summary>Submits the run.</summary>
    /// <param name="beside">A run whose scheduler this run shares; null if the run is the first.</param>
    public LocalLifecycle(string name, RunKind kind, RunPlan plan, LocalLifecycle? beside = null)
    {
        (_scheduler, _runs) = (beside?._scheduler ?? new RunScheduler(int.MaxValue), beside?._runs ?? []);
        _runs.Add(name, this);
        Record = new RunRecord(name, kind) { IsConcurrent = true };
        Tell(new LifecycleInput.Submitted([new(_runs.Count, Record, plan with { SitesMin = 0, ScoresAfterFailure = true })]));
    }

    public RunRecord Record { get; private set; }

    /// <summary>The step that the host must perform; null while the run waits, and after its last step.</summary>
    public RunStep? Step { get; private set; }

    /// <summary>The outcome of the run, which must have ended.</summary>
    public RunOutcome Outcome => Record.End!.Outcome;

    /// <summary>Performs the steps on the calling thread.</summary>
    /// <param name="perform">Performs one step, and returns the run's end if the step has determined it.</param>
    /// <param name="until">The step before which to return; null to perform all remaining steps.</param>
    public void Perform(Func<RunStep, RunEnd?> perform, RunStep? until = null)
    {
        while (Step is { } step && step != until)
        {
            EndStep(perform(step));
        }
    }

    public void EndStep(RunEnd? end)
    {
        Step = null;
        Tell(new LifecycleInput.StepEnded(Record.Name, end is null ? null : LifecycleState.Ended.Of(end.Reason, end.Detail)));
    }

    public void Stop() => Tell(new LifecycleInput.CommandGiven(Record.Name, RunWish.Stop, 0));

    private void Tell(LifecycleInput input)
    {
        List<LifecycleEffect> effects = [];
        _scheduler.Take(default, input, effects);

        // An answer appends its own effects to the list.
        for (int i = 0; i < effects.Count; i++)
        {
            switch (effects[i])
            {
                case LifecycleEffect.Store store:
                    _runs[store.Record.Name].Record = store.Record;
                    break;
                case LifecycleEffect.BeginStep begin:
                    _runs[begin.Run].Step = begin.Step;
                    _scheduler.Take(default, new LifecycleInput.Progressed(begin.Run), effects);
                    break;
                case LifecycleEffect.Close close:
                    _scheduler.Take(default, new LifecycleInput.Closed(close.Record.Name), effects);
                    break;
            }
        }
    }
}
