namespace FedActors.Node.Admission;

/// <summary>
/// Enforces <c>node.runs-max</c>. Runs are admitted in arrival order, so nodes with the same limit join the same runs and do
/// not deadlock. Thread-safe.
/// </summary>
internal sealed class RunLimit(int runsMax)
{
    private readonly List<string> _line = [];

    /// <summary>
    /// Adds a run to the waiting list, unless it is already listed. Returns true if the run is within the limit.
    /// </summary>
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

    /// <summary>Removes a run from the waiting list because the run has ended or the site is not taking part.</summary>
    public void Leave(string lane)
    {
        lock (_line)
        {
            _line.Remove(lane);
        }
    }
}
