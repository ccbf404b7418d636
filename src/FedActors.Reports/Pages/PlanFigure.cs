namespace FedActors.Reports.Pages;

/// <summary>A headline number of a privacy plan's page.</summary>
/// <param name="Value">The formatted value.</param>
/// <param name="Detail">The unit, or what the value refers to.</param>
internal sealed record PlanFigure(string Name, string Value, string Detail);
