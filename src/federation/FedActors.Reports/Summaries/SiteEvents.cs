namespace FedActors.Reports.Summaries;

/// <summary>Turns the sites' incidents into the events of a run's account, and words them for every screen.</summary>
internal static class SiteEvents
{
    private const int NamedMax = 5;

    /// <summary>Returns null if nothing has happened to the site.</summary>
    /// <param name="failure">What the site's node has reported when it left; null if it has never failed.</param>
    public static SiteEvent[]? List(FleetEstimate fleet, int site, NodeFailure? failure)
    {
        IReadOnlyList<Incident> incidents = fleet.Incidents.GetValueOrDefault(site) ?? [];
        bool owesUpdate = fleet.Sites.GetValueOrDefault(site)?.OverdueSeconds > 0;
        NodeFailure? lack = fleet.Sites.GetValueOrDefault(site) switch
        {
            { LacksMemory: true } => NodeFailure.Memory,
            { LacksExamples: true } => NodeFailure.NoExamples,
            _ => null,
        };
        SiteEvent Convert(Incident incident, int index)
        {
            int last = incident.IsOpen ? Math.Max(incident.LastRound, fleet.LastRound) : incident.LastRound;
            bool goesOn = incident.Kind switch
            {
                IncidentKind.Straggler => owesUpdate || last >= fleet.LastRound,
                IncidentKind.Declined or IncidentKind.Refused => last >= fleet.LastRound,
                _ => false,
            };
            bool hasFailed = failure is not null && incident.Cause == IncidentCause.Goodbye;
            NodeFailure? shortage = incident.Cause == IncidentCause.Declined ? lack : null;
            return new SiteEvent(hasFailed ? IncidentCause.Failure : incident.Cause, incident.FirstRound, last)
            {
                Failure = hasFailed ? failure : shortage,
                IsCurrent = incident.IsOpen || (goesOn && index == incidents.Count - 1), OverdueRounds = incident.OverdueRounds,
            };
        }

        // Nodes also say goodbye when their federation is shut down.
        SiteEvent[] events = [.. incidents.Select(Convert)
            .Where(each => each.Cause != IncidentCause.Goodbye || each.FirstRound <= fleet.LastRound)];
        if (events is [] && failure is not null && fleet.Sites.GetValueOrDefault(site) is not { Counted: > 0 })
        {
            // The node has failed before it could join.
            return [new SiteEvent(IncidentCause.Failure, FirstRound: 1, fleet.LastRound) { IsCurrent = true, Failure = failure }];
        }

        return events is [] ? null : events;
    }

    /// <summary>Returns a line for each kind of event, which names the sites that it has affected most.</summary>
    public static IEnumerable<string> Lines(IReadOnlyList<SiteShare>? sites)
    {
        foreach (IncidentKind kind in Enum.GetValues<IncidentKind>())
        {
            (string Name, SiteEvent[] Events, SlowCause? Cause)[] affected =
            [
                .. from site in sites ?? []
                   let events = (site.Events ?? []).Where(each => each.Kind == kind).ToArray()
                   where events.Length > 0
                   orderby events[^1].IsCurrent descending, events.Sum(each => each.LastRound - each.FirstRound + 1) descending
                   select (site.Name, events, kind == IncidentKind.Straggler ? site.SlowCause : null),
            ];
            if (affected is [])
            {
                continue;
            }

            string named = string.Join("; ", affected.Take(NamedMax).Select(site =>
                $"{site.Name} {Describe(site.Events)}{(site.Cause is { } cause ? $": {Slowness.Describe(cause)}" : "")}"));
            string others = affected.Length > NamedMax ? $"; {Figures.Count(affected.Length - NamedMax, "more site")}" : "";
            yield return $"{NameAll(kind)}: {named}{others}";
        }
    }

    /// <summary>Returns a kind or a cause as JSON has it.</summary>
    public static string Name(Enum value) => JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString());

    public static string NameAll(IncidentKind kind) =>
        kind is IncidentKind.Straggler or IncidentKind.Dropout ? $"{Name(kind)}s" : Name(kind);

    /// <summary>Returns the cause in parentheses after a space, or nothing if the event's name says it all.</summary>
    public static string Explain(SiteEvent happened) => happened.Cause switch
    {
        _ when happened.Failure is { } failure => $" ({failure.Describe()})",
        IncidentCause.Late or IncidentCause.Overdue => " (still working at the deadline)",
        IncidentCause.Slow => " (much slower than the others)",
        IncidentCause.LongSilence => " (silent until the run gave it up)",
        IncidentCause.Interruption => " (its link or its process was interrupted)",
        IncidentCause.Disconnection => " (its connection ended)",
        IncidentCause.Crash => " (its node crashed or was restarted)",
        IncidentCause.Goodbye => " (its node was stopped)",
        IncidentCause.InvalidUpdate => " (invalid updates)",
        _ => "",
    };

    /// <summary>Formats a round's missing updates for a line of progress. Zeros are left out.</summary>
    public static string Count(int stragglers, int silent, int dropouts, int declined = 0)
    {
        (IncidentKind Kind, int Count)[] counts =
        [
            (IncidentKind.Straggler, stragglers), (IncidentKind.Silent, silent), (IncidentKind.Dropout, dropouts),
            (IncidentKind.Declined, declined),
        ];
        return string.Concat(counts.Where(each => each.Count > 0).Select(each => $"  {NameAll(each.Kind)} {each.Count}"));
    }

    /// <summary>
    /// Divides the tasks that gave no update in time by their cause; null if there are none. An event need not cost a task, so
    /// these counts must not pass for the numbers of events.
    /// </summary>
    public static string? DescribeMissedTasks(RunSummary run)
    {
        (string Sites, long Tasks)[] counts =
        [
            (NameAll(IncidentKind.Straggler), run.Stragglers), ($"{Name(IncidentKind.Silent)} sites", run.Silent),
            (NameAll(IncidentKind.Dropout), run.Dropouts),
        ];
        string[] parts = [.. counts.Where(each => each.Tasks > 0).Select(each => $"{Figures.Count(each.Tasks)} of {each.Sites}")];
        return parts is [] ? null : string.Join(", ", parts);
    }

    /// <summary>Names the kinds of event that a site has had.</summary>
    public static string NameKinds(SiteShare? site) =>
        site?.Events is { } events ? string.Join(", ", events.Select(each => Name(each.Kind)).Distinct()) : "-";

    private static string Describe(SiteEvent[] events)
    {
        (SiteEvent first, SiteEvent last) = (events[0], events[^1]);
        string times = events.Length > 1 ? $"{events.Length} times " : "";
        if (last is { IsOutage: true, IsCurrent: true })
        {
            string before = events.Length > 1 ? $", and {Figures.Count(events.Length - 1, "time")} before" : "";
            return $"from round {last.FirstRound}{Explain(last)}{before}";
        }

        string rounds = first.FirstRound < last.LastRound
            ? $"rounds {first.FirstRound} to {last.LastRound}" : $"round {first.FirstRound}";
        return $"{times}in {rounds}{Explain(last)}";
    }
}
