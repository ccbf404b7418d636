namespace FedActors.Core.Training;

/// <summary>The kinds of step of one run. Its last record says which of them applies.</summary>
/// <param name="linkSecondsOf">Returns the time that a site needs for the transfers of a task; 0 if it is unknown.</param>
internal sealed class StepKinds(RunOptions options, Func<ClientId, double> linkSecondsOf)
{
    private readonly ShortSteps _short = new(options);
    private readonly LongSteps _long = new(options, linkSecondsOf);
    private readonly ConvexSteps _convex = new(options);

    /// <summary>Returns the clauses of the run's closing line that say which kinds it has taken.</summary>
    public static string Describe(TrainingControl control) => ConvexSteps.DescribeFallback(control) + LongSteps.Describe(control);

    public StepKind For(TrainingControl control) => control switch
    {
        { TakesConvexSteps: true } => _convex,
        { TakesLongTasks: true } => _long,
        _ => _short,
    };

    /// <inheritdoc cref="LongSteps.Learn"/>
    public void Learn(RoundPlan plan, IReadOnlyList<SlotTime> times) => _long.Learn(plan, times);

    /// <summary>Chooses the length of the next tasks, once the closed round's loss has been followed.</summary>
    public TrainingControl SizeTasks(
        TrainingControl control, RoundRecord record, RoundPlan plan, CloseResult result, bool asksAll) =>
        _long.Record(control, record, plan, result, asksAll);
}
