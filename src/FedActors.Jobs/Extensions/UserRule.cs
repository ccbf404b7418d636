namespace FedActors.Jobs;

/// <summary>Calls a user's rule, and checks its answer.</summary>
internal sealed class UserRule(IAggregationRule rule, Action<Exception>? failed) : IRobustRule
{
    public string Name { get; } = InstalledCode.NameOwn(rule);

    public int UpdatesMin => 1;

    public string UpdatesMinReason => "there is nothing to combine otherwise";

    public void Combine(KeptUpdates updates, double[] aggregate)
    {
        float[][] copies = [.. Enumerable.Range(0, updates.Count).Select(updates.Copy)];
        try
        {
            rule.Combine(copies, aggregate);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            failed?.Invoke(error);
            throw new StrategyFailedException(Name, $"Combine failed: {UserCodeError.Describe(error)}");
        }

        if (!Array.TrueForAll(aggregate, double.IsFinite))
        {
            throw new StrategyFailedException(Name, "Combine wrote a value that is not finite");
        }
    }
}
