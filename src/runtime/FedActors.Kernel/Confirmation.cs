namespace FedActors.Core;

/// <summary>A site's answer to a question that compares it with other sites.</summary>
/// <param name="Site">Null for all sites of a run in one process, which share their settings.</param>
/// <param name="Column">The column whose unit is right; null if the answer is that the label is not reversed.</param>
internal sealed record Confirmation(string? Site = null, string? Column = null)
{
    public bool Covers(string site, string? column) =>
        (Site ?? site) == site && string.Equals(Column, column, StringComparison.OrdinalIgnoreCase);
}
