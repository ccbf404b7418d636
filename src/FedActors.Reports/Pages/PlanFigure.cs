namespace FedActors.Reports.Pages;

/// <summary>A number at the head of a plan's page.</summary>
/// <param name="Value">As it is shown.</param>
/// <param name="Detail">Its unit, or what it refers to.</param>
internal sealed record PlanFigure(string Name, string Value, string Detail);
