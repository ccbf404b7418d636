namespace FedActors.Analyses.Fitters.Boosting;

/// <summary>
/// Fills an answer that a site cannot compute with random values. If the site sent zeros, the seed node would learn the sum of
/// the other sites, and could derive this site's histograms once the query is repeated. A retried task gets the same values,
/// because a mask must never be reused for a different answer.
/// </summary>
internal sealed class Concealment
{
    private (int Step, long[] Values)? _noise;

    public void Fill(int step, Span<long> sums)
    {
        if (_noise is not { } noise || noise.Step != step || noise.Values.Length != sums.Length)
        {
            _noise = noise = (step, new long[sums.Length]);
            RandomNumberGenerator.Fill(MemoryMarshal.AsBytes(noise.Values.AsSpan()));
        }

        noise.Values.CopyTo(sums);
    }
}
