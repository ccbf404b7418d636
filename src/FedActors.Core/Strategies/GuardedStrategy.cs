namespace FedActors.Core.Strategies;

/// <summary>
/// Wraps a user's strategy, so that its exceptions end the run with their cause. Otherwise an IOException would pass for a
/// failure of the store, which is retried. The site's half is not guarded, because a site already declines a task that throws.
/// </summary>
/// <param name="failed">Receives each exception of either half.</param>
internal sealed class GuardedStrategy(Strategy inner, Action<Exception>? failed = null) : Strategy
{
    public Strategy Inner => inner;

    // These are read once, so that an exception is one of the strategy's creation.
    public override string Name { get; } = inner.Name;

    public override IReadOnlyList<string> SharedVectors { get; } = inner.SharedVectors;

    public override IReadOnlyList<string> SharedNumbers { get; } = inner.SharedNumbers;

    public override double SharedNumberMax { get; } = inner.SharedNumberMax;

    public override IReadOnlyList<(string Name, float Initial)> ServerVectors { get; } = inner.ServerVectors;

    public override bool TrainsPlainly { get; } = inner.TrainsPlainly;

    public override bool HasPersonalModels { get; } = inner.HasPersonalModels;

    public override bool HasGlobalModel { get; } = inner.HasGlobalModel;

    public override TrainingOutcome Train(CentreWork work) => Watch(inner.Train, work);

    public override TrainingOutcome Personalise(CentreWork work) => Watch(inner.Personalise, work);

    public override string? Flaw(LocalTraining local) => Call(() => inner.Flaw(local));

    public override string? Flaw(ModelShape model) => Call(() => inner.Flaw(model));

    public override long WeightOf(long examples) => Call(() => inner.WeightOf(examples));

    public override double DivisorOf(long totalWeight) => Call(() => inner.DivisorOf(totalWeight));

    public override void Step(in ServerSlice slice)
    {
        try
        {
            inner.Step(slice);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            throw Explain(nameof(Step), error);
        }
    }

    private T Call<T>(Func<T> call, [CallerMemberName] string member = "")
    {
        try
        {
            return call();
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            throw Explain(member, error);
        }
    }

    private TrainingOutcome Watch(Func<CentreWork, TrainingOutcome> train, CentreWork work)
    {
        try
        {
            return train(work);
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            failed?.Invoke(error);
            throw;
        }
    }

    private StrategyFailedException Explain(string member, Exception error)
    {
        failed?.Invoke(error);
        return new(Name, $"{member} failed: {UserCodeError.Describe(error)}");
    }
}
