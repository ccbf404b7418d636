using FedActors.Core.Strategies;

namespace FedActors.Hosting.Tests.Library;

public sealed class LeastUsed(int count) : ISiteSelection
{
    public IEnumerable<Candidate> Select(IReadOnlyList<Candidate> present, int round, Random random) =>
        present.OrderBy(site => site.RoundsCounted).ThenBy(site => site.Name, StringComparer.Ordinal).Take(count);
}

public sealed class Broken : ISiteSelection, IAggregationRule
{
    public IEnumerable<Candidate> Select(IReadOnlyList<Candidate> present, int round, Random random) =>
        throw new TimeZoneNotFoundException("no night shift");

    public void Combine(IReadOnlyList<float[]> updates, Span<double> result) => throw new TimeZoneNotFoundException("no rule");
}

public sealed class MiddleValue : IAggregationRule
{
    public void Combine(IReadOnlyList<float[]> updates, Span<double> result)
    {
        for (int index = 0; index < result.Length; index++)
        {
            result[index] = updates.Select(update => update[index]).Order().ElementAt(updates.Count / 2);
        }
    }
}

public sealed class WeightedMean(Func<SiteUpdate, long> weigh) : IAggregationRule
{
    public List<(int Round, SiteUpdate[] Updates)> Seen { get; } = [];

    public void Combine(IReadOnlyList<SiteUpdate> updates, int round, Span<double> result)
    {
        Seen.Add((round, [.. updates]));
        double total = updates.Sum(weigh);
        for (int index = 0; index < result.Length; index++)
        {
            result[index] = updates.Sum(update => update.Values[index] * (weigh(update) / total));
        }
    }
}

public sealed class Damped(IStrategySettings settings) : AveragingStrategy(settings.Number("share", 0.5, 0, 1))
{
    public override string Name => "damped";
}

public sealed class Exploding : Strategy
{
    public override string Name => "exploding";

    public override void Step(in ServerSlice slice) => throw new TimeZoneNotFoundException("no step");
}
