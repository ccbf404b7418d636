namespace FedActors.Seed.Steps;

/// <summary>Reports the end of a run that needs no training, such as one that an earlier leader finished.</summary>
internal sealed class RecallEndStep(RunEnd end) : IRunStep
{
    public Task RunAsync(RunScope run, CancellationToken cancellation)
    {
        RoundRecord? last = end.CommittedRounds == 0 ? null : run.Store.LastEntry(run.Name)?.Open(run.Store.Name);
        run.ShowStored(last, run.Store.Runs.Find(run.Name)?.Wish ?? RunWish.Run);
        run.ReportEnd(end);
        return Task.CompletedTask;
    }
}
