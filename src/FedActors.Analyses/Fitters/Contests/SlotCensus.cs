using FedActors.Analyses.Features;
using FedActors.Analyses.Fitters.Additive;
using FedActors.Analyses.Pooling;

namespace FedActors.Analyses.Fitters.Contests;

/// <summary>Counts the people of all sites in each slot, from which the <see cref="ScarceSlots"/> follow.</summary>
internal sealed class SlotCensus(ContestProblem problem)
{
    private const string Counts = "people by level";

    private bool IsNeeded => problem.Study.Fit.Applies && problem.Options.Candidates.Contains(AutoOptions.Linear);

    public SumLayout AddTo(SumLayout layout, FeaturePlan plan) =>
        IsNeeded ? layout.Fixed(SumTopic.Products, Counts, plan.Features.Sum(ScarceSlots.CountSlots)) : layout;

    /// <summary>A site that hides small cells sends no counts, and goes by its own.</summary>
    public void Answer(ContestRows rows, SumWriter sum)
    {
        if (IsNeeded && !PooledQuantiles.HidesSmallCells(rows.Data))
        {
            rows.CountPeopleBySlot().SelectMany(counts => counts).ToArray().CopyTo(sum.Integers(Counts));
        }
    }

    /// <summary>Stores the totals, and returns their key; null if the contest needs none.</summary>
    /// <param name="earlier">The key of the other sites' totals, if these are of newcomers, who may have added levels.</param>
    public string? Read(FeaturePlan plan, SumReader total, string? earlier = null)
    {
        if (!IsNeeded)
        {
            return null;
        }

        long[][] known = earlier is null ? [] : problem.Load(earlier, ContestJson.Default.Int64ArrayArray);
        ReadOnlySpan<long> counts = total.Span(Counts);
        var people = new long[plan.Features.Count][];
        for (int at = 0; at < people.Length; at++)
        {
            people[at] = [.. counts[..ScarceSlots.CountSlots(plan.Features[at])]];
            counts = counts[people[at].Length..];
            foreach ((int slot, long count) in (known.ElementAtOrDefault(at) ?? []).Index())
            {
                people[at][slot] += count;
            }
        }

        return problem.Store(people, ContestJson.Default.Int64ArrayArray);
    }
}
