using System.Collections;
using System.Diagnostics.CodeAnalysis;

namespace FedActors.Jobs;

/// <summary>A run's scores by name. Looking up a missing score throws an exception that gives the reason.</summary>
internal sealed class ScoreTable(Dictionary<string, Score> scores, string whyMissing) : IReadOnlyDictionary<string, Score>
{
    public int Count => scores.Count;

    public IEnumerable<string> Keys => scores.Keys;

    public IEnumerable<Score> Values => scores.Values;

    public Score this[string key] => scores.GetValueOrDefault(key) ?? throw new KeyNotFoundException(
        $"The run has no score \"{key}\"; it has {string.Join(", ", Keys.DefaultIfEmpty("none"))}. {whyMissing}");

    public bool ContainsKey(string key) => scores.ContainsKey(key);

    public bool TryGetValue(string key, [MaybeNullWhen(false)] out Score value) => scores.TryGetValue(key, out value);

    public IEnumerator<KeyValuePair<string, Score>> GetEnumerator() => scores.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
