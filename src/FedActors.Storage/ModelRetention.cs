namespace FedActors.Storage;

/// <summary>Decides which models stay in a store while several runs add and delete theirs. Safe for many threads.</summary>
internal sealed class ModelRetention(FederationStore store)
{
    // The committed one and the one that is to follow it: nobody but the next round asks for them.
    private const int ServerVectorsKept = 2;

    private readonly Lock _gate = new();
    private readonly List<Sha256Digest> _pinned = [];
    private BlobOwners? _owners;
    private Epoch _epoch;
    private Epoch? _surveyed;

    /// <param name="blobs">The blobs, fenced by that epoch.</param>
    public IModelStore OpenModels(string runId, ModelShape? shape, IBlobStore blobs, Epoch epoch, int keptMax)
    {
        BlobOwners owners = SurveyedOwnersIn(epoch, blobs, keptMax);
        RegisteredRun? known = store.Runs.Find(runId);
        RoundRecord[] last = LastRecords(runId, keptMax);
        Sha256Digest[] own = [.. known is null ? (Sha256Digest[])[] : [known.InitialModel], .. ModelsOf(runId, last)];
        owners.Claim(BlobOwners.Registry, known is null ? [] : NamedBy(known));
        var kept = new RecentModels(keptMax, own.Length == 0 ? null : own[0]);
        Array.ForEach(own, digest => kept.Commit(digest));
        if (last is [.., { Best: { } best }])
        {
            kept.Prefer(best.Model);
        }

        return new BlobModels(owners.For(BlobOwners.ModelsOf(runId), blobs), shape, kept);
    }

    /// <inheritdoc cref="OpenModels"/>
    public IModelStore OpenServerVectors(string runId, ModelShape? shape, IBlobStore blobs, Epoch epoch)
    {
        var kept = new RecentModels(ServerVectorsKept);
        foreach (Sha256Digest digest in ServerVectorsOf(LastRecords(runId, ServerVectorsKept)))
        {
            kept.Commit(digest);
        }

        return new BlobModels(OwnersIn(epoch).For(BlobOwners.VectorsOf(runId), blobs), shape, kept);
    }

    /// <summary>Protects a blob that is stored before the registry names it.</summary>
    public void Pin(Sha256Digest digest)
    {
        lock (_gate)
        {
            _owners?.Claim(BlobOwners.Registry, digest);
            _pinned.Add(digest);
        }
    }

    /// <summary>Claims what each run in the store needs; the store is only read.</summary>
    public void Survey(BlobOwners owners, int keptMax)
    {
        owners.Claim(BlobOwners.Registry, store.Runs.All().SelectMany(NamedBy));
        foreach (string run in store.JournalRuns())
        {
            RoundRecord[] last = LastRecords(run, keptMax);
            owners.Claim(BlobOwners.ModelsOf(run), ModelsOf(run, last));
            owners.Claim(BlobOwners.VectorsOf(run), ServerVectorsOf(last));
        }
    }

    /// <summary>
    /// The first run of an epoch surveys the store and deletes what nobody needs, before any run of that epoch has committed.
    /// </summary>
    private BlobOwners SurveyedOwnersIn(Epoch epoch, IBlobStore blobs, int keptMax)
    {
        lock (_gate)
        {
            BlobOwners owners = OwnersIn(epoch);
            if (owners == _owners && _surveyed != epoch)
            {
                Survey(owners, keptMax);
                owners.Claim(BlobOwners.Registry, _pinned);
                foreach (Sha256Digest digest in store.ListBlobs())
                {
                    owners.Release(null, digest, blobs);
                }

                _pinned.Clear();
                _surveyed = epoch;
            }

            return owners;
        }
    }

    private BlobOwners OwnersIn(Epoch epoch)
    {
        lock (_gate)
        {
            if (_owners is null || epoch.Value > _epoch.Value)
            {
                (_epoch, _owners) = (epoch, new BlobOwners());
            }

            // The deletes of an earlier epoch are fenced, and must not end the claims of this one.
            return epoch == _epoch ? _owners : new BlobOwners();
        }
    }

    /// <summary>
    /// A started run has its weights only here, from when it is queued, and reads them again whenever a seed takes it up.
    /// </summary>
    private static IEnumerable<Sha256Digest> NamedBy(RegisteredRun run) =>
        new[] { run.InitialModel, run.StartingWeights, run.WholeModel }.OfType<Sha256Digest>();

    /// <summary>The last committed rounds of a run, the oldest first.</summary>
    private RoundRecord[] LastRecords(string runId, int count) => store.LastEntry(runId) is not { } last ? []
        : [.. store.ReadEntries(runId, Math.Max(1, last.Round.Value - count + 1), count).Select(entry => entry.Open(store.Name))];

    /// <summary>What a run's strategy kept after the last of these rounds, the oldest first.</summary>
    private static IEnumerable<Sha256Digest> ServerVectorsOf(IEnumerable<RoundRecord> last) =>
        last.TakeLast(ServerVectorsKept).Select(record => record.ServerVectors).OfType<Sha256Digest>();

    /// <summary>
    /// The models of a run that have to stay: the one before its first round, the best one, then those after its last few.
    /// </summary>
    private Sha256Digest[] ModelsOf(string runId, RoundRecord[] last) => last.Length == 0 ? [] :
    [
        store.ReadEntries(runId, 1, 1)[0].Open(store.Name).Model,
        .. last[^1].Best is { } best ? (Sha256Digest[])[best.Model] : [],
        .. last.Select(record => record.NextModel),
    ];
}
