namespace FedActors.Learning.Processes;

/// <summary>What the processes of a run print. The first speaks before anybody listens; and until something is trained, no process repeats what another has said, because a script with a mistake fails at every task.</summary>
internal sealed class TrainerOutput
{
    private const int LinesMax = 1000;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, int> _said = [], _warned = [];
    private readonly Queue<string> _unheard = new();
    private bool _mayRepeat;

    /// <summary>Told each line; those from before it was set come at once.</summary>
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
            // Every simulated site's process gives the package's warnings, once each.
            bool isWarning = line.StartsWith("fedactors: ", StringComparison.Ordinal);
            Dictionary<string, int> said = isWarning ? _warned : _said;
            if ((isWarning || !_mayRepeat) && said.Count < LinesMax && !said.TryAdd(line, process) && said[line] != process)
            {
                return;
            }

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
