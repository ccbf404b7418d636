namespace FedActors.Jobs;

/// <summary>Calls a user's rule, and checks its answer.</summary>
/// <param name="nameSender">Names the site or region that an update came from.</param>
internal sealed class UserRule(IAggregationRule rule, Action<Exception>? failed, Func<FoldOrder, string> nameSender) : IOwnRule
{
    public string Name { get; } = InstalledCode.NameOwn(rule);

    public int UpdatesMin => 1;

    public string UpdatesMinReason => "there is nothing to combine otherwise";

    public IOwnRule WithNames(Func<ClientId, string> nameOf) => new UserRule(rule, failed, origin => nameOf(origin.Client));

    public void Combine(KeptUpdates updates, double[] aggregate)
    {
        int round = updates.Origins[0].Into.Value;
        IEnumerable<SiteUpdate> copies = updates.Origins.Select((origin, row) => new SiteUpdate(
            nameSender(origin), updates.Copy(row), origin.Examples, round - origin.Key.Round.Value, origin.Weight));

        // The rows are in the order of their tasks, which this stable sort keeps within a site.
        SiteUpdate[] sorted = [.. copies.OrderBy(update => update.Site, StringComparer.Ordinal)];
        try
        {
            rule.Combine(sorted, round, aggregate);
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
