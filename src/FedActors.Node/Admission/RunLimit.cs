namespace FedActors.Node.Admission;

/// <summary>
/// Enforces <c>node.runs-max</c>. Lanes are admitted in arrival order, so nodes with the same limit join the same runs and do
/// not deadlock. Thread-safe.
/// </summary>
internal sealed class RunLimit(int runsMax)
{
    private readonly List<string> _line = [];

    /// <summary>Adds a lane to the waiting line if necessary. Returns true if the lane is within the limit.</summary>
    public bool TryEnter(string lane)
    {
        lock (_line)
        {
            if (!_line.Contains(lane))
            {
                _line.Add(lane);
            }

            return _line.IndexOf(lane) < runsMax;
        }
    }

    /// <summary>Removes a lane from the line because its run has ended or the site is not taking part.</summary>
    public void Leave(string lane)
    {
        lock (_line)
        {
            _line.Remove(lane);
        }
    }
}
