namespace FedActors.Core.Rounds;

/// <summary>What a node must be told of a committed round's record, beside the model it made, to compute the record's hash.</summary>
/// <param name="Previous">The hash of the record before; 64 zeros for round 1.</param>
/// <param name="Body">SHA-256 of the record's canonical JSON, which names the cohort and is not for nodes.</param>
public sealed record RecordLink(Sha256Digest Previous, Sha256Digest Body)
{
    // Every centre of one process is told the same link.
    private Cached<Named> _named;

    /// <summary>The record's hash.</summary>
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
