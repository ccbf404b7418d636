namespace FedActors.Analyses.Results;

/// <summary>The cumulative incidence of one of several competing events in one group.</summary>
internal sealed record IncidenceCurve(string Group, string Event, long Rows, IReadOnlyList<IncidencePoint> Points);

internal sealed record IncidencePoint(double Time, double Incidence, double StandardError, double Lower, double Upper);
