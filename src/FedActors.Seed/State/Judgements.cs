namespace FedActors.Seed.State;

/// <summary>The evaluations of a run's models, with one series for each metric.</summary>
internal sealed class Judgements
{
    private readonly SortedDictionary<string, JudgedLine> _lines = new(StringComparer.Ordinal);

    public IEnumerable<string> Measures => _lines.Keys;

    public int LastRound => _lines.Count == 0 ? 0 : _lines.Values.Max(line => line.LastRound);

    /// <summary>Adds an evaluation; see <see cref="JudgedLine.Add"/>.</summary>
    public void Add(int round, IEnumerable<(string By, double? Value)> said, long order)
    {
        foreach ((string by, double? value) in said)
        {
            if (value is { } known && double.IsFinite(known))
            {
                (_lines.TryGetValue(by, out JudgedLine? line) ? line : _lines[by] = new JudgedLine()).Add(round, known, order);
            }
        }
    }

    /// <summary>Returns the points of one metric; see <see cref="JudgedLine.Points"/>.</summary>
    public IReadOnlyList<double[]> Of(string measure, long after, long last) => _lines.TryGetValue(measure, out JudgedLine? line) ? [.. line.Points(after, last)] : [];
}
