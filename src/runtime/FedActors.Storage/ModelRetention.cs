namespace FedActors.Storage;

/// <summary>Decides which models a store retains while several runs add and delete models. Thread-safe.</summary>
internal sealed class ModelRetention(FederationStore store)
{
    // Only the committed strategy state and its successor are kept, because each state is read only by the next round.
    private const int ServerVectorsKept = 2;

    private readonly Lock _gate = new();
    private readonly List<Sha256Digest> _pinned = [];
    private BlobOwners? _owners;
    private Epoch _epoch;
    private Epoch? _surveyed;
    private volatile bool _hasSeenDamage;

    /// <param name="blobs">The blob store, fenced by the given epoch.</param>
    public IModelStore OpenModels(string runId, ModelShape? shape, IBlobStore blobs, Epoch epoch, int keptMax)
    {
        BlobOwners owners = SurveyedOwnersIn(epoch, blobs, keptMax);
        RegisteredRun? known = store.Runs.Find(runId);
        RoundRecord[] last = LastRecords(runId, keptMax);
        Sha256Digest[] own = [.. known is null ? (Sha256Digest[])[] : [known.InitialModel], .. ModelsOf(runId, last)];
        owners.Claim(BlobOwners.StartOf(runId), known is null ? [] : NamedBy(known));
        var kept = new RecentModels(keptMax, own.Length == 0 ? null : own[0]);
        Array.ForEach(own, digest => kept.Commit(digest));
        kept.Prefer(last.LastOrDefault()?.ListFinalists() ?? []);
        return new BlobModels(owners.For(BlobOwners.ModelsOf(runId), Sparing(blobs)), shape, kept);
    }

    /// <inheritdoc cref="OpenModels"/>
    public IModelStore OpenServerVectors(string runId, ModelShape? shape, IBlobStore blobs, Epoch epoch)
    {
        var kept = new RecentModels(ServerVectorsKept);
        foreach (Sha256Digest digest in ServerVectorsOf(LastRecords(runId, ServerVectorsKept)))
        {
            kept.Commit(digest);
        }

        return new BlobModels(OwnersIn(epoch).For(BlobOwners.VectorsOf(runId), Sparing(blobs)), shape, kept)
        {
            FindsAnyShape = true,
        };
    }

    /// <summary>Protects a blob from deletion until the run registry references it.</summary>
    public void Pin(Sha256Digest digest)
    {
        lock (_gate)
        {
            _owners?.Claim(BlobOwners.Uploads, digest);
            _pinned.Add(digest);
        }
    }

    /// <summary>Claims the blobs that each unarchived run needs. Does not modify the store.</summary>
    public void Survey(BlobOwners owners, int keptMax)
    {
        ClaimInitialModels(owners);
        IEnumerable<string> unregistered = store.EarlierRuns.HasMark
            ? [] : store.JournalRuns().Where(run => store.Records.Find(run) is null);
        foreach (string run in store.UnarchivedRuns().Union(unregistered))
        {
            RoundRecord[] last = LastRecords(run, keptMax);
            owners.Claim(BlobOwners.ModelsOf(run), ModelsOf(run, last));
            owners.Claim(BlobOwners.VectorsOf(run), ServerVectorsOf(last));
        }
    }

    public Sha256Digest[] BlobsOf(string runId, int keptMax)
    {
        RoundRecord[] last = LastRecords(runId, keptMax);
        IEnumerable<Sha256Digest> named = store.Runs.Find(runId) is { } known ? NamedBy(known) : [];
        return [.. named.Union(ModelsOf(runId, last)).Union(ServerVectorsOf(last)).Where(digest => digest != default)];
    }

    /// <inheritdoc cref="FederationStore.Archive"/>
    public bool Archive(IReadOnlyList<RunRecord> runs, IBlobStore blobs, SeedIncarnation holder, Epoch epoch, int keptMax)
    {
        (RunRecord Record, Sha256Digest[] Blobs)[] kept =
            [.. runs.Select(run => (run, run.IsDeleted ? [] : BlobsOf(run.Name, keptMax)))];
        if (_hasSeenDamage)
        {
            // Keep all unlisted blobs with the failed run, so that a later leader does not sweep the damaged run's models.
            Sha256Digest[] unlisted = [.. store.ListBlobs().Where(digest => !store.Records.IsKept(digest))];
            kept = [.. kept.Select(run => run.Record is { IsDeleted: false, End.IsResumable: true }
                ? (run.Record, run.Blobs.Union(unlisted).ToArray()) : run)];
        }

        Sha256Digest[] dropped = [.. kept.SelectMany(run => store.Records.BlobsOf(run.Record.Name).Except(run.Blobs))];
        if (!store.Records.Archive(kept, holder, epoch))
        {
            return false;
        }

        Array.ForEach(kept, run => OwnersIn(epoch).Forget(run.Record.Name));
        if (dropped.Length > 0)
        {
            Release(ClaimInitialModels(SurveyedOwnersIn(epoch, blobs, keptMax)), BlobOwners.Uploads, dropped, blobs);
        }

        return true;
    }

