namespace FedActors.Storage.Audit;

/// <summary>Checks stored models, and measures rounds again whose models are both there. Models are read in pieces.</summary>
internal sealed class ModelAudit(FederationStore store, AuditNotes notes)
{
    // The norm is summed stretch by stretch while a round closes and in one go here: float64 sums of the same terms in another order.
    private const double NormTolerance = 1e-9;

    // Of a run that goes on while it is checked, the last models give way; by then there is a newer record.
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
                    notes.Damage(null, null, $"blob {digest} does not have the digest that is its name: it was changed or damaged.");
                }
                else
                {
                    gone++;
                }
            }
        }

        if (gone > 0)
        {
            notes.Note(null, null, $"{gone} models gave way to newer ones while the store was read.");
        }
    }

    /// <summary>Checks what a run needs to go on: the model of its last round, and what its strategy remembers.</summary>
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
            ? $"its result {last.NextModel.Short} is not in the store or damaged; restore the store, or start the run again."
            : $"its model {last.NextModel.Short} is not in the store or damaged; the run cannot go on.");
        notes.Require(
            hasMemory, last.RunId, last.Round, $"what its strategy {last.Strategy} remembers ({last.ServerVectors?.Short}) is not in the store or damaged; the run cannot go on.");
    }

    /// <summary>Measures the change of a round's model again where both models are there.</summary>
    public void Recompute(RoundRecord record)
    {
        if (QueryBlob.IsOfComputation(record) || !_stored.Contains(record.Model) || !_stored.Contains(record.NextModel))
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
            notes.Damage(record.RunId, record.Round, $"its models have different tensors: {before.Shape} and {after.Shape}.");
            return;
        }

        // A file has its tensors by name, so those of a strategy may lie between the model's.
        double norm = Math.Sqrt(before.Shape.Tensors.Where(tensor => !tensor.Name.StartsWith(SharedLayout.Prefix, StringComparison.Ordinal))
            .Sum(tensor => ChangeSquared(before, after, tensor.Offset, tensor.Length)));
        double noted = record.Metrics.UpdateNorm;
        bool agrees = norm.Equals(noted) || Math.Abs(norm - noted) <= NormTolerance * Math.Max(norm, noted);
        notes.Require(agrees, record.RunId, record.Round, $"its model changed by {norm:R}; the record says {noted:R}.");
    }

    /// <summary>Whether the blob is there and whole: also one that came after the blobs were listed.</summary>
    private bool Holds(Sha256Digest digest) => _stored.Contains(digest) || store.IsWhole(digest);

    private FileStream? Open(Sha256Digest digest) => store.Blobs.Find(digest) is { } path ? File.OpenRead(path) : null;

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
