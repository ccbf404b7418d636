namespace FedActors.Seed.State;

/// <summary>The series of one metric over a run's rounds, downsampled to a bounded number of evenly spaced points.</summary>
internal sealed class JudgedLine
{
    private const int PointsMax = 60;

    private readonly List<Point> _points = [];
    private int _apart = 1;

    public int LastRound => _points is [.., var last] ? last.Round : 0;

    /// <summary>Adds an evaluation.</summary>
    /// <param name="round">The round that produced the model.</param>
    /// <param name="order">The evaluation's sequence number in the sites' history.</param>
    public void Add(int round, double value, long order)
    {
        if (_points is [.., var before, var last] && last.Round < round && last.Round - before.Round < _apart)
        {
            _points.RemoveAt(_points.Count - 1);
        }

        int at = _points.FindLastIndex(point => point.Round < round) + 1;
        if (at < _points.Count && _points[at].Round == round)
        {
            _points.RemoveAt(at);
        }

        _points.Insert(at, new Point(round, (float)value, order));
        if (_points.Count > PointsMax)
        {
            _apart = (2 * (LastRound - _points[0].Round) / PointsMax) + 1;
            int kept = -_apart, newest = LastRound;
            _points.RemoveAll(point =>
            {
                bool stays = point.Round - kept >= _apart || point.Round == newest;
                kept = stays ? point.Round : kept;
                return !stays;
            });
        }
    }

    /// <summary>
    /// Returns the points, as round and value, whose sequence numbers are greater than <paramref name="after"/> and at most
    /// <paramref name="last"/>.
    /// </summary>
    public IEnumerable<double[]> Points(long after, long last) => _points.Where(point => point.Order > after && point.Order <= last).Select(point => new[] { point.Round, Math.Round(point.Value, 4) });

    private readonly record struct Point(int Round, float Value, long Order);
}
