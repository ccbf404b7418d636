namespace FedActors.Seed.Tabular.Steps;

/// <summary>Trains on the agreed columns. The model grows when a newcomer brings classes or categories.</summary>
internal sealed class GrowingTrainStep(StepContext run, RunTables tables) : TrainStep(run)
{
    private readonly ModelGrowth _growth = new(run, tables);

    protected override FederationOptions Options => _growth.Options;

    protected override Stage Stage => _growth.Stage;

    public override Task<RunEnd?> RunAsync(CancellationToken cancellation)
    {
        Run.Lease.WhileLeading(() => tables.Briefs.Newcomers = _growth);
        return base.RunAsync(cancellation);
    }

    protected override SeedTask CreateTask() =>
        tables.Columns is null ? base.CreateTask() : SeedTask.Create(Options);

    protected override Task<RunEnd?> LeadAsync(AggregatorHostOptions options, CancellationToken cancellation)
    {
        options = options with { Asking = rounds => rounds with { BeginsInShifts = tables.FirstShift is not null } };
        return _growth.AwaitEndAsync(Run.Rounds.Start(options, _growth.RefuseOutdated), cancellation);
    }

    protected override void Hear(RunEvent happened)
    {
        if (happened is RunEvent.RoundCommitted committed)
        {
            _growth.Follow(committed.Record);
        }
    }
}
