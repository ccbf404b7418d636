namespace FedActors.Analyses.Results;

/// <summary>The cumulative incidence of one of several competing events in one group.</summary>
internal sealed record IncidenceCurve(string Group, string Event, long Rows, IReadOnlyList<IncidencePoint> Points);

/// <summary>The incidence at one time. Its error and limits are null if the disclosure threshold withholds them.</summary>
internal sealed record IncidencePoint(double Time, double Incidence, double? StandardError, double? Lower, double? Upper);
