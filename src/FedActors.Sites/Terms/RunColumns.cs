namespace FedActors.Sites.Terms;

/// <summary>How a run reads tables, and what model it makes of them.</summary>
/// <param name="Schema">The schema; null where columns are taken by position.</param>
/// <param name="Model">The run's model section; null where the run is of another release.</param>
internal sealed record RunColumns(Schema? Schema, ModelTerms? Model);
