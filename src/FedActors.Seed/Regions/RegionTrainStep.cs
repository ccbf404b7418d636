namespace FedActors.Seed.Regions;

/// <summary>Leads a region's rounds, and sends their sums to the parent run.</summary>
/// <param name="stage">What the parent run has announced.</param>
internal sealed class RegionTrainStep(StepContext run, RunAbove above, Stage stage) : TrainStep(run)
{
    protected override Stage Stage => stage;

    protected override void Hear(RunEvent happened) => above.Hear(happened);

    protected override async Task<RunEnd?> LeadAsync(AggregatorHostOptions options, CancellationToken cancellation)
    {
        // The parent's run announcement does not list the tensors, so a model mismatch is detected only after connecting to the
        // parent.
        var bridge = new RegionBridge();
        AggregatorHost host = Run.Rounds.Start(options with { Above = bridge, Asking = Run.Plan.Asking });
        await using RegionLink link = above.Join(
            options.Federation, options.Task, host.Actor, bridge, misfit => host.Fail(new RunAbandonedException(misfit)));
        return await host.Result.WaitAsync(cancellation);
    }
}
