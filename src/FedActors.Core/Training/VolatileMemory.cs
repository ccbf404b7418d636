namespace FedActors.Core.Training;

/// <summary>An in-memory <see cref="ICentreMemory"/> for simulations and single-process runs. Thread-safe.</summary>
internal sealed class VolatileMemory : ICentreMemory
{
    private readonly Dictionary<string, List<Entry>> _kept = [];

    public float[]? Find(string name, RoundNumber before)
    {
        lock (_kept)
        {
            return _kept.GetValueOrDefault(name)?.LastOrDefault(entry => entry.Holds && entry.Round.Value < before.Value)?.Values;
        }
    }

    public void Save(string name, RoundNumber round, float[] values, bool isProvisional)
    {
        lock (_kept)
        {
            List<Entry> entries = _kept.TryGetValue(name, out List<Entry>? there) ? there : _kept[name] = [];
            // Keep only the last confirmed entry that precedes this round. Older entries are never needed again, nor are later
            // entries left by a previous attempt.
            Entry? last = entries.LastOrDefault(entry => entry.Holds && entry.Round.Value < round.Value);
            entries.Clear();
            entries.AddRange(last is null ? [] : [last]);
            entries.Add(new Entry(round, values, !isProvisional));
        }
    }

    public void Settle(RoundNumber round)
    {
        lock (_kept)
        {
            foreach (List<Entry> entries in _kept.Values)
            {
                int at = entries.FindIndex(entry => entry.Round == round);
                if (at >= 0)
                {
                    entries[at] = entries[at] with { Holds = true };
                }
            }
        }
    }

    private sealed record Entry(RoundNumber Round, float[] Values, bool Holds);
}
