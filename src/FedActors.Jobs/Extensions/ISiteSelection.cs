namespace FedActors;

/// <summary>
/// Chooses the sites of each round. The run's quorum, the sites' own limits and the minimum for masks still apply: if the answer
/// has too few sites, the run waits and asks again. A run whose privacy accounting assumes random sampling refuses it.
/// </summary>
/// <example>
/// <code>
/// class LeastUsed : ISiteSelection
/// {
///     public IEnumerable&lt;Candidate&gt; Select(IReadOnlyList&lt;Candidate&gt; present, int round, Random random) =&gt;
///         present.OrderBy(site =&gt; site.RoundsCounted).Take(2);
/// }
/// </code>
/// </example>
public interface ISiteSelection
{
    /// <summary>
    /// Returns the sites to ask, the preferred ones first. Keep no state, because another seed node may take over.
    /// </summary>
    /// <param name="present">The sites that can take a task.</param>
    /// <param name="round">The round, from 1.</param>
    /// <param name="random">Is seeded by the run and the round, so that the choice can be repeated.</param>
    IEnumerable<Candidate> Select(IReadOnlyList<Candidate> present, int round, Random random);
}

/// <summary>A site that a round can ask.</summary>
/// <param name="Name">The site's name.</param>
/// <param name="Examples">The number of training examples that it has announced.</param>
/// <param name="RoundsCounted">The number of its updates that are in the model.</param>
/// <param name="Loss">Its last reported loss; null if there is none, and always under masks or differential privacy.</param>
public sealed record Candidate(string Name, long Examples, int RoundsCounted, double? Loss);
