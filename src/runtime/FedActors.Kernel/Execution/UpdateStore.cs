namespace FedActors.Core.Execution;

/// <summary>
/// An in-memory store of update bodies, for federations within one process. It holds at most two bodies per client: the update
/// for the current task, and a late update for the next attempt. A third body replaces the oldest, so repeated uploads cannot
/// exhaust the aggregator's memory. Thread-safe.
/// </summary>
internal sealed class UpdateStore : IUpdateStore
{
    public const int BodiesPerClientMax = 2;

    private readonly ConcurrentDictionary<ClientId, Waiting> _bodies = new();

    public int Count => _bodies.Values.Sum(waiting => waiting.Older is null ? 1 : 2);

    /// <summary>Stores a body.</summary>
    /// <param name="digest">The SHA-256 digest of the values, already verified.</param>
    /// <param name="values">The update as float32[d]. The caller must not modify the array afterwards.</param>
    public void Put(ClientId client, Sha256Digest digest, float[] values)
    {
        _bodies.AddOrUpdate(
            client,
            static (_, newest) => newest,
            static (_, before, newest) => newest with { Older = before.Digest == newest.Digest ? before.Older : before with { Older = null } },
            new Waiting(digest, new UpdateVector(values), null));
    }

    public IUpdateSource? Find(ClientId client, Sha256Digest digest) =>
        !_bodies.TryGetValue(client, out Waiting? waiting) ? null
        : waiting.Digest == digest ? waiting.Body
        : waiting.Older?.Digest == digest ? waiting.Older.Body
        : null;

    public void Drop(ClientId client, Sha256Digest digest)
    {
        while (_bodies.TryGetValue(client, out Waiting? waiting) && (waiting.Digest == digest || waiting.Older?.Digest == digest))
        {
            Waiting? rest = waiting.Digest == digest ? waiting.Older : waiting with { Older = null };
            bool isDone = rest is null
                ? _bodies.TryRemove(new KeyValuePair<ClientId, Waiting>(client, waiting))
                : _bodies.TryUpdate(client, rest, waiting);
            if (isDone)
            {
                return;
            }
        }
    }

    public void Drop(ClientId client) => _bodies.TryRemove(client, out _);

    public void Clear() => _bodies.Clear();

    private sealed record Waiting(Sha256Digest Digest, UpdateVector Body, Waiting? Older);
}
