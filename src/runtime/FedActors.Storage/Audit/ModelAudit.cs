namespace FedActors.Storage.Audit;

/// <summary>
/// Verifies stored models, and recomputes a round's update norm if the models before and after the round are both stored.
/// Models are streamed.
/// </summary>
internal sealed class ModelAudit(FederationStore store, AuditNotes notes)
{
    // The aggregator sums the norm in blocks and the audit sums it in one pass, so the float64 results can differ slightly.
    private const double NormTolerance = 1e-9;

    // The maximum number of attempts. A run that is still active during the audit deletes its older models, so the check is
    // retried with the run's newer record.
    private const int LooksMax = 10;

    private readonly HashSet<Sha256Digest> _stored = [.. store.ListBlobs()];

    public int Blobs { get; private set; }

    public int RoundsRecomputed { get; private set; }

    /// <summary>Checks every blob against its digest.</summary>
    public void CheckBlobs()
    {
        int gone = 0;
        foreach (Sha256Digest digest in _stored.Order())
        {
            Blobs++;
            if (!store.IsWhole(digest))
            {
                _stored.Remove(digest);
                if (store.ListBlobs().Contains(digest))
                {
                    notes.Damage(null, null, $"blob {digest} does not match its digest: it was changed or damaged.");
                }
                else
                {
                    gone++;
                }
            }
        }

        if (gone > 0)
        {
            notes.Note(null, null, $"{gone} models were not checked, because newer models replaced them during the audit.");
        }
    }

    /// <summary>
    /// Verifies that the store has what a run needs to resume: the model of its last round and its strategy's state.
    /// </summary>
    public void CheckLast(RoundRecord last)
    {
        bool hasModel = false, hasMemory = false;
        for (int look = 0; look < LooksMax; look++)
        {
            (hasModel, hasMemory) = (Holds(last.NextModel), last.ServerVectors is not { } vectors || Holds(vectors));
            if ((hasModel && hasMemory) || store.LastEntry(last.RunId) is not { } newest || newest.Round == last.Round || newest.Read("").Record is not { } newer)
            {
                break;
            }

            last = newer;
        }

        notes.Require(hasModel, last.RunId, last.Round, QueryBlob.IsResult(last)
            ? $"the run's result {last.NextModel.Short} is missing from the store or damaged; restore the store, or start the "
                + $"run again."
            : $"the round's model {last.NextModel.Short} is missing from the store or damaged; the run cannot be resumed.");
        notes.Require(
            hasMemory, last.RunId, last.Round, $"the state of the strategy {last.Strategy} ({last.ServerVectors?.Short}) is "
                + "missing from the store or damaged; the run cannot be resumed.");
    }

    /// <summary>Recomputes a round's update norm if the models before and after the round are both stored.</summary>
    public void Recompute(RoundRecord record)
    {
        if (QueryBlob.IsOfComputation(record) || record.IsGrowth || !_stored.Contains(record.Model)
            || !_stored.Contains(record.NextModel))
        {
            return;
        }

        using FileStream? first = Open(record.Model), second = Open(record.NextModel);
        if (first is null || second is null)
        {
            return;
        }

        SafetensorsFile before = new(first, first.Name), after = new(second, second.Name);
        RoundsRecomputed++;
        if (!before.Shape.Equals(after.Shape))
        {
            notes.Damage(record.RunId, record.Round, "the models before and after the round have different tensors: "
                + $"{before.Shape} and {after.Shape}.");
            return;
        }

        // Tensors are ordered by name, so a strategy's tensors can be interleaved with the model's.
        double norm = Math.Sqrt(before.Shape.Tensors.Where(tensor => !tensor.Name.StartsWith(SharedLayout.Prefix, StringComparison.Ordinal))
            .Sum(tensor => ChangeSquared(before, after, tensor.Offset, tensor.Length)));
        double noted = record.Metrics.UpdateNorm;
        bool agrees = norm.Equals(noted) || Math.Abs(norm - noted) <= NormTolerance * Math.Max(norm, noted);
        notes.Require(agrees, record.RunId, record.Round, $"the norm of the model's change is {norm:R}, but the record has "
            + $"{noted:R}.");
    }

    /// <summary>Whether the blob is stored and intact, even if it was added after the blobs were listed.</summary>
    private bool Holds(Sha256Digest digest) => _stored.Contains(digest) || store.IsWhole(digest);

    private FileStream? Open(Sha256Digest digest) => store.Blobs.Find(digest) is { } path ? DurableFile.OpenRead(path) : null;

    private static double ChangeSquared(SafetensorsFile before, SafetensorsFile after, int offset, int length)
    {
        float[] from = new float[Math.Min(length, LargeVectors.PieceValues)], to = new float[from.Length];
        double total = 0;
        for (int at = 0; at < length; at += from.Length)
        {
            int count = Math.Min(from.Length, length - at);
            before.Read(offset + at, from.AsSpan(0, count));
            after.Read(offset + at, to.AsSpan(0, count));
            total += Reductions.ChangeSquared(from.AsSpan(0, count), to.AsSpan(0, count));
        }

        return total;
    }
}
