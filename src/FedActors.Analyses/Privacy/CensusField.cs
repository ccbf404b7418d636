using FedActors.Analyses.PrivateMethods;

namespace FedActors.Analyses.Privacy;

/// <summary>
/// The end of each answer to a fit whose sites may change. A site repeats there the noisy counts of its stored answer to the
/// fit's first query, so every sum says whom it covers, at no cost. Newcomers use a second set of cells.
/// </summary>
internal sealed class CensusField
{
    private readonly NoisyLayout _layout;

    public CensusField(PrivateAnalysis analysis, StudyNoise noise)
    {
        (Fit, FirstQuery) = ((IElasticFit)analysis.Rows, analysis.Steps.Ask(analysis.Steps.Start())!.Value);
        _layout = noise.For(analysis.Steps.Layout(FirstQuery));
    }

    public IElasticFit Fit { get; }

    public JsonElement FirstQuery { get; }

    public int Length => 2 * Fit.Census.Length;

    public long[] Write(long[] firstAnswer, PrivateSeat seat)
    {
        long[] counts = firstAnswer.AsSpan(Fit.Census.Start, Fit.Census.Length).ToArray();
        return [.. counts.Select(count => (long)(seat.Weight * count)), .. seat.IsNew ? counts : new long[counts.Length]];
    }

    public CensusSums Read(ReadOnlySpan<long> total, double[] weights, int newcomers)
    {
        double unit = _layout.Norm / _layout.Steps;
        double[] counts = Array.ConvertAll(total.ToArray(), count => count * unit);
        return new(counts[..Fit.Census.Length], weights, _layout.SiteDeviation * unit, counts[Fit.Census.Length..], newcomers);
    }
}
