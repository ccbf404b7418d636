namespace FedActors.Learning.Processes;

/// <summary>
/// Collects the output of a run's trainer processes. Lines are buffered until there is a listener. Until the first task
/// succeeds, lines that another process has already printed are dropped, because a broken script prints the same error for
/// every task.
/// </summary>
/// <param name="rate">Limits the lines that reach the node's log; null for no limit.</param>
internal sealed class TrainerOutput(MinuteCounter? rate = null)
{
    private const int LinesMax = 1000, LinesPerMinuteMax = 600;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, int> _said = [], _warned = [];
    private readonly Queue<string> _unheard = new();
    private bool _mayRepeat;

    /// <summary>
    /// The listener that receives each line of output. Buffered lines are delivered as soon as a listener is set.
    /// </summary>
    public Action<string>? Heard
    {
        get;
        set
        {
            lock (_gate)
            {
                field = value;
                while (value is not null && _unheard.TryDequeue(out string? line))
                {
                    value(line);
                }
            }
        }
    }

    public void AllowRepeats()
    {
        lock (_gate)
        {
            _mayRepeat = true;
            _said.Clear();
        }
    }

    public void Say(int process, string line)
    {
        lock (_gate)
        {
            // Always deduplicate warnings from the fedactors Python package, because the process of every simulated site prints
            // them.
            bool isWarning = line.StartsWith("fedactors: ", StringComparison.Ordinal);
            Dictionary<string, int> said = isWarning ? _warned : _said;
            if ((isWarning || !_mayRepeat) && said.Count < LinesMax && !said.TryAdd(line, process) && said[line] != process)
            {
                return;
            }

            long excess = (rate?.Add(1) ?? 0) - LinesPerMinuteMax;
            if (excess > 1)
            {
                return;
            }

            line = excess == 1 ? $"fedactors: output beyond {LinesPerMinuteMax} lines a minute is not logged" : line;
            if (Heard is { } heard)
            {
                heard(line);
            }
            else if (_unheard.Count < LinesMax)
            {
                _unheard.Enqueue(line);
            }
        }
    }
}
