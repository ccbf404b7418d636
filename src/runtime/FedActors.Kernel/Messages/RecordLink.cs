namespace FedActors.Core.Rounds;

/// <summary>
/// The two digests that a node needs, in addition to the digest of the round's resulting model, to compute the hash of the
/// round's record.
/// </summary>
/// <param name="Previous">The hash of the previous record; 64 zeros for round 1.</param>
/// <param name="Body">
/// The SHA-256 digest of the record's canonical JSON. Nodes do not receive the JSON, because it lists the cohort.
/// </param>
internal sealed record RecordLink(Sha256Digest Previous, Sha256Digest Body)
{
    // The hash is cached, because all sites in one process share this object and would otherwise each recompute the hash.
    private Cached<Named> _named;

    /// <summary>Computes the record's hash.</summary>
    public Sha256Digest HashOf(string runId, RoundNumber round, Sha256Digest nextModel)
    {
        if (_named.Of(this) is { } named && named.RunId == runId && named.Round == round && named.NextModel == nextModel)
        {
            return named.Hash;
        }

        byte[] text = Encoding.UTF8.GetBytes($"fedactors-record 2 round {round} previous {Previous} model {nextModel} body {Body} run {runId}");
        return _named.Keep(this, new Named(runId, round, nextModel, Sha256Digest.Of(text))).Hash;
    }

    private sealed record Named(string RunId, RoundNumber Round, Sha256Digest NextModel, Sha256Digest Hash);
}
