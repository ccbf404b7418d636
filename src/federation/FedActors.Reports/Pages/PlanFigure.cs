namespace FedActors.Reports.Pages;

/// <summary>A headline number on the page of a privacy plan.</summary>
/// <param name="Value">The formatted value.</param>
/// <param name="Detail">The value's unit, or a phrase that explains the value.</param>
internal sealed record PlanFigure(string Name, string Value, string Detail);
