namespace FedActors.Node.Admission;

/// <summary>
/// Holds a node to <c>node.runs-max</c>. Lanes are served in the order in which they came, so that nodes with the same limit join
/// the same runs and do not wait for each other. Safe for many threads.
/// </summary>
internal sealed class RunLimit(int runsMax)
{
    private readonly List<string> _line = [];

    /// <summary>Puts a lane in line unless it is there; true if it is among those that may take part.</summary>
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

    /// <summary>The lane's run has ended, or the site does not take part in it for another reason.</summary>
    public void Leave(string lane)
    {
        lock (_line)
        {
            _line.Remove(lane);
        }
    }
}