    public void Sweep(IBlobStore blobs, Epoch epoch, int keptMax)
    {
        Sha256Digest[] unarchived = [.. store.ListBlobs().Where(digest => !store.Records.IsKept(digest))];
        Release(ClaimInitialModels(SurveyedOwnersIn(epoch, blobs, keptMax)), null, _hasSeenDamage ? [] : unarchived, blobs);
    }

    /// <summary>Also covers the queued runs that other seed nodes have registered since the survey.</summary>
    private BlobOwners ClaimInitialModels(BlobOwners owners)
    {
        foreach (RegisteredRun run in store.UnarchivedRuns().Select(store.Runs.Find).OfType<RegisteredRun>())
        {
            owners.Claim(BlobOwners.StartOf(run.RunId), NamedBy(run));
        }

        return owners;
    }

    private void Release(BlobOwners owners, string? owner, IEnumerable<Sha256Digest> digests, IBlobStore blobs)
    {
        foreach (Sha256Digest digest in digests)
        {
            owners.Release(owner, digest, Sparing(blobs));
        }
    }

    /// <summary>Returns a view of the blobs that does not delete those of archived runs.</summary>
    private FencedBlobs Sparing(IBlobStore blobs) => new(blobs, digest =>
    {
        bool isFree = !store.Records.IsKept(digest);
        if (isFree)
        {
            blobs.Delete(digest);
        }

        return isFree;
    });

    /// <summary>
    /// Returns the epoch's blob owners. The first call in an epoch scans the store and deletes unreferenced blobs, before any
    /// run commits in that epoch.
    /// </summary>
    private BlobOwners SurveyedOwnersIn(Epoch epoch, IBlobStore blobs, int keptMax)
    {
        lock (_gate)
        {
            BlobOwners owners = OwnersIn(epoch);
            if (owners == _owners && _surveyed != epoch)
            {
                Survey(owners, keptMax);
                owners.Claim(BlobOwners.Uploads, _pinned);

                // In a large store this would delay the failover, so the leader sweeps later.
                Release(owners, null, _hasSeenDamage || store.EarlierRuns.HasMark ? [] : store.ListBlobs(), blobs);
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

            // A caller from an earlier epoch gets a throwaway instance, because its deletes are fenced and must not release the
            // current epoch's claims.
            return epoch == _epoch ? _owners : new BlobOwners();
        }
    }

    /// <summary>
    /// Returns the blobs that a registered run references. The store holds the only copy of a run's initial weights, and each
    /// new leader must read them.
    /// </summary>
    private static IEnumerable<Sha256Digest> NamedBy(RegisteredRun run) =>
        new[] { run.InitialModel, run.StartingWeights, run.WholeModel, run.CodeArchive }.OfType<Sha256Digest>();

    /// <summary>Returns a run's last committed records, oldest first.</summary>
    private RoundRecord[] LastRecords(string runId, int count) => store.LastEntry(runId) is not { } last ? []
        : [.. store.ReadEntries(runId, Math.Max(1, last.Round.Value - count + 1), count).SelectMany(Readable)];

    /// <summary>A damaged record must fail only its own run. Its blobs are unknown, so nothing is swept afterwards.</summary>
    private IEnumerable<RoundRecord> Readable(JournalEntry entry)
    {
        try
        {
            return [entry.Open(store.Name)];
        }
        catch (MalformedInputException)
        {
            _hasSeenDamage = true;
            return [];
        }
    }

    /// <summary>Returns the digests of the strategy states produced by the last few of the given rounds, oldest first.</summary>
    private static IEnumerable<Sha256Digest> ServerVectorsOf(IEnumerable<RoundRecord> last) =>
        last.TakeLast(ServerVectorsKept).Select(record => record.ServerVectors).OfType<Sha256Digest>();

    /// <summary>
    /// Returns the models that a run must keep: the initial model, the finalists, and the models of its last few rounds.
    /// </summary>
    private Sha256Digest[] ModelsOf(string runId, RoundRecord[] last) => last.Length == 0 ? [] :
    [
        .. store.ReadEntries(runId, 1, 1).SelectMany(Readable).Select(first => first.Model),
        .. last[^1].ListFinalists(),
        .. last.Select(record => record.NextModel),
    ];
}
