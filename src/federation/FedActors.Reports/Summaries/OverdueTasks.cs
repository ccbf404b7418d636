namespace FedActors.Reports.Summaries;

/// <summary>Counts the tasks that missed their deadline by their cause, which can change for a while afterwards.</summary>
internal sealed class OverdueTasks(IncidentBook incidents)
{
    // The tasks that an open incident covers, by site. The others can no longer change.
    private readonly Dictionary<ClientId, List<(int Round, int Attempt, IncidentKind Kind)>> _open = [];
    private readonly Dictionary<(int Round, int Attempt), OverdueCounts> _attempts = [];

    public OverdueCounts Total { get; private set; }

    /// <summary>Called with a round whose counts have changed.</summary>
    public Action<int>? Changed { get; set; }

    public OverdueCounts Count(int round, int attempt) => _attempts.GetValueOrDefault((round, attempt));

    public void Add(ClientId site, int round, int attempt)
    {
        IncidentKind kind = incidents.ExplainOverdue(site, round);
        Move(round, attempt, kind, 1);
        if (incidents.FindOpen(site) is not null)
        {
            _open.TryAdd(site, []);
            _open[site].Add((round, attempt, kind));
        }
    }

    /// <summary>Follows <see cref="IncidentBook.Changed"/>.</summary>
    public void Revise(ClientId site, Incident incident)
    {
        if (!_open.TryGetValue(site, out List<(int Round, int Attempt, IncidentKind Kind)>? tasks))
        {
            return;
        }

        for (int i = 0; i < tasks.Count; i++)
        {
            (int round, int attempt, IncidentKind kind) = tasks[i];
            if (kind != incident.Kind)
            {
                Move(round, attempt, kind, -1);
                Move(round, attempt, incident.Kind, 1);
                tasks[i] = (round, attempt, incident.Kind);
                Changed?.Invoke(round);
            }
        }

        if (!incident.IsOpen)
        {
            _open.Remove(site);
        }
    }

    private void Move(int round, int attempt, IncidentKind kind, int tasks)
    {
        Total = Total.Add(kind, tasks);
        _attempts[(round, attempt)] = Count(round, attempt).Add(kind, tasks);
    }
}

/// <summary>The overdue tasks whose sites were not stragglers.</summary>
internal readonly record struct OverdueCounts(int Silent, int Dropouts)
{
    public int Sum => Silent + Dropouts;

    public OverdueCounts Add(IncidentKind kind, int tasks) => kind switch
    {
        IncidentKind.Silent => this with { Silent = Silent + tasks },
        IncidentKind.Dropout => this with { Dropouts = Dropouts + tasks },
        _ => this,
    };
}
